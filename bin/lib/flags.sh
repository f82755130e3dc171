# shellcheck shell=bash
# Chooses the JVM's flags for a command. `defaults` gets those that the operator's flags override, `flags` those from
# ZooKeeper's variables, and `given` the operator's own.

collectors='[+]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC|[+]AggressiveHeap'
heap_sizes='-Xm[nsx]|(Max|Min|Initial)(HeapSize|RAM)|NewSize'

# Sets `heap` to the flag for a heap of $2 megabytes, the value of the variable $1.
read_heap() {
  heap=()
  case $2 in
    '') ;;
    *[!0-9]*) die "$1 is $2. Use a number of megabytes, for example $1=4096." ;;
    *) heap=("-Xmx${2}m") ;;
  esac
}

# Adds the flags in the file $1 to `asked`, without comments.
read_flag_file() {
  local line
  [ -f "$1" ] && [ -r "$1" ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    line=" $line"
    asked+=${line%%[[:space:]]#*}
  done <"$1"
}

# Sets `given` to the flags in $@. Sets `asked` to all of the operator's flags: those in $@, those in the variables that
# the JVM reads, and those in files which these name.
read_flags() {
  local word quoted="[\"']@([^\"']+)[\"']"
  # Split at spaces, as in ZooKeeper's scripts, without expanding *.
  set -f
  # shellcheck disable=SC2206
  given=($*)
  asked=
  [[ ! ${JDK_JAVA_OPTIONS:-} =~ $quoted ]] || read_flag_file "${BASH_REMATCH[1]}"
  for word in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${given[@]+"${given[@]}"} ${_JAVA_OPTIONS:-}; do
    asked+=" $word"
    case $word in
      @* | -XX:Flags=* | -XX:VMOptionsFile=*)
        word=${word#@}
        read_flag_file "${word#-XX:*=}"
        ;;
    esac
  done
  set +f
}

# Sets `shared` to the flags in JVMFLAGS that suit the command. A server on this machine has
# these flags, too, and holds the ports for monitoring that they name. A probe also does without the server's heap.
read_shared_flags() {
  local word
  shared=${JVMFLAGS:-}
  case "$command $subcommand" in
    "failover status" | "failover pause" | "failover resume") ;;
    "failover "* | "console "* | "backup follow") return 0 ;;
  esac
  shared=
  set -f
  for word in ${JVMFLAGS:-}; do
    case $word in
      -Dcom.sun.management.jmxremote* | -javaagent:*jmx_prometheus* | -javaagent:*jolokia*) ;;
      -D*) shared+=" $word" ;;
      *) [ "$command" = health ] || shared+=" $word" ;;
    esac
  done
  set +f
}

# Adds the flag $1 to `defaults`, unless the operator has set it or a flag that matches $2. The JVM doesn't start with
# flags that exclude each other.
by_default() {
  local name=${1#-XX:}
  name=${name#[+-]}
  name=${name%%=*}
  if [[ $asked != *"$name"* ]] && ! [[ -n ${2:-} && $asked =~ $2 ]]; then
    defaults+=("$1")
  fi
}

# Netty and Snappy would unpack their native libraries into the temporary folder, which may be read-only or
# mounted with noexec. The unpacked ones need glibc.
add_native_flags() {
  local native=$dist/lib/native
  [[ $OSTYPE == linux* && $OSTYPE != *musl* && -d $native ]] || return 0
  # The JVM appends this to its own directories, whereas java.library.path would replace the system's.
  defaults+=("-Dsun.boot.library.path=$native/META-INF/native")
  by_default "-Dorg.xerial.snappy.lib.path=$native/org/xerial/snappy/native/Linux/$HOSTTYPE"
}

# By default, Netty loads the flight recorder's classes, searches all network interfaces for an address to use in the
# names of connections, and records a stack trace for every 128th buffer to detect leaks. To record Netty's events, set
# the first property to true. The tests check every buffer for leaks.
add_common_flags() {
  defaults+=(-XX:+IgnoreUnrecognizedVMOptions)
  by_default -Dio.netty.jfr.enabled=false
  by_default -Dio.netty.machineId=00:00:00:00:00:00:00:01
  by_default -Dio.netty.leakDetection.level=disabled 'io[.]netty[.]leakDetectionLevel'
  by_default -Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider
  by_default -Dslf4j.internal.verbosity=WARN
  add_native_flags
  # Netty uses native code and Unsafe; without these flags, the JVM warns about both.
  by_default --enable-native-access=ALL-UNNAMED
  by_default --sun-misc-unsafe-memory-access=allow
  by_default -XX:+UseCompactObjectHeaders UseCompressedClassPointers
}

# Configures JMX with the variables of ZooKeeper's zkServer.sh. Without a port, no flag is necessary: tools
# such as jconsole can attach to any JVM of the same user, and starting the JMX agent takes a tenth of a second.
jmx_flags() {
  jmx=()
  case ${only_checks:-${JMXDISABLE:-false}} in false) ;; *) return 0 ;; esac
  if [ -n "${JMXPORT:-}" ]; then
    jmx+=(-Dcom.sun.management.jmxremote "-Dcom.sun.management.jmxremote.port=$JMXPORT"
      "-Dcom.sun.management.jmxremote.authenticate=${JMXAUTH:-false}"
      "-Dcom.sun.management.jmxremote.ssl=${JMXSSL:-false}")
    [ -z "${JMXHOSTNAME:-}" ] || jmx+=("-Djava.rmi.server.hostname=$JMXHOSTNAME")
    # The operator's flags override the variables.
    local auth=${JMXAUTH:-} name=${JMXHOSTNAME:-}
    [[ ! $asked =~ .*-Dcom\.sun\.management\.jmxremote\.authenticate=([^[:space:]]*) ]] || auth=${BASH_REMATCH[1]}
    [[ ! $asked =~ .*-Djava\.rmi\.server\.hostname=([^[:space:]]*) ]] || name=${BASH_REMATCH[1]}
    # The JVM takes every other word for false.
    case $auth in [Tt][Rr][Uu][Ee]) return 0 ;; esac
    if [ -z "$name" ]; then
      jmx+=(-Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1)
    elif [[ $name =~ ^(localhost|127\.[0-9.]+|::1)$ ]]; then
      jmx+=("-Dcom.sun.management.jmxremote.host=$name")
    else
      echo "JMX port $JMXPORT has no authentication: a client that reaches it can run code as this server's user." \
        "Protect it with a firewall, or set JMXAUTH=true and JMXSSL=true." >&2
    fi
  elif [ -n "${JMXLOCALONLY:-}" ]; then
    jmx+=(-Dcom.sun.management.jmxremote "-Dcom.sun.management.jmxremote.local.only=$JMXLOCALONLY")
  fi
}

# See docs/internals/decisions/jvm.md.
choose_compilers() {
  local millicores=1000
  each_cgroup cpu lower_cpu_limit
  # With so little CPU, the optimising compiler would take most of it for minutes.
  ((millicores >= 500)) || by_default -XX:TieredStopAtLevel=1 'TieredCompilation|CompilationMode|UseJVMCICompiler'
  # Halves the work of the optimising compiler.
  by_default -XX:InlineSmallCode=1000
  by_default -XX:FreqInlineSize=120
}

add_server_flags() {
  . "$home/bin/lib/memory.sh"
  read_flags "${SERVER_JVMFLAGS:-}" "${JVMFLAGS:-}"
  add_common_flags
  # Without a limit, the JVM's heap may take a quarter of the memory. Network buffers may take as much again. The rest
  # remains for the page cache, which holds the log and the snapshots.
  read_heap ZK_SERVER_HEAP "${ZK_SERVER_HEAP:-}"
  collector=Parallel
  read_machine_memory
  fit_memory_limit
  choose_collector
  by_default -XX:+ExitOnOutOfMemoryError CrashOnOutOfMemoryError
  # While all threads are stopped, the JVM writes its own log, and counters to a mapped file in /tmp. Both can block.
  by_default -Xlog:async
  by_default -XX:+PerfDisableSharedMem UsePerfData
  choose_compilers
  # Returns unused memory of the JIT compilers to the system, about 20 MB.
  by_default -XX:TrimNativeHeapInterval=10000
  # With huge pages, a large tree loads a quarter faster. The JVM warns at each start if the system doesn't support
  # them. ZGC has further requirements, which this file doesn't show. A small container has no memory to spare.
  if ((limit_mb == 0 || limit_mb >= 1024)) &&
    read -r huge_pages 2>/dev/null </sys/kernel/mm/transparent_hugepage/enabled && [[ $huge_pages != *'[never]'* ]]; then
    by_default -XX:+UseTransparentHugePages 'UseLargePages|UseHugeTLBFS|UseSHM|UseZGC'
  fi
  jmx_flags
  flags+=(${heap[@]+"${heap[@]}"} ${jmx[@]+"${jmx[@]}"})
  # Logback configurations for ZooKeeper use these properties.
  if [ -n "${ZOO_LOG_DIR:-}$conclave_log_config" ]; then
    flags+=("-Dzookeeper.log.dir=${ZOO_LOG_DIR:-$home/logs}"
      "-Dzookeeper.log.file=${ZOO_LOG_FILE:-zookeeper-${USER:-}-server-${HOSTNAME:-}.log}")
  fi
  [[ -z $conclave_log_config || -n $only_checks ]] || flags+=("-Dconclave.log.configuration=$conclave_log_config")
  [ -z "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ] || flags+=(-Dzookeeper.datadir.autocreate=false)
  [ -z "$only_checks" ] || keep_settings_only
}

# For "server --check": keeps the properties and what sizes the heap, which some settings depend on. Any other flag
# could open a port or write a file of the running server, such as its GC log.
keep_settings_only() {
  local word words=("${defaults[@]}" ${flags[@]+"${flags[@]}"}) open='' quotes
  set -f
  for word in $asked; do
    # The JVM removes the quotes in its own variables and files.
    if [[ -n $open || " ${given[*]:-} " != *" $word "* ]]; then
      word=$open$word quotes=${word//[!\"\']/}
      open="$word "
      ((${#quotes} % 2 == 0)) || continue
      open='' word=${word//[\"\']/}
    fi
    words+=("$word")
  done
  set +f
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  defaults=(-XX:+IgnoreUnrecognizedVMOptions -XX:-UsePerfData -XX:TieredStopAtLevel=1 -Dconclave.log.level=WARN)
  flags=() given=()
  for word in "${words[@]}"; do
    case $word in
      -Dcom.sun.management.* | -Dlogback.* | -Djava.util.logging.*) ;;
      -D* | -Xmx* | -Xmn* | -XX:Max*Size=* | -XX:M??RAM* | -XX:[+-]Use*GC | -XX:*Ratio=* | --enable-native-access=* | --sun-misc-*)
        flags+=("$word")
        ;;
    esac
  done
}

# For a command that loads all data of a stopped server. It gets that server's heap, if that is more than the default.
add_heap_of_server() {
  . "$home/bin/lib/memory.sh"
  read_machine_memory
  fit_memory_limit
  read_max_heap
  read_heap ZK_SERVER_HEAP "${ZK_SERVER_HEAP:-}"
  ((10#${ZK_SERVER_HEAP:-0} <= heap_mb)) || by_default "${heap[0]}" '-Xmx|:MaxHeapSize'
}

# For all other commands; $@ are the arguments with the command.
add_client_flags() {
  read_shared_flags
  read_flags "${CLIENT_JVMFLAGS:-}" "$shared"
  add_common_flags
  by_default -XX:+UseSerialGC "$collectors"
  # A failover controller logs each failover, and "backup follow" each full backup.
  [ "$command" = failover ] || [ "$command $subcommand" = "backup follow" ] || by_default -Dconclave.log.level=WARN
  read_heap ZK_CLIENT_HEAP "${ZK_CLIENT_HEAP:-}"
  flags+=(${heap[@]+"${heap[@]}"})
  # The demo runs commands on its own servers, which a profile's TLS and login don't fit.
  [ "$command" != demo ] || unset CONCLAVE_PROFILE
  local work=$command
  [[ ! " $*" =~ ^\ (get|cat|console)(\ .*)?\ --from[\ =] ]] || work=history
  # Without a limit from the operator, the heap of a replay follows the size of its tree; see HeapTrimmer.
  if [[ ($work == history || $work == undo) && -z ${ZK_CLIENT_HEAP:-} && ! $asked =~ $collectors|$heap_sizes ]]; then
    defaults+=(-Xmn32m -Dconclave.trimHeap=true)
  fi
  case $work in
    # These may process whole trees, so they need the JVM's default heap size and both compilers.
    log | snapshot | purge | backup | history | undo | console | simulate) ;;
    # Its console replays logs, but its servers need the CPU that the optimising compiler would take.
    demo) by_default -XX:TieredStopAtLevel=1 'TieredCompilation|CompilationMode' ;;
    restore | recover) [ -n "${ZK_CLIENT_HEAP:-}" ] || add_heap_of_server ;;
    *)
      # Only the optimising compiler makes base64 and JSON of large values fast. It costs more than it saves elsewhere.
      [[ $work == key && $subcommand =~ ^(import|export)$ ]] ||
        by_default -XX:TieredStopAtLevel=1 'TieredCompilation|CompilationMode'
      by_default -XX:CompileThresholdScaling=10
      [ -n "${ZK_CLIENT_HEAP:-}" ] || by_default -Xmx256m "$heap_sizes"
      ;;
  esac
}
