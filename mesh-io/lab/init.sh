#!/bin/bash
# The first process of the lab's Linux: mounts what programs expect, runs the scenario and switches the machine off.
# shellcheck disable=SC2154 # lab_* come from the kernel's command line, see boot.sh
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/run/home LC_ALL=C.UTF-8
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t debugfs debugfs /sys/kernel/debug
mount -t devtmpfs devtmpfs /dev 2>/dev/null
mkdir -p /dev/pts /dev/shm
mount -t devpts devpts /dev/pts
mount -t tmpfs tmpfs /dev/shm
# All else that is written is here: the rest of the files are this machine's own, and read-only.
mount -t tmpfs tmpfs /run
mkdir -p /run/netns /run/lock /run/tmp /run/home /run/lab
mount -t hostfs -o "$lab_folder" none /run/lab
ln -s /proc/self/fd /dev/fd
set -a
# shellcheck source=/dev/null
. /run/lab/settings
set +a
export TMPDIR=/run/tmp
[ -z "$lab_java" ] || export MESHPAY_JAVA_HOME=$lab_java
# The mesh needs no firewall, and a JVM many threads.
ulimit -n 65536
ip link set lo up

cd /run/tmp || exit
lab=$(dirname "$0")
export lab
# With the console as its terminal, for Ctrl-C and for who edits lines.
setsid --ctty --wait bash -euo pipefail -c ". \"\$lab/nodes.sh\"; . \"$lab_scenario\"" <>/dev/tty0 >&0 2>&0
echo $? >/run/lab/result
echo "the lab's own Linux ends:"
sync
echo o >/proc/sysrq-trigger
sleep 10
