#!/bin/bash
# zkServer.sh, zkCli.sh and zkCleanup.sh of the image: runs that script with the files of the container's server.
set -euo pipefail

tool=${0##*/}
if [ "$tool $*" = 'zkServer.sh start-foreground' ] && [ -z "${ZOOCFGDIR:-}${ZOOCFG:-}" ]; then
  # Scripts search the command lines of processes for ZooKeeper's main class.
  export SERVER_JVMFLAGS="-Dzkserver.main=org.apache.zookeeper.server.quorum.QuorumPeerMain ${SERVER_JVMFLAGS:-}"
  exec /run.sh
fi
[ "$$ $tool" != '1 zkServer.sh' ] || exec tini -- "$0" "$@"
for folder in "${ZOO_CONF_DIR:-/conf}" /opt/bitnami/zookeeper/conf \
  {"${CONCLAVE_DATA_DIR:-${ZOO_DATA_DIR:-/data}}",/bitnami/zookeeper/data,/var/lib/zookeeper/data}/conclave-conf; do
  if [ -f "$folder/${ZOOCFG:-zoo.cfg}" ]; then
    export ZOOCFGDIR=${ZOOCFGDIR:-$folder}
    [ ! -r "$folder/jaas.conf" ] ||
      export CLIENT_JVMFLAGS="-Djava.security.auth.login.config=$folder/jaas.conf ${CLIENT_JVMFLAGS:-}"
    break
  fi
done
exec "/opt/conclave/bin/$tool" "$@"
