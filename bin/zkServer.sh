#!/usr/bin/env bash
# Starts, stops and checks a Conclave server. Uses the arguments, variables, files and exit codes of ZooKeeper's
# zkServer.sh, so that existing unit files, health checks and container images continue to work.
# Called as "sh SCRIPT", bash would follow POSIX, which lacks some of its syntax.
set +o posix
set -uo pipefail

script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  link=$(readlink "$script")
  case $link in
    /*) script=$link ;;
    *) script=$(dirname "$script")/$link ;;
  esac
done
bin=$(cd -P "$(dirname "$script")" && pwd)
home=${bin%/*}

usage() {
  echo "Usage: ${0##*/} [--config CONF-DIR] {start|start-foreground|stop|restart|status|version|print-cmd} [CONFIG-FILE]" >&2
  exit "${1:-1}"
}

case ${1:-} in
  -h | --help | help) usage 0 ;;
esac

takes_config_file=yes
# shellcheck source=bin/zkEnv.sh
. "$bin/zkEnv.sh"
action=${1:-}

# Scripts search the command lines of processes for ZooKeeper's main class.
export SERVER_JVMFLAGS="-Dzkserver.main=org.apache.zookeeper.server.quorum.QuorumPeerMain ${SERVER_JVMFLAGS:-}"

announce_config() {
  echo "Using config: $config" >&2
  require_config
}

find_pid_file() {
  if [ -z "${ZOOPIDFILE:-}" ]; then
    if [ -z "$data" ]; then
      echo "dataDir is missing in $config. Set it, or set ZOOPIDFILE to a file for the process id." >&2
      exit 1
    fi
    ZOOPIDFILE=$data/zookeeper_server.pid
  fi
}

# Whether process $1 is running. In a container whose process 1 doesn't reap others, an ended process remains as a
# zombie.
is_running() {
  local stat
  if [ ! -r /proc/self/stat ]; then
    kill -0 "$1" 2>/dev/null
    return
  fi
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  case ${stat##*) } in
    [ZX]*) return 1 ;;
  esac
}

# Sets `arguments` to the command line of process $1.
read_arguments() {
  local word
  arguments=()
  if [ -r /proc/self/cmdline ]; then
    { while IFS= read -r -d '' word; do arguments+=("$word"); done <"/proc/$1/cmdline"; } 2>/dev/null
  else
    read -r -a arguments < <(ps -ww -o args= -p "$1")
  fi
}

# Prints the path $2 as process $1 resolves it.
path_of() {
  case $2 in
    /*) printf '%s\n' "$2" ;;
    *) printf '%s\n' "/proc/$1/cwd/$2" ;;
  esac
}

# Whether process $1 is the server that the pid file belongs to. After a reboot or in a new container, another program
# may have the recorded id. A copied data directory has the id of the original's server.
is_our_server() {
  local word previous='' is_server='' its_config='' its_data
  read_arguments "$1"
  for word in ${arguments[@]+"${arguments[@]}"}; do
    [ "$word" != --debug ] || continue
    if [ -n "$is_server" ]; then
      its_config=$(path_of "$1" "$word")
      break
    fi
    # The script bin/conclave before it has started the JVM, the JVM, and ZooKeeper before a migration.
    case "${previous##*/} $word" in
      'conclave server' | 'conclave.cli.Main server') is_server=yes ;;
      *' -D'*) ;;
      *.QuorumPeerMain | *.ZooKeeperServerMain) is_server=yes ;;
    esac
    previous=$word
  done
  [ -n "$is_server" ] || return 1
  # If its file has been moved, nothing proves that it is another server.
  if [ ! -f "$its_config" ] || [ ! -r "$its_config" ] || [ "$its_config" -ef "$config" ]; then
    return 0
  fi
  its_data=$(read_settings "$its_config" && echo "$data") || exit 1
  if [ "$(path_of "$1" "$its_data")/zookeeper_server.pid" -ef "$ZOOPIDFILE" ] ||
    [ "$(path_of "$1" "$its_data")" -ef "$data" ]; then
    return 0
  fi
  # With ZOOPIDFILE, "stop" needs no configuration file.
  { while IFS= read -r -d '' word; do
    [ "${word%%=*}" != ZOOPIDFILE ] || [ ! "$(path_of "$1" "${word#*=}")" -ef "$ZOOPIDFILE" ] || return 0
  done <"/proc/$1/environ"; } 2>/dev/null
  return 1
}

# Sets `pid` to the process id in the file, or to an empty string if this server isn't running with that id.
read_pid() {
  pid=
  # The operators of "test" can't tell a missing file from a closed directory.
  if [[ $(LC_ALL=C cat -- "$ZOOPIDFILE" 2>&1) == *'Permission denied' ]]; then
    echo "$(id -un) can't read $ZOOPIDFILE. Run this as the server's user." >&2
    exit 1
  fi
  [ ! -f "$ZOOPIDFILE" ] || read -r pid <"$ZOOPIDFILE" || true
  case $pid in
    '' | *[!0-9]*) pid= ;;
    *) is_running "$pid" || pid= ;;
  esac
  if [ -n "$pid" ] && ! is_our_server "$pid"; then
    echo "Ignoring $ZOOPIDFILE: process $pid is not the server of $config." >&2
    pid=
  fi
}

# If root started the server, the service's user couldn't write to the new files later.
refuse_to_start_a_service_as_root() {
  local owner
  if [ "$EUID" -eq 0 ] && [ -d /run/systemd/system ] && [ -d "$data" ] && [ ! -O "$data" ]; then
    read -r _ _ owner _ < <(ls -ld -- "$data")
    echo "$data belongs to $owner. Start the server as that user, or its service: systemctl start conclave" >&2
    exit 1
  fi
}

# --- actions ------------------------------------------------------------------------------------------------------

start() {
  find_pid_file
  read_pid
  if [ -n "$pid" ]; then
    echo "Starting zookeeper ... already running as process $pid."
    exit 1
  fi
  refuse_to_start_a_service_as_root
  local logs=${ZOO_LOG_DIR:-} out pid_directory earlier_bytes
  pid_directory=$(dirname "$ZOOPIDFILE")
  if [ -z "$logs" ]; then
    logs=$home/logs
    # This user may have no write permission for the installation.
    { mkdir -p "$logs" && [ -w "$logs" ]; } 2>/dev/null || logs=$pid_directory
  fi
  # By default, this is dataDir.
  if ! (umask 077 && mkdir -p "$pid_directory") || ! mkdir -p "$logs"; then
    echo "Set dataDir, ZOOPIDFILE and ZOO_LOG_DIR to directories that $(id -un) can write to." >&2
    exit 1
  fi
  out=$logs/zookeeper-$(id -un)-server-$(uname -n).out
  printf 'Starting zookeeper ... '
  # The server would copy a file beyond its limit; see OutputFile.java.
  [ -z "$(find "$out" -type f -size +131072k 2>/dev/null)" ] || mv -f "$out" "$out.old"
  (umask o= && : >>"$out")
  # The output of an earlier run must not look like a successful start.
  earlier_bytes=$(wc -c <"$out")
  ZOOPIDFILE=$ZOOPIDFILE ZOO_LOG_DIR=$logs CONCLAVE_OUTPUT=$out nohup "$bin/conclave" server "$config" >>"$out" 2>&1 </dev/null &
  pid=$!
  if ! (umask o= && echo "$pid" >"$ZOOPIDFILE"); then
    kill "$pid"
    echo "FAILED TO WRITE PID"
    exit 1
  fi
  # When its ports are open, the server prints how to stop it. The first start takes longer, because it prepares faster
  # ones.
  local tenths=0
  while is_running "$pid"; do
    if [ "$tenths" -ge 300 ] || grep -Eq '(^|\\n)  stop  ' < <(tail -c "+$((earlier_bytes + 1))" "$out" 2>/dev/null); then
      echo STARTED
      tail -c "+$((earlier_bytes + 1))" "$out" | grep -E '^(Ignoring|Warning:) ' >&2 || true
      return
    fi
    sleep 0.1
    tenths=$((tenths + 1))
  done
  echo "FAILED TO START"
  rm -f "$ZOOPIDFILE"
  tail -c "+$((earlier_bytes + 1))" "$out" | tail -n 5 >&2
  echo "The server's whole output is in $out." >&2
  exit 1
}

stop() {
  find_pid_file
  read_pid
  printf 'Stopping zookeeper ... '
  if [ -z "$pid" ]; then
    rm -f "$ZOOPIDFILE"
    echo "no zookeeper to stop (by $ZOOPIDFILE)"
    return
  fi
  if ! kill "$pid"; then
    exit 1
  fi
  local tenths=0
  while is_running "$pid"; do
    if [ "$tenths" -ge 600 ]; then
      echo "process $pid is still running after 60 s"
      exit 1
    fi
    sleep 0.1
    tenths=$((tenths + 1))
  done
  # A supervisor may have started the next server already.
  [ "$(cat "$ZOOPIDFILE" 2>/dev/null)" != "$pid" ] || rm -f "$ZOOPIDFILE"
  echo STOPPED
}

status() {
  local mode='' line
  case $address in
    '' | 0.0.0.0 | :: | '[::]') address=localhost ;;
  esac
  address=${address#[}
  address=${address%]}
  if [ -z "$port" ]; then
    echo "clientPort is missing in $config." >&2
    exit 1
  fi
  echo "Client port found: $port. Client address: $address. Client SSL: $secure."
  if [ "$secure" = true ]; then
    # CLIENT_JVMFLAGS contains the client's key and trust stores.
    mode=$(JVMFLAGS="${CLIENT_JVMFLAGS:-} -Dzookeeper.client.secure=true ${JVMFLAGS:-}" \
      "$bin/conclave" status --json "$address:$port" 2>/dev/null | sed -n 's/.*"role":"\([a-z-]*\)".*/\1/p')
    if [ -z "$mode" ]; then
      # Without them, the server's own files do. The log shares the output, so only a single word counts.
      mode=$("$bin/conclave" script-role "$config" 2>/dev/null </dev/null | sed -n '/^[a-z][a-z-]*$/p')
    fi
  elif { exec 3<>"/dev/tcp/$address/$port"; } 2>/dev/null; then
    printf srvr >&3
    while IFS= read -r -t 10 line <&3; do
      case $line in
        "Mode: "*) mode=${line#Mode: } ;;
      esac
    done
    exec 3>&-
  fi
  if [ -z "$mode" ]; then
    echo "Error contacting service. It is probably not running."
    exit 1
  fi
  echo "Mode: $mode"
}

case $action in
  start)
    announce_config
    read_settings "$config"
    start
    ;;
  start-foreground)
    announce_config
    exec "$bin/conclave" server "$config"
    ;;
  stop)
    announce_config
    read_settings "$config"
    stop
    ;;
  restart)
    announce_config
    read_settings "$config"
    stop
    start
    ;;
  status)
    announce_config
    read_settings "$config"
    status
    ;;
  version) exec "$bin/conclave" --version ;;
  print-cmd)
    announce_config
    printf '%q server %q\n' "$bin/conclave" "$config"
    ;;
  *) usage ;;
esac
