#!/usr/bin/env bash
# Starts the shell. Accepts the arguments of ZooKeeper's zkCli.sh.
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
exec "$bin/conclave" shell --as-zkcli "$@"
