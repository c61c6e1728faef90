#!/usr/bin/env bash
# Starts the lab's Linux with this machine's files, read-only, and some radios. It runs a scenario and ends.
#   boot.sh KERNEL FOLDER RADIOS SCENARIO
# FOLDER is the one that the guest can write into; its file "settings" has the scenario's variables, "result" how it ended.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
kernel=$1 folder=$2 radios=$3 scenario=$4
# Where Debian has what is for administrators.
export PATH=$PATH:/usr/sbin:/sbin

for tool in iw ip ping ethtool; do
  command -v "$tool" >/dev/null || {
    echo "meshpay lab: its nodes need $tool: sudo apt-get install iw iproute2 iputils-ping ethtool" >&2
    exit 2
  }
done

rm -f "$folder/result"
# Each system call in there goes to and fro between two processes here, which is a quarter quicker on one core: this one's.
core=$(awk '{ print $39 }' /proc/self/stat)
# What the kernel doesn't know becomes init's environment. The memory is a file that the kernel makes in TMPDIR and unlinks.
taskset -c "$core" "$kernel" mem="${MESHPAY_LAB_MEMORY:-4G}" root=/dev/root rootfstype=hostfs rootflags=/ ro init="$here/init.sh" \
  mac80211_hwsim.radios="$radios" quiet loglevel=2 con=null con0=fd:0,fd:1 ssl=null \
  lab_folder="$folder" lab_scenario="$scenario" lab_radios="$radios" lab_java="${MESHPAY_JAVA_HOME:-}" || true
[ -r "$folder/result" ] || {
  echo "meshpay lab: its Linux has ended before the scenario did" >&2
  exit 2
}
exit "$(<"$folder/result")"
