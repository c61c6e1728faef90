#!/usr/bin/env bash
# Converts the amd64 Debian package into an arm64 package and tarball, on an amd64 machine. Only the Java runtime and Corretto's
# crypto provider (ACCP) differ: every other library contains native code for both architectures.
# Arguments: the amd64 package, the root of an arm64 Debian system with OpenJDK 25, ACCP's jar for aarch64, and the output directory.
# Requires jlink 25, readelf and qemu-aarch64. ".ci/long arm64" downloads the inputs and runs this script.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
amd64_deb=$1 system=$(realpath "$2") accp=$3
mkdir -p "$4"
packages=$(realpath "$4")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
home=$root/opt/meshpay

replace_runtime() {
  rm -r "$home/runtime"
  # jlink cannot create CDS archives for another architecture, and Debian's modules contain 600 MB of debug symbols.
  grep -v -e --generate-cds-archive "$here/runtime.jlink" >"$work/runtime.jlink"
  jlink "@$work/runtime.jlink" --module-path "$system/usr/lib/jvm/java-25-openjdk-arm64/jmods" --exclude-files '**.debuginfo' \
    --output "$home/runtime"
  # "meshpay prepare" builds on these two archives. Authorities run without compressed pointers.
  for pointers in + -; do
    qemu-aarch64 -cpu cortex-a53 -L "$system" "$home/runtime/bin/java" -Xshare:dump -Xmx128m "-XX:${pointers}UseCompressedOops" >"$work/log" ||
      { cat "$work/log"; exit 1; }
  done
}

# Training takes too long under emulation, so "meshpay prepare" creates the caches on the target machine. The launcher ignores the
# empty files. They stay in the package so that dpkg resets the caches on upgrade and deletes them on removal.
clear_class_caches() {
  truncate --size 0 "$home"/lib/{authority.jsa,authority.jsa.release,commands.aot}
}

# Unlike Temurin, Debian's runtime links zlib and the C++ library dynamically, and needs a recent glibc.
edit_control() {
  local glibc
  glibc=$(find "$home/runtime" -name '*.so' -exec readelf --version-info {} + | grep -o 'GLIBC_2[0-9.]*' | sort --version-sort | tail -n 1)
  sed -i -e 's/^Architecture: .*/Architecture: arm64/' \
    -e "/^Depends:/s/libc6 ([^)]*)/libc6 (>= ${glibc#GLIBC_}), libgcc-s1, libstdc++6, zlib1g/" \
    -e "s/^Installed-Size: .*/Installed-Size: $(du --summarize --apparent-size --block-size=1K "$home" | cut -f 1)/" "$root/DEBIAN/control"
}

dpkg-deb --raw-extract "$amd64_deb" "$root"
debian_version=$(dpkg-deb --field "$amd64_deb" Version)
SOURCE_DATE_EPOCH=$(stat --format %Y "$home/meshpay") # also used by dpkg-deb
export SOURCE_DATE_EPOCH

replace_runtime
rm "$home"/lib/AmazonCorrettoCryptoProvider-*.jar
cp "$accp" "$home/lib"
clear_class_caches
edit_control

# The same metadata and formats as in build.sh.
chmod -R u=rwX,go=rX "$root"
find "$root" -exec touch --no-dereference --date "@$SOURCE_DATE_EPOCH" {} +
tar --create --directory "$root/opt" --sort=name --format=gnu --owner=0 --group=0 --numeric-owner meshpay |
  gzip --no-name >"$packages/meshpay-${debian_version/\~/-}-linux-aarch64.tar.gz"
dpkg-deb --root-owner-group -Zxz -z1 --build "$root" "$packages/meshpay_${debian_version}_arm64.deb"
