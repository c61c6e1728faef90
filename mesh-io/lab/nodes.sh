# shellcheck shell=bash
# shellcheck disable=SC2154 # lab and lab_* come from init.sh
# What the lab's scenarios are written with. Node i has a network of its own with one radio, mesh0, and hears whom the topology
# says. Nodes count from 1.

# Seconds since the lab's Linux was started.
seconds() { cut -d' ' -f1 /proc/uptime; }

say() { printf '%7s  %s\n' "$(seconds)" "$*"; }

# Runs a command on a node.
on() {
  local node=$1
  shift
  ip netns exec "node$node" "$@"
}

# Ends all that runs on a node.
switch_off() { ip netns pids "node$1" | xargs -r kill -KILL || true; }

# Gives each node its radio. They hear nobody yet.
make_nodes() {
  local i
  for ((i = 1; i <= lab_radios; i++)); do
    ip netns add "node$i"
    ip -n "node$i" link set lo up
    # There is no router, and all nodes share one kernel's timers: they would ask for one in the same moment, however far apart
    # they have joined, and start the storm that docs/mesh.md tells of.
    on "$i" bash -c 'echo 0 >/proc/sys/net/ipv6/conf/default/router_solicitations'
    iw phy "phy$((i - 1))" set netns name "node$i"
    ip -n "node$i" link set "wlan$((i - 1))" name mesh0
    echo 0 >"/sys/kernel/debug/ieee80211/phy$((i - 1))/hwsim/group"
    [ "$lab_loss/$lab_delay" = 0.0/0 ] || on "$i" tc qdisc add dev mesh0 root netem loss "$lab_loss%" delay "${lab_delay}ms"
  done
}

# Says who hears whom from now on: groups such as 1-2 2-3-4. Two radios hear each other if their masks have a bit in common, so
# each group takes one of the 64.
hear() {
  local -A masks=()
  local group node bit=0
  for group in "$@"; do
    for node in ${group//-/ }; do
      masks[$node]=$((${masks[$node]:-0} | 1 << bit))
    done
    bit=$((bit + 1))
  done
  for ((node = 1; node <= lab_radios; node++)); do
    printf '0x%x' "${masks[$node]:-0}" >"/sys/kernel/debug/ieee80211/phy$((node - 1))/hwsim/group"
  done
}

# The radio's address of a node, and the IPv6 address that goes with it.
mac() { on "$1" cat /sys/class/net/mesh0/address; }
ip6() { on "$1" ip -6 -o addr show dev mesh0 scope link | sed -n 's/.*inet6 \([^/]*\).*/\1/p'; }

# Waits for something to hold, at most so many seconds.
await() {
  local until=$((SECONDS + $1)) what=$2
  shift 2
  until "$@"; do
    [ $SECONDS -lt $until ] || {
      say "given up: $what"
      return 1
    }
    sleep 0.1
  done
}

reaches() { on "$1" ping -6 -q -c 1 -W 1 "$(ip6 "$2")%mesh0" >/dev/null 2>&1; }

# For one processor on which each page and each look at the clock is a detour through this machine: a JVM's start takes some
# seconds here, and half as long without counters. Archives of classes make it longer.
export MESHPAY_OPTS="-XX:-UseZGC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmn8m -Xmx256m"

# Calls MeshPay on a node.
meshpay() {
  local node=$1
  shift
  on "$node" "${lab%/mesh-io/lab}/meshpay" "$@"
}

# Asks the kernel what "meshpay mesh join" does, without the seconds that a JVM takes here.
join_by_iw() {
  on "$1" iw dev mesh0 set type mp
  ip -n "node$1" link set mesh0 up
  on "$1" iw dev mesh0 mesh join lab freq 2412 NOHT mesh_hwmp_active_path_timeout=1000 mesh_path_refresh_time=700
}

hear_topology() {
  # shellcheck disable=SC2086 # a list of words
  hear $lab_topology
}

# Makes the nodes, and has them join one mesh one after the other; the first as an operator would.
form_mesh() {
  local node
  [ ! -e /run/netns/node1 ] || return 0 # The tour has one for all.
  make_nodes
  hear_topology
  meshpay 1 mesh join --id lab --channel 1 --stagger 0
  for ((node = 2; node <= lab_radios; node++)); do
    sleep 0.5
    join_by_iw "$node"
  done
  say "all $lab_radios radios have joined"
}

# Lets those of --roam walk from now on: the file has who hears whom, a line for each second.
roam() {
  local groups
  while read -ra groups; do
    hear "${groups[@]}"
    sleep 1
  done </run/lab/walks &
}

# Fails unless a file has a line that matches.
expect() {
  grep -Eq "$1" "$2" || {
    cat "$2"
    say "that lacks: $1"
    return 1
  }
}

# Seconds since what "seconds" said.
since() { awk -v earlier="$1" '{ printf "%.2f", $1 - earlier }' /proc/uptime; }

# Notes a figure for "meshpay bench mesh": what it is, under which condition, and its values.
figure() { echo "$*" >>/run/lab/figures; }

# How many frames all radios have sent, and their bytes: beacons, searches for paths and what was passed on too.
air() {
  local node
  for ((node = 1; node <= lab_radios; node++)); do
    on "$node" ethtool -S mesh0
  done | awk '/tx_pkts_nic/ { frames += $2 } /tx_bytes_nic/ { bytes += $2 } END { print frames, bytes }'
}

# A column of the kernel's path from one node to another: 2 the next hop, 11 the hops.
path() { on "$1" iw dev mesh0 mpath dump | awk -v to="$(mac "$2")" -v column="$3" '$1 == to { print $column }'; }

# shellcheck source=mesh-io/lab/committee.sh
. "$lab/committee.sh"
