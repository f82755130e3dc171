#!/bin/bash
# Lets runbooks for etcd restore a member of Conclave. As in etcdutl, options may precede the command's two words.
format=() command=() rest=()
while [ $# -gt 0 ]; do
  case $1 in
    -w | --write-out) format=("${@:1:2}") && shift ;;
    -w?* | --write-out=*) format=("$1") ;;
    # These concern the memory map and the lock of etcd's database file.
    --initial-memory-map-size | --timeout) shift ;;
    --initial-memory-map-size=* | --timeout=*) ;;
    -*=* | -h | --help | --mark-compacted | --skip-hash-check) rest+=("$1") ;;
    -*) rest+=("${@:1:2}") && shift ;;
    *) if [ ${#command[@]} -lt 2 ]; then command+=("$1"); else rest+=("$1"); fi ;;
  esac
  shift
done
case ${command[*]} in
  'snapshot restore') exec conclave restore "${rest[@]}" ;;
  'snapshot status') exec etcdctl snapshot status "${format[@]}" "${rest[@]}" ;;
  version)
    version=$(conclave etcd --version | sed -n 's/^etcd Version: //p')
    [ -n "$version" ] || exit 1
    printf 'etcdutl version: %s\nAPI version: %s\n' "$version" "${version%.*}"
    exit
    ;;
esac
echo 'This image has only "etcdutl snapshot restore", "etcdutl snapshot status" and "etcdutl version".' >&2
exit 2
