#!/usr/bin/env bash
# Common functions of the scripts with ZooKeeper's names, which set `home` and then source this file. Finds the
# configuration file like ZooKeeper's scripts, and sets `config`. Takes "--config CONF-DIR" from the arguments.

if [ "${1:-}" = --config ] && [ $# -ge 2 ]; then
  if [ ! -d "$2" ]; then
    echo "--config $2 is not a directory." >&2
    exit 1
  fi
  ZOOCFGDIR=$2
  shift 2
fi

if [ -z "${ZOOCFGDIR:-}" ]; then
  ZOOCFGDIR=${home:?}/conf
  # A checkout has no such directory, so look in the current one.
  [ -d "$ZOOCFGDIR" ] || ZOOCFGDIR=$PWD
fi
export ZOOCFGDIR

# bin/conclave then doesn't source zookeeper-env.sh and java.env again. They may set ZOO_LOG_DIR, ZOOPIDFILE and other
# variables of these scripts.
read_environment() {
  local before=${JAVA_HOME:-} config=
  # shellcheck source=bin/lib/environment.sh
  . "$home/bin/lib/environment.sh"
  set +e
  export CONCLAVE_ENVIRONMENT=$before
}
read_environment

# A name without a slash is a file in ZOOCFGDIR.
config=${ZOOCFG:-zoo.cfg}
[ "${takes_config_file:-}" != yes ] || config=${2:-$config}
case $config in
  */*) ;;
  *) config=$ZOOCFGDIR/$config ;;
esac

require_config() {
  if [ ! -r "$config" ]; then
    echo "Cannot read the configuration file $config." >&2
    if [ -r "$ZOOCFGDIR/zoo_sample.cfg" ]; then
      echo "To start with the sample: cp $ZOOCFGDIR/zoo_sample.cfg $config" >&2
    fi
    exit 1
  fi
}

# Sets `data`, `data_logs`, `address`, `port` and `secure` to the values that a server reads from the file $1 and from
# its variables. A missing value is empty.
# Exits if the program can't run.
# shellcheck disable=SC2034
read_settings() {
  local lines
  lines=$("$home/bin/conclave" script-settings "$1" </dev/null) || exit 1
  { read -r data; read -r data_logs; read -r address; read -r port; read -r secure; } <<<"$lines"
}
