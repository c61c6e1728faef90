#!/bin/bash
# The lab's init process: mounts the standard file systems, runs the scenario, and powers off.
# shellcheck disable=SC2154 # lab_* come from the kernel's command line, see boot.sh
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/run/home LC_ALL=C.UTF-8
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t debugfs debugfs /sys/kernel/debug
mount -t devtmpfs devtmpfs /dev 2>/dev/null
mkdir -p /dev/pts /dev/shm
mount -t devpts devpts /dev/pts
mount -t tmpfs tmpfs /dev/shm
# Everything else is written under /run, because the host's files are mounted read-only.
mount -t tmpfs tmpfs /run
mkdir -p /run/netns /run/lock /run/tmp /run/home /run/lab
mount -t hostfs -o "$lab_folder" none /run/lab
: >/run/lab/booted
ln -s /proc/self/fd /dev/fd
set -a
# shellcheck source=/dev/null
. /run/lab/settings
set +a
export TMPDIR=/run/tmp
[ -z "$lab_java" ] || export MESHPAY_JAVA_HOME=$lab_java
# Raise the limit on open files for the JVMs.
ulimit -n 65536
ip link set lo up

cd /run/tmp || exit
lab=$(dirname "$0")
export lab
# Make the console the controlling terminal, for Ctrl-C and line editing.
setsid --ctty --wait bash -euo pipefail -c ". \"\$lab/nodes.sh\"; . \"$lab_scenario\"" <>/dev/tty0 >&0 2>&0
echo $? >/run/lab/result
echo "shutting down the lab kernel:"
sync
echo o >/proc/sysrq-trigger
sleep 10
