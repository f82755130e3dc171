#!/usr/bin/env bash
# Deletes old snapshots and transaction logs of the server that zoo.cfg describes, like ZooKeeper's zkCleanup.sh:
# zkCleanup.sh [--config CONF-DIR] [DATADIR] -n COUNT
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

# shellcheck source=bin/zkEnv.sh
. "$bin/zkEnv.sh"
require_config
read_settings "$config"
if [ -z "$data" ]; then
  # An empty path would mean the current directory.
  echo "dataDir is missing in $config." >&2
  exit 1
fi
if [[ ${1:--} != -* ]]; then
  # Another server's snapshots must not decide which of this server's logs are needed.
  if ! [[ $1 -ef $data || $1 -ef $data/version-2 || $1 -ef $data_logs ]]; then
    echo "$1 is not the dataDir of $config, which is $data. For other directories, use \"conclave purge\"." >&2
    exit 1
  fi
  shift
fi
"$bin/conclave" purge "${data_logs:-$data}" "$data" "$@" || exit 1
