#!/usr/bin/env bash
# Builds and caches the lab kernel, and prints its path. It is User-Mode Linux with mac80211's IEEE 802.11s mesh and simulated
# radios. Requires Debian's or Ubuntu's kernel source package. Set MESHPAY_LAB_KERNEL to use your own kernel instead.
# The exit code is 3 if this processor or operating system cannot run the kernel, and 2 if something else is missing.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=${1:?missing cache directory}

fail() {
  echo "meshpay lab: $1" >&2
  exit "${2:-2}"
}

if [ -n "${MESHPAY_LAB_KERNEL:-}" ]; then
  [ -x "$MESHPAY_LAB_KERNEL" ] || fail "MESHPAY_LAB_KERNEL=$MESHPAY_LAB_KERNEL is not executable"
  echo "$MESHPAY_LAB_KERNEL"
  exit
fi

[ "$(uname -s)/$(uname -m)" = Linux/x86_64 ] || fail "the lab kernel requires Linux on x86-64, but this machine is $(uname -sm)" 3
# Debian 12's User-Mode Linux reserves 2,696 bytes for CPU register state (arch/x86/um/user-offsets.c), too little for AMX, and
# the host kernel accepts only the complete state (xstateregs_set in arch/x86/kernel/fpu/regset.c).
! grep -qw amx_tile /proc/cpuinfo || fail "the lab kernel does not run on CPUs with AMX; set MESHPAY_LAB_KERNEL to a kernel that does" 3

# The cache key is the configuration's hash, so changing the configuration triggers a rebuild.
kernel=$cache/linux-$(sha256sum "$here/kernel.config" | cut -c1-12)
if [ -x "$kernel" ]; then
  echo "$kernel"
  exit
fi

missing=()
for tool in gcc make flex bison bc xz apt-get dpkg-deb; do
  command -v "$tool" >/dev/null || missing+=("$tool")
done
[ ${#missing[@]} = 0 ] || fail "building the lab kernel requires ${missing[*]}; run: sudo apt-get install gcc make flex bison bc xz-utils"

mkdir -p "$cache"
work=$(mktemp -d "$cache/build.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
package=$(apt-cache depends linux-source 2>/dev/null | sed -n 's/^ *Depends: \(linux-source-[0-9.]*\)$/\1/p' | head -n 1)
[ -n "$package" ] || package=$(apt-cache pkgnames linux-source- | grep -E '^linux-source-[0-9.]+$' | sort -V | tail -n 1)
[ -n "$package" ] || fail "cannot find the package linux-source; run apt-get update"
echo "meshpay lab: downloading $package, 140 MB" >&2
apt-get download "$package" >/dev/null 2>log || fail "cannot download $package: $(tail -n 1 log)"
echo "meshpay lab: building the lab kernel (first run only); this takes five to ten minutes on one core" >&2
dpkg-deb -x "$package"_*.deb .
tar xf usr/src/"$package".tar.xz --strip-components=1
{
  make ARCH=um KCONFIG_ALLCONFIG="$here/kernel.config" allnoconfig
  make ARCH=um -j"$(nproc)" linux
} >log 2>&1 || {
  cp log "$cache/build.log"
  fail "the kernel build failed; see $cache/build.log"
}
strip -o linux.stripped linux
mv linux.stripped "$kernel"
echo "$kernel"
