#!/usr/bin/env bash
# Installs each file that release.sh wrote to target/release outside the checkout, and makes a payment with it.
# Requires what test.sh does, Chromium, and access to Maven's and npm's registries, from which the clients get their dependencies.
set -euo pipefail
cd "$(dirname "$0")/../.."
release=$PWD/target/release
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "release: $1" >&2
  exit 1
}

(cd "$release" && sha256sum --check SHA256SUMS)
version=$(jq -r .metadata.component.version "$release"/*.cdx.json)
tar --extract --gzip --file "$release"/*-linux-*.tar.gz --directory "$work"
[[ $("$work/meshpay/meshpay" --version) == "MeshPay $version"$'\n'* ]] || fail "meshpay --version does not print $version"

listed=$(jq -r '.metadata.component, .components[] | select(.group)
  | [.name, .version, (.purl | capture("classifier=(?<name>[^&]*)").name)] | join("-") + ".jar"' "$release"/*.cdx.json | sort)
diff <(echo "$listed") <(cd "$work/meshpay/lib" && printf '%s\n' *.jar | sort) || fail 'the SBOM and the package have different jars'

# An application's pom. With an empty local repository, MeshPay's modules can come only from the release.
unzip -q "$release"/*-maven.zip -d "$work"
cat >"$work/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>shop</artifactId><version>1</version>
  <repositories><repository><id>meshpay</id><url>file://$work/meshpay-$version-maven</url></repository></repositories>
  <dependencies>
    <dependency><groupId>io.meshpay</groupId><artifactId>client</artifactId><version>$version</version></dependency>
  </dependencies>
</project>
END
mvn -B -q --strict-checksums -f "$work/pom.xml" -Dmaven.repo.local="$work/repository" \
  org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath -Dmdep.outputFile="$work/class-path"

# The examples of both clients pay on a site that runs from the archive.
(cd browser && npm ci --loglevel error && cd ../system-tests &&
  MESHPAY_RELEASE=$release MESHPAY_LAUNCHER=$work/meshpay/meshpay MESHPAY_CLIENT_CLASS_PATH=$(<"$work/class-path") \
    MESHPAY_JAVA=$work/meshpay/runtime/bin/java npx playwright test --project=all --workers 1 client.spec --grep 'with the packed')

cli/packages/test.sh "$release"
