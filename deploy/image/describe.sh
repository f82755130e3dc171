#!/usr/bin/env bash
# Adds the Java runtime and Debian's packages to the archive's CycloneDX list and THIRD-PARTY.txt in an image's files.
# Usage: describe.sh ROOT. It is a step of rootfs.sh.
set -euo pipefail
root=$1
home=$root/opt/conclave
java=$(sed -n 's/^JAVA_VERSION="\(.*\)"$/\1/p' "$root/opt/java/release")
# shellcheck disable=SC1091
read -r system release < <(. "$root/etc/os-release" && echo "$ID ${VERSION_ID:-unstable}")

# Prints the field $2 of the package record $1.
field() {
  sed -n "s/^$2: //p" "$1"
}

# Prints the source packages that the package record $1 names as linked statically, each as "NAME VERSION".
linked_sources() {
  field "$1" '\(Static-\)\?Built-Using' | tr , '\n' | tr -d '()=' | awk 'NF { print $1, $2 }' | LC_ALL=C sort -u
}

# Prints the fields of the package $1 with the version $2 and the architecture $3.
identity() {
  local version=${2//+/%2B}
  printf '"type": "library", "name": "%s", "version": "%s", "purl": "pkg:deb/%s/%s@%s?arch=%s&distro=%s-%s"' \
    "$1" "$2" "$system" "${1//+/%2B}" "$version" "$3" "$system" "$release"
}

components() {
  local record name version separator
  printf '    {"type": "operating-system", "name": "%s", "version": "%s"},\n' "$system" "$release"
  printf '    {"type": "platform", "name": "openjdk", "version": "%s", "licenses": [{"expression": "%s"}]},\n' \
    "$java" 'GPL-2.0-only WITH Classpath-exception-2.0'
  for record in "$root"/var/lib/dpkg/status.d/*; do
    printf '    {%s, "licenses": [{"license": {"name": "See /usr/share/doc/%s/copyright"}}], "components": [' \
      "$(identity "${record##*/}" "$(field "$record" Version)" "$(field "$record" Architecture)")" "${record##*/}"
    separator=
    while read -r name version; do
      printf '%s{%s}' "$separator" "$(identity "$name" "$version" source)"
      separator=', '
    done < <(linked_sources "$record")
    echo ']},'
  done
}

mapfile -t linked < <(for record in "$root"/var/lib/dpkg/status.d/*; do linked_sources "$record"; done | cut -d' ' -f1)
[ ${#linked[@]} -eq 0 ] || bash "$(dirname "$0")/linked-licenses.sh" "$root/usr/share/doc/linked" "${linked[@]}"

components | sed -i '/^  "components" : \[$/r /dev/stdin' "$home/sbom.cdx.json"
if ! grep -q '"name": "openjdk"' "$home/sbom.cdx.json"; then
  echo "$home/sbom.cdx.json has no list of components to add to." >&2
  exit 1
fi

{
  printf '\n%0100d\nThe rest of this image\n%0100d\n\n' 0 0 | tr 0 =
  echo "The Java runtime is OpenJDK $java, under GPL-2.0-only WITH Classpath-exception-2.0. Its licences"
  echo "and notices are in /opt/java/legal, and the text of the GPL is in /usr/share/common-licenses."
  echo
  echo "The image has files of these packages of $system $release. Their licences are in"
  echo "/usr/share/doc/PACKAGE/copyright. \"apt-get source PACKAGE=VERSION\" downloads their sources."
  [ ${#linked[@]} -eq 0 ] || echo "What they are built with has its licence in /usr/share/doc/linked/NAME/copyright."
  echo
  for record in "$root"/var/lib/dpkg/status.d/*; do
    echo "  ${record##*/} $(field "$record" Version)"
    linked_sources "$record" | sed 's/^/    built with /'
  done
} >>"$home/THIRD-PARTY.txt"
