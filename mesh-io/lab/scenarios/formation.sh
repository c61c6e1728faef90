# shellcheck shell=bash
# How long a mesh takes to form, with a join every half second: for "meshpay bench mesh".
# topology: grid:5x4
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

make_nodes
hear_topology
started=$(seconds)
for ((node = 1; node <= lab_radios; node++)); do
  sleep 0.5 &
  join_by_iw "$node"
  wait
done
await 120 "the first node reaches the last" reaches 1 "$lab_radios"
figure formation "$lab_radios" "$(since "$started")" "$(path 1 "$lab_radios" 11)"
say "$lab_radios nodes have formed a mesh"
