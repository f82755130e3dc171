# shellcheck shell=bash
# Chooses the size of the heap and the garbage collector.

. "$home/bin/lib/cgroup.sh"

# Sets `size_mb` to the size after the last flag in $1 that matches $2, a pattern without groups; to 0 if there is none.
read_size() {
  size_mb=0
  [[ $1 =~ .*($2)0*([1-9][0-9]{0,17}|0[xX][0-9a-fA-F]{1,15})([kKmMgGtT]?) ]] || return 0
  case ${BASH_REMATCH[3]} in
    '') size_mb=$((BASH_REMATCH[2] >> 20)) ;;
    [kK]) size_mb=$((BASH_REMATCH[2] >> 10)) ;;
    [mM]) size_mb=$((BASH_REMATCH[2])) ;;
    [gG]) size_mb=$((BASH_REMATCH[2] << 10)) ;;
    *) size_mb=$((BASH_REMATCH[2] << 20)) ;;
  esac
}

# Sets `machine_mb` to the machine's memory; to 0 if it is unknown.
read_machine_memory() {
  local amount
  if [ -r /proc/meminfo ]; then
    read -r _ amount _ </proc/meminfo
    machine_mb=$((amount / 1024))
  else
    amount=$(sysctl -n hw.memsize 2>/dev/null || sysctl -n hw.physmem 2>/dev/null) || amount=0
    machine_mb=$((amount >> 20))
  fi
}

# Sets `limit_mb` to the memory that -XX:MaxRAM, a container or a systemd unit allows; to 0 without a limit.
read_memory_limit() {
  read_size "$asked" MaxRAM=
  limit_mb=$size_mb
  if ((limit_mb == 0)); then
    limit_mb=$((machine_mb + 1))
    each_cgroup memory lower_memory_limit
    ((limit_mb <= machine_mb)) || limit_mb=0
  fi
}

# Divides a memory limit between the JVM itself, the heap and network buffers; see docs/operate/sizing.md.
fit_memory_limit() {
  local usable_mb heap_mb flag
  read_memory_limit
  [ "$limit_mb" -gt 0 ] || return 0
  defaults+=("-Dconclave.memory.limitMiB=$limit_mb")
  # glibc keeps freed memory in up to eight arenas for each core of the host.
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
  if [ -n "${ZK_SERVER_HEAP:-}" ] || [[ $asked =~ -Xmx|:MaxHeapSize ]]; then
    return 0
  elif [[ $asked =~ (Max|Min)RAM(Percentage|Fraction) ]]; then
    # Newer JVMs ignore -XX:MaxRAM, and would take their share of the whole machine.
    if ((java_major > 25)) && [[ $asked == *MaxRAM=* ]]; then
      read_max_heap
      defaults+=("-Xmx${heap_mb}m")
    fi
    return 0
  fi
  usable_mb=$((limit_mb - 80 - limit_mb / 16))
  ((usable_mb >= limit_mb / 2)) || usable_mb=$((limit_mb / 2))
  heap_mb=$((usable_mb * 7 / 10))
  # From 32 GiB, references take twice the space.
  ((heap_mb <= 31744 || heap_mb > 49152)) || heap_mb=31744
  # The JVM takes a larger initial heap as the maximum, and wouldn't start with a smaller one.
  for flag in '-Xms|InitialHeapSize=' MinHeapSize=; do
    read_size "$asked" "$flag"
    ((size_mb < heap_mb)) || return 0
  done
  defaults+=("-Xmx${heap_mb}m")
  ((limit_mb >= 512)) || collector=Serial
  by_default "-XX:MaxDirectMemorySize=$((usable_mb - heap_mb))m"
}

# Sets `heap_mb` to the largest heap that the JVM will choose, or less.
read_max_heap() {
  local percent=25
  read_size "${defaults[*]} $asked ${heap[*]:-} ${given[*]:-} ${_JAVA_OPTIONS:-}" '-Xmx|MaxHeapSize='
  heap_mb=$size_mb
  ((heap_mb == 0)) || return 0
  if [[ $asked =~ .*MaxRAMPercentage=0*([0-9]{1,3}) ]]; then
    percent=${BASH_REMATCH[1]}
  elif [[ $asked =~ .*MaxRAMFraction=([1-9][0-9]{0,2}) ]]; then
    percent=$((100 / BASH_REMATCH[1]))
  fi
  heap_mb=$(((limit_mb > 0 ? limit_mb : machine_mb) * percent / 100))
  read_size "$asked" '-Xms|InitialHeapSize='
  ((heap_mb >= size_mb)) || heap_mb=$size_mb
}

# Sets `request_bytes` to jute.maxbuffer, or to 0 if it isn't set. Its variable has many spellings.
read_max_request() {
  local name text='' number='^[[:space:]]*[+]?(0[xX][0-9a-fA-F]{1,8}|0[0-7]{1,11}|[1-9][0-9]{0,9})'
  [[ ! $asked =~ .*-Djute[.]maxbuffer=[\"\']?([^[:space:]]*) ]] || text=${BASH_REMATCH[1]}
  for name in ${!CONCLAVE_*}; do
    case ${name//_/} in
      CONCLAVE[Jj][Uu][Tt][Ee][Mm][Aa][Xx][Bb][Uu][Ff][Ff][Ee][Rr]) text=${!name:-$text} ;;
    esac
  done
  request_bytes=0
  [[ ! ${text/#\#/0x} =~ $number ]] || request_bytes=$((BASH_REMATCH[1]))
}

# Chooses G1 where it holds as much data as the parallel collector; see docs/internals/decisions/jvm.md.
choose_collector() {
  local region_mb=8 young='-Xmn|NewSize|NewRatio'
  read_max_heap
  read_max_request
  # No value crosses the end of a region. The space that remains there must stay below a fifth.
  while ((request_bytes > (region_mb << 20) / 5)); do
    region_mb=$((2 * region_mb))
  done
  if ((region_mb <= 32 && heap_mb >= 64 * region_mb)) && [[ $asked != *-XX:-UseG1GC* ]] &&
    { [[ $asked == *+UseG1GC* ]] || ! [[ $asked =~ $collectors ]]; }; then
    collector=G1
    by_default "-XX:G1HeapRegionSize=${region_mb}m"
    by_default -XX:MaxGCPauseMillis=40
    # After a time of reads, G1 would have a huge young generation, and a burst of writes survives in all of it.
    by_default "-XX:NewSize=$((2 * region_mb))m" "$young"
    by_default -XX:MaxNewSize=64m "$young"
    # What survives one collection is data, so it is copied only once.
    by_default -XX:MaxTenuringThreshold=0 'TenuringThreshold|NeverTenure'
    by_default -XX:G1MixedGCCountTarget=32
    # Frequent collections are intended, and no reason to enlarge the heap.
    by_default -XX:GCTimeRatio=4
    # Without collections, an idle server would keep the heap of its highest load.
    by_default -XX:G1PeriodicGCInterval=120000
    # These are the defaults of Java 25. With those of Java 27, such a collection wouldn't shrink the heap.
    by_default -XX:MinHeapFreeRatio=40 'HeapFreeRatio|-Xm(in|ax)f'
    by_default -XX:MaxHeapFreeRatio=70 'HeapFreeRatio|-Xm(in|ax)f'
  else
    if ((heap_mb >= 512 && region_mb > 8)) && ! [[ $asked =~ $collectors ]]; then
      echo "Using the parallel collector, whose pauses grow with the data: with G1, values of $request_bytes bytes" \
        "(jute.maxbuffer) could waste too much of this heap. See docs/operate/sizing.md." >&2
    fi
    # The server's own objects take a tenth of a small heap. The parallel collector can't fill the rest completely.
    ((heap_mb == 0 || heap_mb >= 256)) || collector=Serial
    [ "$collector" != Serial ] || by_default -XX:NewRatio=5 "$collectors"
    # The parallel collector's survivor spaces could grow to 22 % of the heap, which a full tree needs.
    by_default -XX:MinSurvivorRatio=8 SurvivorRatio
  fi
  by_default "-XX:+Use${collector}GC" "$collectors"
  if [[ ! $asked =~ $collectors|ConcMarkSweep|ParNew|ParallelOld && "$asked " =~ (-XX:[+]Use[[:alnum:]]+[Gg][Cc])\  ]]; then
    echo "Ignoring ${BASH_REMATCH[1]}, which names no collector. Using $collector." >&2
  fi
}
