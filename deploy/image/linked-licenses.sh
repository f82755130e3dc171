#!/usr/bin/env bash
# Downloads the licences of Debian's source packages that are linked statically into a program, such as the Go
# libraries of etcdctl: the program's own package doesn't have them. Writes DIRECTORY/SOURCE/copyright for each.
# Usage: linked-licenses.sh DIRECTORY SOURCE... It is a step of describe.sh.
set -euo pipefail
directory=$1
sources=("${@:2}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Each line has a source package, and the size and the name of a binary package that is built from it.
apt-cache dumpavail | awk '
  $1 == "Package:" { name = $2; source = $2 }
  $1 == "Source:" { source = $2 }
  $1 == "Size:" { size = $2 }
  NF == 0 { print source, size, name }' | sort -k2,2n >"$work/packages"

# Prints the $1-th smallest package of each source that has no licence yet, as "SOURCE PACKAGE".
candidates() {
  local source
  for source in "${sources[@]}"; do
    [ ! -s "$directory/$source/copyright" ] || continue
    awk -v source="$source" -v rank="$1" '
      $1 == source && !seen[$3]++ && ++count == rank { print source, $3 }
      END { exit count < rank }' "$work/packages" && continue
    echo "The image needs the licence of $source, but apt knows no package with it. Try: apt-get update" >&2
    return 1
  done
}

# A package has no copyright file if its folder is a link to that of another package. Then the next larger one is tried.
for ((rank = 1; ; rank++)); do
  wanted=$(candidates "$rank")
  [ -n "$wanted" ] || break
  cut -d' ' -f2 <<<"$wanted" | (cd "$work" && xargs apt-get -qq -o APT::Sandbox::User=root download)
  while read -r source package; do
    mkdir -p "$directory/$source"
    dpkg-deb --fsys-tarfile "$work/$package"_*.deb |
      tar -xO "./usr/share/doc/$package/copyright" >"$directory/$source/copyright" 2>/dev/null || true
  done <<<"$wanted"
done
