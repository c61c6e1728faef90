#!/usr/bin/env bash
# Builds every file of a release in target/release, from a clean copy of the last commit. It runs no tests.
# With --twice, it builds again in another directory, fails unless the jars are identical, and reports which other files are.
# Requires what "mvn -Ppackages package" does, and git, jq and zip.
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$PWD
export LC_ALL=C.UTF-8 TZ=UTC

fail() {
  echo "release: $1" >&2
  exit 1
}

[[ $* = '' || $* = --twice ]] || fail 'invalid arguments: expected none, or --twice'
for tool in git jq mvn npm zip; do
  command -v $tool >/dev/null || fail "$tool is not on the PATH; install it"
done
commit=$(git rev-parse HEAD)
git diff --quiet HEAD || echo "release: building commit $commit, without your uncommitted changes" >&2
pom_value() { git show "$commit:pom.xml" | sed -n "s#^ *<$1>\(.*\)</$1>#\1#p" | sed -n 1p; }
version=$(pom_value version)
timestamp=$(pom_value project.build.outputTimestamp)
if tag=$(git describe --tags --exact-match --match 'v*' 2>/dev/null) && [ "$tag" != "v$version" ]; then
  fail "the commit has the tag $tag, but the version $version; correct one of them"
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Writes the Java client, the modules that it needs and their parent in Maven's repository layout. "mvn deploy" would add
# metadata with the time of the build, which a dependency on a fixed version does not need.
make_maven_repository() {
  local name=meshpay-$version-maven module file
  local group=target/$name/io/meshpay
  mvn -B -Pdocumented -Dmaven.test.skip=true -pl client -am package
  install -D pom.xml "$group/meshpay/$version/meshpay-$version.pom"
  for module in protocol mesh-io client; do
    install -D $module/pom.xml "$group/$module/$version/$module-$version.pom"
    cp $module/target/$module-"$version"{,-sources,-javadoc}.jar "$group/$module/$version"
  done
  for file in "$group"/*/*/*; do
    sha1sum <"$file" | cut -d ' ' -f 1 >"$file.sha1"
  done
  cp LICENSE "target/$name"
  find "target/$name" -type f -exec chmod 644 {} + -exec touch --date "$timestamp" {} +
  (cd target && find "$name" -type f | sort | zip -q -X -@ "release/$name.zip")
}

# Builds the release in $1/target/release.
build() (
  mkdir -p "$1/target/release"
  git archive "$commit" | tar --extract --directory "$1"
  cd "$1"
  mvn -B -Ppackages,sbom -Dmaven.test.skip=true -DskipTests package
  mv cli/target/packages/meshpay[-_]* target/release
  make_maven_repository
  # browser/.npmrc turns off scripts, but the package's own script compiles it.
  (cd browser/client && npm pack --silent --ignore-scripts=false --pack-destination ../../target/release)
  jq --from-file cli/packages/sbom.jq --rawfile runtime cli/target/packages/meshpay/runtime/release \
    --slurpfile pages browser/package-lock.json --rawfile manual target/manual/THIRD-PARTY.txt \
    cli/target/bom.json >"target/release/meshpay-$version.cdx.json"
  cd target/release
  sha256sum meshpay* >SHA256SUMS
)

# Compares the builds in $1 and $2.
compare() {
  local home=cli/target/packages/meshpay file
  jar_checksums() (cd "$1" && find $home/lib target/*-maven -name '*.jar' -exec sha256sum {} + | sort)
  diff <(jar_checksums "$1") <(jar_checksums "$2") || fail 'the jars above differ between two builds of one commit'
  echo "identical: all $(jar_checksums "$1" | wc -l) jars"
  for file in "$1"/target/release/meshpay*; do
    if cmp --silent "$file" "$2/target/release/${file##*/}"; then
      echo "identical: ${file##*/}"
    else
      echo "different: ${file##*/}"
    fi
  done
  { diff --recursive --brief --no-dereference "$1/$home" "$2/$home" || true; } |
    sed -e "s#^Files $1/$home/\(.*\) and .*#different in the packages: \1#" -e "s#$work/##"
}

rm -rf target/release
build "$work/first"
if [ $# != 0 ]; then
  build "$work/second/build"
  compare "$work/first" "$work/second/build"
fi
mkdir -p target
mv "$work/first/target/release" target
echo "release: MeshPay $version is in $root/target/release"
