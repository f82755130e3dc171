#!/bin/bash
# Starts the server as Bitnami's image of etcd does, if its variables or its volume are present. Otherwise as etcd's own.
set -euo pipefail
umask o=

die() {
  echo "$1" >&2
  exit 2
}

is_on() {
  [[ ${1,,} =~ ^(1|yes|true)$ ]]
}

# Moves one of Bitnami's own variables, or the content of the file in its twin, into the shell variable $2.
take() {
  local file=${1}_FILE
  printf -v "$2" %s "${!1:-}"
  if [ -n "${!file:-}" ]; then
    [ -r "${!file}" ] || die "$file names ${!file}, which can't be read."
    printf -v "$2" %s "$(<"${!file}")"
  fi
  unset "$1" "$file"
}

declare allows_anonymous password from_snapshot snapshot recovers
take ALLOW_NONE_AUTHENTICATION allows_anonymous
take ETCD_ROOT_PASSWORD password
take ETCD_START_FROM_SNAPSHOT from_snapshot
take ETCD_INIT_SNAPSHOT_FILENAME snapshot
take ETCD_DISASTER_RECOVERY recovers
if [ -z "$allows_anonymous$password" ] && ! grep -q ' /bitnami\(/etcd\(/data\)\?\)\? ' /proc/self/mountinfo; then
  exec etcd "$@"
fi
[ -n "$password" ] || is_on "$allows_anonymous" ||
  die "Set ETCD_ROOT_PASSWORD, or ALLOW_NONE_AUTHENTICATION=yes to let every client read and change all keys."
! is_on "$recovers" ||
  die "ETCD_DISASTER_RECOVERY is not supported. After a lost majority, use \"conclave recover\" or ETCD_START_FROM_SNAPSHOT."

export ETCD_DATA_DIR=${ETCD_DATA_DIR:-/bitnami/etcd/data}
export ETCD_LISTEN_CLIENT_URLS=${ETCD_LISTEN_CLIENT_URLS:-http://0.0.0.0:2379}
export ETCD_ADVERTISE_CLIENT_URLS=${ETCD_ADVERTISE_CLIENT_URLS:-http://127.0.0.1:2379}
[ ! -f /opt/bitnami/etcd/conf/etcd.yaml ] || export ETCD_CONFIG_FILE=${ETCD_CONFIG_FILE:-/opt/bitnami/etcd/conf/etcd.yaml}

# The file may name other directories and members than the variables.
data=$ETCD_DATA_DIR
if [ -n "${ETCD_CONFIG_FILE:-}" ]; then
  data=$(etcd --print-config "$@" | sed -n 's/^dataDir=//p')
fi
# Only a directory of 0.4.0 has the member's files at its top.
[ -e "$data/zoo.cfg" ] || data+=/member

if is_on "$from_snapshot" && [[ -e $data/conclave.restoring || (! -e $data/zoo.cfg && ! -d $data/snap) ]]; then
  [ -z "${ETCD_CONFIG_FILE:-}" ] || die "ETCD_START_FROM_SNAPSHOT needs the members in variables, not in $ETCD_CONFIG_FILE."
  conclave restore "/init-snapshot/$snapshot" --data-dir "$ETCD_DATA_DIR" --wal-dir "${ETCD_WAL_DIR:-}" \
    --name "${ETCD_NAME:-}" --initial-cluster "${ETCD_INITIAL_CLUSTER:-}" --initial-cluster-token "${ETCD_INITIAL_CLUSTER_TOKEN:-}" \
    --initial-advertise-peer-urls "${ETCD_INITIAL_ADVERTISE_PEER_URLS:-}"
fi

ctl() {
  env -i /usr/bin/etcdctl --endpoints=http://127.0.0.1:2379 "$@" 2>&1
}

# Enables the users while only this container can connect. Each member does so, because any of them may be the first.
if [ -n "$password" ] && [ ! -e "$data/users-enabled" ]; then
  # Clients that wait for the log must not take this server for the final one.
  CONCLAVE_LOG_LEVEL=WARN CONCLAVE_ETCD_CLIENT_URLS=http://127.0.0.1:2379 etcd "$@" &
  server=$!
  trap 'kill "$server"; wait "$server"; exit' TERM INT
  until [[ $(ctl get users-enabled) == *'user name is empty'* ]]; do
    kill -0 "$server" 2>/dev/null || wait "$server" || exit
    { ctl user add root --interactive=false <<<"$password" || true; } >/dev/null
    ctl auth enable >/dev/null || sleep 1
  done
  : >"$data/users-enabled"
  kill "$server"
  wait "$server"
  trap - TERM INT
fi
exec etcd "$@"
