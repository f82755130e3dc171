#!/bin/bash
# Starts the image's server. Translates the variables of other images that concern the JVM.
set -euo pipefail

# Java as process 1 wouldn't reap the orphans of probes.
[ $$ -ne 1 ] || exec tini -- "$0"

export SERVER_JVMFLAGS="${KAFKA_HEAP_OPTS:-} ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_OPTS:-} ${SERVER_JVMFLAGS:-}"
export ZK_SERVER_HEAP=${ZK_SERVER_HEAP:-${ZOO_HEAP_SIZE:-}}
export CONCLAVE_LOG_LEVEL=${CONCLAVE_LOG_LEVEL:-${ZOO_LOG_LEVEL:-${ZOOKEEPER_LOG4J_ROOT_LOGLEVEL:-}}}
export ZOOCFGDIR=${ZOO_CONF_DIR:-/conf}
export ZOO_LOG_DIR=${ZOO_LOG_DIR:-/logs}
for file in java.env zookeeper-env.sh logback.xml; do
  [ ! -f "/opt/bitnami/zookeeper/conf/$file" ] || ZOOCFGDIR=/opt/bitnami/zookeeper/conf
done
# The next container may have another uid in the same group.
umask 007
exec /opt/conclave/bin/conclave container
