# shellcheck shell=bash
# The archive of classes, which more than halves the startup time; see docs/internals/decisions/jvm.md.
#   NAME          the archive
#   NAME.log      the output of a failed rehearsal
#   NAME.sum      its checksum, because a JVM crashes on a damaged archive
#   NAME.checked  the id of the boot in which the checksum was last right

# Without machine code in an AOT cache, which would crash the JVM on another type of processor (JDK-8388703). Without
# profiles, by which the JVM would hardly optimize methods that were cold in the rehearsal.
aot_flags=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining -XX:-AOTReplayTraining)

# Sets `name` to the file name of the archive of the kind $1, "jsa" or "aot". An archive is valid only for one JVM
# version and one build. The name contains the build's name from the package's file "built", because after an upgrade
# that file may be older than the old archive.
name_archive() {
  local build='' line sum=0 i code
  [ ! -r "$dist/built" ] || read -r build <"$dist/built" || true
  name=java-$java_major${java_home//[!a-zA-Z0-9.]/_}
  if [ -r "$java_home/release" ]; then
    while IFS= read -r line; do
      case $line in
        JAVA_VERSION=*) name+=-${line//[!0-9.]/} ;;
      esac
    done <"$java_home/release"
  fi
  # A class data archive doesn't fit a copy of the installation in another folder.
  for ((i = 0; i < ${#dist}; i++)); do
    printf -v code %d "'${dist:i:1}"
    sum=$(((31 * sum + code) & 0xffffff))
  done
  name+=${build:+-$build}-$sum.$1
}

# Debian's BusyBox has no cksum, and macOS no md5sum.
checksum() {
  cksum <"$1" || md5sum <"$1"
}

# Whether the archive $1 belongs to this build and is undamaged. Reads it only after a change or a boot. An image is
# built without /proc, so its archives aren't read again.
is_usable() {
  local boot='' checked sum
  [ -s "$1" ] && [ ! "$dist/built" -nt "$1" ] || return 1
  { read -r boot </proc/sys/kernel/random/boot_id; } 2>/dev/null || true
  if [ ! "$1" -nt "$1.checked" ] && { read -r checked <"$1.checked"; } 2>/dev/null; then
    [ -n "$checked" ] && [ "$checked" != "$boot" ] || return 0
  fi
  { read -r sum <"$1.sum" && [ "$(checksum "$1")" = "$sum" ]; } 2>/dev/null || return 1
  { echo "$boot" >"$1.checked" && [ "$1" -nt "$1.checked" ] && touch -r "$1" "$1.checked"; } 2>/dev/null || true
}

# Sets `archive` to a usable archive of the kind $1, or else has one made for later commands. It is stored beside the
# build, or in the user's cache if that directory isn't writable.
find_archive() {
  local name place
  name_archive "$1"
  for place in "$dist/archive" "${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/conclave${dist//\//_}"; do
    if is_usable "$place/$name"; then
      archive=$place/$name
      return 0
    fi
    if mkdir -p "$place" 2>/dev/null && [ -w "$place" ]; then
      . "$home/bin/lib/rehearsal.sh"
      rehearse "$place/$name"
      ! is_usable "$place/$name" || archive=$place/$name
      return 0
    fi
  done
}

add_archive_flags() {
  local archive='' unarchived unlinked
  [[ ${CONCLAVE_ARCHIVE:-on} != off && -z ${only_checks:-} ]] || return 0
  # An archive fits only the layout of objects that it was made with, which changes from 32 GiB of heap.
  unarchived='SharedArchiveFile|ArchiveClassesAtExit|-Xshare|AOT|[+]UseZGC|-UseCompressed|-UseCompactObjectHeaders'
  ((heap_mb < 32768)) && ! [[ $asked =~ $unarchived ]] || return 0
  # With these flags, the JVM would ignore an AOT cache and start without any archive.
  unlinked=' --|-javaagent|-agentlib|-Xbootclasspath|com[.]sun[.]management|FlightRecord|Compressed'
  if ! [[ "$asked ${flags[*]:-}" =~ $unlinked ]]; then
    find_archive aot
    [ ! -s "$archive" ] || defaults+=("-XX:AOTCache=$archive" "${aot_flags[@]}" -Xlog:aot=off -Xlog:cds=off)
  else
    find_archive jsa
    # Ignores the archive without a message if it doesn't match these flags.
    [ ! -s "$archive" ] || defaults+=("-XX:SharedArchiveFile=$archive" -Xshare:auto -Xlog:cds=off -Xlog:cds+dynamic=off)
  fi
  if [ -s "$archive" ]; then
    # Maps the archive unchanged. Relocated, all of it would be private memory of the process.
    defaults+=(-XX:+UnlockDiagnosticVMOptions)
    by_default -XX:ArchiveRelocationMode=0
  fi
}
