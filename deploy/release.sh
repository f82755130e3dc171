#!/usr/bin/env bash
# Makes all files of a release from the commit that is checked out, with their checksums. It publishes nothing.
# With the same JDK, Maven and gzip, two runs for one commit give the same bytes. Needs Git and GNU tar, too.
set -euo pipefail

if [ $# -lt 1 ] || [[ $1 == -* ]]; then
  echo "Usage: ${0##*/} NEW-DIRECTORY [MAVEN-OPTION...]" >&2
  exit 2
fi
if [ -e "$1" ]; then
  echo "$1 already exists. Name a new directory, so that it has only the files of this release." >&2
  exit 2
fi
out=$(realpath -m "$1")
shift
cd "$(dirname "$(realpath "$0")")/.."
commit=$(git rev-parse HEAD)
[ -z "$(git status --porcelain)" ] || echo "The checkout has uncommitted changes, which the release doesn't contain." >&2
.ci/release --status >/dev/null ||
  echo 'Warning: not all slow tests are known to pass. ".ci/release --status" says what is missing.' >&2
.ci/soak --status >/dev/null ||
  echo 'Warning: this code has not passed an hour of simulations. ".ci/soak --status" has the totals.' >&2

# Nothing of this machine or this moment may reach the files.
umask 022
export LC_ALL=C.UTF-8 TZ=UTC
unset GZIP TAR_OPTIONS
seconds=$(git show --no-patch --no-show-signature --format=%ct "$commit")
instant=$(date -d "@$seconds" +%FT%TZ)
digits=$(date -d "@$seconds" +%Y%m%d%H%M%S)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work"/{sources,files,maven}
git -c tar.umask=022 archive "$commit" | tar -x -C "$work/sources"
cd "$work/sources"
version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)
files=$work/files

# Packs the folder $2 of the directory $1 into the file $3.
pack() {
  tar -C "$1" --format=gnu --sort=name --mtime="@$seconds" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX -c "$2" |
    gzip -n >"$3"
}

pack_sources() {
  cp -R "$work/sources" "$work/conclave-$version"
  pack "$work" "conclave-$version" "$files/conclave-$version-sources.tar.gz"
}

# "helm package" would write the current time into the same kind of archive.
pack_chart() {
  cp LICENSE NOTICE deploy/chart/conclave
  pack deploy/chart conclave "$files/conclave-$version.tgz"
}

# The libraries in the layout of a Maven repository.
pack_libraries() {
  local module name folder
  for module in . core/protocol libraries/*; do
    name=conclave-${module##*/}
    name=${name%-.}
    folder=$work/maven/conclave/$name/$version
    install -D -m 644 "$module/pom.xml" "$folder/$name-$version.pom"
    [ ! -d "$module/src/main" ] || cp "$module/target/$name-$version"{,-sources}.jar "$folder"
    [ ! -f "$module/target/$name-$version-javadoc.jar" ] || cp "$module/target/$name-$version-javadoc.jar" "$folder"
  done
  pack "$work/maven" conclave "$files/conclave-$version-maven.tar.gz"
}

pack_sources
# jdeb takes the Debian version of a snapshot from SNAPSHOT.
SNAPSHOT=$digits mvn -B -ntp -Dmaven.test.skip=true -Dspotless.check.skip=true -Dlibraries.javadoc.skip=false \
  "-Dproject.build.outputTimestamp=$instant" "-Dbuilt.on=$instant" "-Dbuild.time=$digits" \
  -pl deploy/packaging,libraries/bom,libraries/testkit -am "$@" verify
cp packaging/target/{"conclave-$version.tar.gz","conclave_${version}_all.deb"} "$files"
cp packaging/target/licenses/sbom.cdx.json "$files/conclave-$version.cdx.json"
pack_chart
pack_libraries

cd "$files"
sha256sum -- * >"$work/SHA256SUMS"
mkdir -p "$out"
cp -- * "$work/SHA256SUMS" "$out"
echo "The files of Conclave $version, from commit $commit, are in $out:"
cat "$out/SHA256SUMS"
