#!/usr/bin/env bash
# Deletes old snapshots and transaction logs of the server that zoo.cfg describes, like ZooKeeper's zkCleanup.sh:
# zkCleanup.sh -n COUNT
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
exec "$bin/conclave" purge "${data_logs:-$data}" "$data" "$@"
