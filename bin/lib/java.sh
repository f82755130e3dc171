# shellcheck shell=bash
# Finds a JVM of Java 25 or newer.

# Sets `major` to the major version of the JVM in $1 according to its file "release", or to 0 if there is none.
read_major() {
  local line version
  major=0
  if [ -x "$1/bin/java" ] && [ -r "$1/release" ]; then
    while IFS= read -r line; do
      case $line in
        JAVA_VERSION=*)
          version=${line#JAVA_VERSION=}
          version=${version//\"/}
          major=${version%%[!0-9]*}
          ;;
      esac
    done <"$1/release"
  fi
  major=${major:-0}
}

# Like read_major, but starts the JVM, for those without the file "release".
ask_major() {
  local line
  major=0
  # With these variables, the JVM would print another line.
  line=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS && "$1/bin/java" -version 2>&1) || return 0
  line=${line#*\"}
  major=${line%%[!0-9]*}
  major=${major:-0}
}

# Sets `java_home` and `major` by asking the command "java", which may be a script that selects a JVM, as with asdf.
ask_java_on_path() {
  local said home_line=$'\n *java[.]home = ([^\n]+)'
  major=0
  said=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS && java -XshowSettings:properties -version 2>&1) ||
    return 0
  [[ $said =~ $home_line ]] || return 0
  java_home=${BASH_REMATCH[1]}
  read_major "$java_home"
  [ "$major" -ne 0 ] || ask_major "$java_home"
}

# Sets `java_home` and `java_major`.
find_java() {
  local candidate on_path best=0
  # Environment files for ZooKeeper often set JAVA_HOME to an older Java.
  if [ -n "${JAVA_HOME:-}" ] && [ "$JAVA_HOME" != "$java_home_before" ]; then
    read_major "$JAVA_HOME"
    if [ "$major" -lt 25 ] && ask_major "$JAVA_HOME" && [ "$major" -lt 25 ]; then
      echo "Ignoring JAVA_HOME=$JAVA_HOME from ${environment_files[*]:-$ZOOCFGDIR}: Conclave needs Java 25 or newer." >&2
      JAVA_HOME=$java_home_before
    fi
  fi
  if [ -n "${JAVA_HOME:-}" ]; then
    [ -x "$JAVA_HOME/bin/java" ] || die "JAVA_HOME is $JAVA_HOME, which has no bin/java. Set it to a JDK 25 or newer, or unset it."
    read_major "$JAVA_HOME"
    [ "$major" -ne 0 ] || ask_major "$JAVA_HOME"
    [ "$major" -ge 25 ] || die "JAVA_HOME is $JAVA_HOME, which is Java $major. Set it to a JDK 25 or newer, or unset it."
    java_home=$JAVA_HOME
    java_major=$major
    return
  fi
  java_home=
  on_path=$(command -v java || true)
  while [ -L "$on_path" ]; do
    candidate=$(readlink "$on_path")
    case $candidate in
      /*) on_path=$candidate ;;
      *) on_path=${on_path%/*}/$candidate ;;
    esac
  done
  on_path=${on_path%/bin/java}
  for candidate in "$on_path" /usr/lib/jvm/* /usr/java/* /opt/*jdk* /opt/java/* "${HOME:-}"/.sdkman/candidates/java/current \
    /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [ -d "$candidate" ] || continue
    read_major "$candidate"
    if [ "$major" -gt "$best" ]; then
      best=$major
      java_home=$candidate
    fi
  done
  if [ "$best" -lt 25 ] && [ -n "$on_path" ]; then
    ask_java_on_path
    best=$major
  fi
  [ "$best" -ge 25 ] || die "No Java 25 or newer found on PATH, in /usr/lib/jvm or /opt." \
    "Install one (Debian 13: apt-get install openjdk-25-jdk-headless), or set JAVA_HOME."
  java_major=$best
}
