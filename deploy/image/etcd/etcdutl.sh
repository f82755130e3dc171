#!/bin/bash
# Lets runbooks for etcd restore a member of Conclave.
case "${1:-} ${2:-}" in
  'snapshot restore') exec conclave restore "${@:3}" ;;
  'snapshot status') exec etcdctl "$@" ;;
esac
echo 'This image has only "etcdutl snapshot restore" and "etcdutl snapshot status".' >&2
exit 2
