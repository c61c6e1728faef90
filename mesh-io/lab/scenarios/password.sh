# shellcheck shell=bash
# A mesh with a password: a node that has another one stays out, until it joins anew with the right one.
# topology: line:3
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

make_nodes
hear_topology
echo 'the "same" for all #1' >/run/tmp/right
echo another >/run/tmp/wrong
join() { echo "join --id lab --channel 1 --stagger 0 --password-file /run/tmp/$1"; }
{
  join right
  echo status
} | meshpay 1 shell >/run/tmp/said
expect 'path-life-millis +1000' /run/tmp/said
join right | meshpay 2 shell
join wrong | meshpay 3 shell
await 60 "node 1 reaches node 2" reaches 1 2
on 1 iw dev mesh0 station dump >/run/tmp/said
expect 'MFP:.*yes' /run/tmp/said
if await 6 "node 2 reaches node 3" reaches 2 3 >/dev/null; then
  say "node 3 has another password, and is reached: that must not be"
  exit 1
fi
printf '%s\n' status peers | meshpay 2 shell | tee /run/tmp/said
expect "haven't shown the password: 1" /run/tmp/said
expect "$(mac 3) +unauthenticated" /run/tmp/said
join right | meshpay 3 shell
# Who has failed four times is blocked for five minutes (mesh_auth_timer of wpa_supplicant).
await 420 "node 1 reaches node 3" reaches 1 3
say "with the right password node 3 is reached, two hops away"
