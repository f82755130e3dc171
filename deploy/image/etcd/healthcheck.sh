#!/bin/bash
# The probe of Bitnami's image of etcd.
urls=${ETCD_ADVERTISE_CLIENT_URLS:-http://127.0.0.1:2379}
flags=("--endpoints=${urls%%,*}")
[ -z "${ETCD_TRUSTED_CA_FILE:-}" ] || flags+=("--cacert=$ETCD_TRUSTED_CA_FILE")
[ -z "${ETCD_CERT_FILE:-}" ] || flags+=("--cert=$ETCD_CERT_FILE" "--key=${ETCD_KEY_FILE:-}")
password=${ETCD_ROOT_PASSWORD:-}
[ -z "${ETCD_ROOT_PASSWORD_FILE:-}" ] || password=$(<"$ETCD_ROOT_PASSWORD_FILE")
exec env -i ${password:+"ETCDCTL_USER=root:$password"} /usr/bin/etcdctl "${flags[@]}" endpoint health
