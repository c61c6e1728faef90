#!/usr/bin/env bash
# Usage: confine.sh DIRECTORY COMMAND...
# Runs a command as process 1 of private namespaces, in children of the caller's cgroups (v1). Only the directory is writable, the
# network has no route out, and the machine's kernel settings are read-only. DIRECTORY/pid names the process; its end stops everything.
set -euo pipefail
CONTROLLERS=(cpu cpuacct cpuset memory devices freezer blkio pids)

isolate() {
  local controller setting
  mkdir -p var/{lib,log,tmp} sysctl home
  mount --bind "$PWD" "$PWD"
  cd "$PWD"
  mount -o remount,bind,ro /
  umount --recursive --lazy /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
  for controller in "${CONTROLLERS[@]}"; do
    mkdir "/sys/fs/cgroup/$controller"
    mount -t cgroup -o "$controller" cgroup "/sys/fs/cgroup/$controller"
  done
  ! mountpoint -q /run/netns || umount --recursive --lazy /run/netns # Our copies would keep those networks alive.
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /dev/shm
  for setting in lib log tmp; do mount --bind "var/$setting" "/var/$setting"; done
  mount --bind /dev/null /dev/kmsg
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  # A kubelet sets these for the whole machine (setupKernelTunables in container_manager_linux.go), so it gets private copies.
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    cat "/proc/sys/$setting" >"sysctl/${setting//\//.}"
    mount --bind "sysctl/${setting//\//.}" "/proc/sys/$setting"
  done
  mount --make-rshared /
  ip link set lo up
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  export HOME=$PWD/home TMPDIR=/var/tmp
}

# A cgroup is busy until its killed processes have exited.
clean_up() {
  local group
  [ -z "${child:-}" ] || kill -KILL "$child" 2>/dev/null || true
  for group in "${groups[@]}"; do
    for _ in {1..60}; do
      ! find "$group" -depth -type d -delete 2>/dev/null || break
      sleep 1
    done
  done
}

if [ "$1" = --inside ]; then
  isolate
  exec "${@:2}"
fi

self=$(realpath "$0")
mkdir -p "$1"
cd "$1"
groups=()
trap clean_up EXIT
trap 'exit 143' TERM INT
for controller in "${CONTROLLERS[@]}"; do
  parent=$(awk -F: -v name="$controller" '$2 == name { print "/sys/fs/cgroup/" name $3 }' /proc/self/cgroup)
  [ -d "$parent" ] || { echo "this test needs cgroup v1, with a hierarchy for $controller alone" >&2; exit 2; }
  mkdir "$parent/meshpay.$$"
  groups+=("$parent/meshpay.$$")
  [ "$controller" != cpuset ] || cp "$parent"/cpuset.{cpus,mems} "$parent/meshpay.$$"
done
(
  for group in "${groups[@]}"; do echo $BASHPID >"$group/cgroup.procs"; done
  exec unshare --mount --net --pid --ipc --uts --cgroup --mount-proc --fork --kill-child "$self" --inside "${@:2}"
) &
child=$!
for _ in {1..100}; do
  ! pgrep --parent $child >pid || break
  sleep 0.1
done
wait $child
