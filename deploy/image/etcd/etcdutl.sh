#!/bin/bash
# Lets runbooks for etcd restore a member of Conclave. etcd's own command would write files that only etcd reads.
case "${1:-} ${2:-}" in
  'snapshot restore') exec conclave restore "${@:3}" ;;
  'snapshot status') exec etcdctl "$@" ;;
esac
echo 'This image has only "etcdutl snapshot restore" and "etcdutl snapshot status".' >&2
exit 2
