#!/usr/bin/env bash
# Boots the lab kernel with a read-only view of the host's files and simulated radios, runs a scenario, and exits.
#   boot.sh KERNEL DIR RADIOS SCENARIO
# DIR is writable by the guest. Its file "settings" holds the scenario's variables, and "result" receives the exit code.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
kernel=$1 dir=$2 radios=$3 scenario=$4
# Debian installs administration tools outside a normal user's PATH.
export PATH=$PATH:/usr/sbin:/sbin

for tool in iw ip ping ethtool; do
  command -v "$tool" >/dev/null || {
    echo "meshpay lab: $tool is not installed; run: sudo apt-get install iw iproute2 iputils-ping ethtool" >&2
    exit 2
  }
done

rm -f "$dir/result" "$dir/booted"
# Each guest system call switches between two host processes, which is a quarter faster on one core. Pin both to the current core.
core=$(awk '{ print $39 }' /proc/self/stat)
# Unknown kernel parameters become init's environment. Guest memory is a file that the kernel creates in TMPDIR and unlinks.
taskset -c "$core" "$kernel" mem="${MESHPAY_LAB_MEMORY:-4G}" root=/dev/root rootfstype=hostfs rootflags=/ ro init="$here/init.sh" \
  mac80211_hwsim.radios="$radios" quiet loglevel=2 con=null con0=fd:0,fd:1 ssl=null \
  lab_folder="$dir" lab_scenario="$scenario" lab_radios="$radios" lab_java="${MESHPAY_JAVA_HOME:-}" || true
[ -e "$dir/booted" ] || {
  echo "meshpay lab: the lab kernel $kernel did not boot; unset MESHPAY_LAB_KERNEL if it names that file, or delete the file to have it built again" >&2
  exit 2
}
[ -r "$dir/result" ] || {
  echo "meshpay lab: the lab kernel exited before the scenario finished" >&2
  exit 1
}
exit "$(<"$dir/result")"
