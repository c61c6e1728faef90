#!/usr/bin/env bash
# Builds the lab's Linux once: a kernel that runs as a program (User-Mode Linux), with the IEEE 802.11s mesh of mac80211 and its
# simulated radios. Prints where it is. Needs Debian's or Ubuntu's sources; MESHPAY_LAB_KERNEL names a kernel of your own instead.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=${1:?the folder to keep it in}

fail() {
  echo "meshpay lab: $1" >&2
  exit 2
}

if [ -n "${MESHPAY_LAB_KERNEL:-}" ]; then
  [ -x "$MESHPAY_LAB_KERNEL" ] || fail "MESHPAY_LAB_KERNEL=$MESHPAY_LAB_KERNEL can't be run"
  echo "$MESHPAY_LAB_KERNEL"
  exit
fi

# One for each configuration: a change of it builds another.
kernel=$cache/linux-$(sha256sum "$here/kernel.config" | cut -c1-12)
if [ -x "$kernel" ]; then
  echo "$kernel"
  exit
fi

[ "$(uname -s)/$(uname -m)" = Linux/x86_64 ] || fail "the lab's kernel runs on Linux on x86-64 alone; this is $(uname -sm)"
# Debian 12's has room for 2,696 bytes of a processor's registers (arch/x86/um/user-offsets.c), and the machine's own kernel takes
# only all of them (xstateregs_set in arch/x86/kernel/fpu/regset.c).
! grep -qw amx_tile /proc/cpuinfo || fail "the lab's kernel doesn't run on processors with AMX; MESHPAY_LAB_KERNEL names one that does"
missing=()
for tool in gcc make flex bison bc xz apt-get dpkg-deb; do
  command -v "$tool" >/dev/null || missing+=("$tool")
done
[ ${#missing[@]} = 0 ] || fail "to build its kernel the lab needs ${missing[*]}: sudo apt-get install gcc make flex bison bc xz-utils"

mkdir -p "$cache"
work=$(mktemp -d "$cache/build.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
package=$(apt-cache depends linux-source 2>/dev/null | sed -n 's/^ *Depends: \(linux-source-[0-9.]*\)$/\1/p' | head -n 1)
[ -n "$package" ] || package=$(apt-cache pkgnames linux-source- | grep -E '^linux-source-[0-9.]+$' | sort -V | tail -n 1)
[ -n "$package" ] || fail "apt knows no package linux-source; call apt-get update"
echo "meshpay lab: fetching $package, 140 MB" >&2
apt-get download "$package" >/dev/null 2>log || fail "$package can't be fetched: $(tail -n 1 log)"
echo "meshpay lab: building Linux, once; that takes five to ten minutes of one core" >&2
dpkg-deb -x "$package"_*.deb .
tar xf usr/src/"$package".tar.xz --strip-components=1
{
  make ARCH=um KCONFIG_ALLCONFIG="$here/kernel.config" allnoconfig
  make ARCH=um -j"$(nproc)" linux
} >log 2>&1 || {
  cp log "$cache/build.log"
  fail "the kernel can't be built; why is in $cache/build.log"
}
strip -o linux.stripped linux
mv linux.stripped "$kernel"
echo "$kernel"
