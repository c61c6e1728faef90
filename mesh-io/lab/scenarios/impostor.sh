# shellcheck shell=bash
# Somebody who has the mesh's key takes the place of authority 4, and node 5 pays while each of its frames comes twice.
# topology: 1-2-3-4-5
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

# Shows what authority 1 has counted, once that is more than at the beginning.
has_counted() { page 1 /metrics | grep "^meshpay_mesh_$1_total.*\"$2\"" | grep -vxFf /run/tmp/counted || ! sleep 3; }

form_mesh
start_committee 4 5
page 1 /metrics | grep ^meshpay_mesh >/run/tmp/counted
say "authority 4 is replaced by one with the same address, port and mesh key, and a signature of its own"
meshpay 4 committee create --dir /run/impostor --mesh mesh0 --accounts 1 --balance 1 >/dev/null
find /run/impostor -name mesh.key -exec cp /run/committee/mesh.key {} \;
switch_off 4
start_authority 4 /run/impostor
await 300 "its announcement is refused" has_counted announcements forged
await 120 "the key that it offers for sessions is refused" has_counted refused forged

say "all frames of node 5 are played back"
on 5 tc qdisc replace dev mesh0 root netem duplicate 100%
payee=$(meshpay 5 wallet address --wallet "$(wallet 1)")
printf '%s\n' "balance --timeout 120" "pay --timeout 120 --to $payee --amount 100" "balance --timeout 120" "authorities --seconds 12" |
  wallet_shell 5 5 | tee /run/tmp/said
expect "authority-4 +says nothing" /run/tmp/said
expect "\b(89|90)[0-9]\.[0-9]{2} USD" /run/tmp/said
await 30 "the copies are refused" has_counted refused replayed
say "node 5 has paid once, by the three true authorities"
