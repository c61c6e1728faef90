# shellcheck shell=bash
# shellcheck disable=SC2154 # lab and lab_* come from init.sh
# Helper functions for lab scenarios. Each node has its own network namespace with one radio, mesh0, and the topology determines
# which radios are in range. Nodes are numbered from 1.

# Prints the seconds since the lab kernel booted.
seconds() { cut -d' ' -f1 /proc/uptime; }

log() { printf '%7s  %s\n' "$(seconds)" "$*"; }

# Runs a command on a node.
on() {
  local node=$1
  shift
  ip netns exec "node$node" "$@"
}

# Kills all processes on a node.
switch_off() { ip netns pids "node$1" | xargs -r kill -KILL || true; }

# Creates the nodes and assigns each a radio. No radios are in range of each other yet.
make_nodes() {
  local i
  for ((i = 1; i <= lab_radios; i++)); do
    ip netns add "node$i"
    ip -n "node$i" link set lo up
    # Disable router solicitations. There is no router, and because all nodes share one kernel's timers, they would solicit at the
    # same moment whenever they joined, causing the broadcast storm described in docs/operate/mesh.md.
    on "$i" bash -c 'echo 0 >/proc/sys/net/ipv6/conf/default/router_solicitations'
    iw phy "phy$((i - 1))" set netns name "node$i"
    ip -n "node$i" link set "wlan$((i - 1))" name mesh0
    echo 0 >"/sys/kernel/debug/ieee80211/phy$((i - 1))/hwsim/group"
    [ "$lab_loss/$lab_delay" = 0.0/0 ] || on "$i" tc qdisc add dev mesh0 root netem loss "$lab_loss%" delay "${lab_delay}ms"
  done
}

# Sets the topology from groups of radios that are in range of each other, such as 1-2 2-3-4. Two radios are in range if their
# masks share a bit, so each group uses one of the 64 bits.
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

# Print a node's MAC address and its link-local IPv6 address.
mac() { on "$1" cat /sys/class/net/mesh0/address; }
ip6() { on "$1" ip -6 -o addr show dev mesh0 scope link | sed -n 's/.*inet6 \([^/]*\).*/\1/p'; }

# await SECONDS DESCRIPTION COMMAND...: retries the command until it succeeds or the timeout expires.
await() {
  local until=$((SECONDS + $1)) what=$2
  shift 2
  until "$@"; do
    [ $SECONDS -lt $until ] || {
      log "timed out waiting until $what"
      return 1
    }
    sleep 0.1
  done
}

reaches() { on "$1" ping -6 -q -c 1 -W 1 "$(ip6 "$2")%mesh0" >/dev/null 2>&1; }

# JVM options for a single CPU on which every page fault and clock read goes through the host. A JVM takes seconds to start in the
# lab; disabling performance counters halves that, and class caches increase it.
export MESHPAY_OPTS="-XX:-UseZGC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmn8m -Xmx256m"

# Runs a MeshPay command on a node.
meshpay() {
  local node=$1
  shift
  on "$node" "${lab%/mesh-io/lab}/meshpay" "$@"
}

# Does the same as "meshpay mesh join", without the seconds of JVM startup.
join_by_iw() {
  on "$1" iw dev mesh0 set type mp
  ip -n "node$1" link set mesh0 up
  on "$1" iw dev mesh0 mesh join lab freq 2412 NOHT mesh_hwmp_active_path_timeout=1000 mesh_path_refresh_time=700
}

apply_topology() {
  # shellcheck disable=SC2086 # a list of words
  hear $lab_topology
}

# Creates the nodes and joins them to one mesh in turn. The first uses "meshpay mesh join", as an operator would.
form_mesh() {
  local node
  [ ! -e /run/netns/node1 ] || return 0 # The tour's scenarios share one mesh.
  make_nodes
  apply_topology
  meshpay 1 mesh join --id lab --channel 1 --stagger 0
  for ((node = 2; node <= lab_radios; node++)); do
    sleep 0.5
    join_by_iw "$node"
  done
  log "all $lab_radios radios have joined"
}

# Starts moving the --roam nodes. The file holds one topology per line, for each second.
roam() {
  local groups
  while read -ra groups; do
    hear "${groups[@]}"
    sleep 1
  done </run/lab/walks &
}

# expect PATTERN FILE: fails unless a line of the file matches.
expect() {
  grep -Eq "$1" "$2" || {
    cat "$2"
    log "the output above does not match: $1"
    return 1
  }
}

# Prints the time elapsed since an earlier result of "seconds".
since() { awk -v earlier="$1" '{ printf "%.2f", $1 - earlier }' /proc/uptime; }

# Records a measurement for "meshpay bench mesh": its name, its condition, and its values.
record_metric() { echo "$*" >>/run/lab/figures; }

# Prints the total frames and bytes sent by all radios, including beacons, path discovery and forwarded frames.
radio_traffic() {
  local node
  for ((node = 1; node <= lab_radios; node++)); do
    on "$node" ethtool -S mesh0
  done | awk '/tx_pkts_nic/ { frames += $2 } /tx_bytes_nic/ { bytes += $2 } END { print frames, bytes }'
}

# path FROM TO COLUMN: prints a column of the kernel's mesh path table (2: next hop, 11: hop count).
path() { on "$1" iw dev mesh0 mpath dump | awk -v to="$(mac "$2")" -v column="$3" '$1 == to { print $column }'; }

# Former names, which scenarios written for released versions may call.
say() { log "$@"; }
page() { http_get "$@"; }
figure() { record_metric "$@"; }
air() { radio_traffic "$@"; }
hear_topology() { apply_topology "$@"; }

# shellcheck source=mesh-io/lab/committee.sh
. "$lab/committee.sh"
