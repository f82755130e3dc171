#!/usr/bin/env bash
# Builds the Dockerfile's image without an engine, as an OCI image layout. Needs umoci, and what rootfs.sh needs.
set -euo pipefail

variant=()
stage='FROM scratch'
if [ "${1:-}" = --etcd ]; then
  variant=(--etcd)
  stage='FROM scratch AS etcd'
  shift
fi
if [ $# -lt 2 ] || [ $# -gt 3 ]; then
  echo "Usage: ${0##*/} [--etcd] UNPACKED-ARCHIVE LAYOUT-DIRECTORY [TAG]" >&2
  exit 2
fi
if ! command -v umoci >/dev/null; then
  echo "umoci is missing: apt-get install umoci" >&2
  exit 2
fi
here=$(dirname "$(realpath "$0")")
image=$2:${3:-latest}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

options=()
while read -r -a words; do
  case ${words[0]:-#} in
    '#'* | FROM | COPY) continue ;;
    LABEL | ENV | USER | VOLUME | ENTRYPOINT | CMD) field=${words[0],,} ;;
    WORKDIR) field=workingdir ;;
    EXPOSE) field=exposedports ;;
    *)
      echo "${0##*/} doesn't know the Dockerfile's instruction ${words[0]}." >&2
      exit 1
      ;;
  esac
  for word in "${words[@]:1}"; do
    options+=("--config.$field=${word//[][\",]/}")
  done
done < <(sed -n "/^$stage\$/,/^FROM/p" "$here/Dockerfile")

bash "$here/rootfs.sh" "${variant[@]}" "$1" "$work/root"
tar -C "$work/root" --sort=name --owner=0 --group=0 --numeric-owner -cf "$work/layer.tar" .
[ -f "$2/oci-layout" ] || umoci init --layout "$2"
umoci new --image "$image"
umoci raw add-layer --image "$image" "$work/layer.tar"
umoci config --image "$image" "${options[@]}"
umoci gc --layout "$2"
echo "Built oci:$image"
