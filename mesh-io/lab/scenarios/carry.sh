# shellcheck shell=bash
# A buyer and a seller, nodes 6 and 7, who never have a path to an authority. Node 5 goes to and fro, and carries their payment.
# topology: 1-2-3-4 5-6-7
# shellcheck disable=SC2154 # committee comes from nodes.sh

carry() { meshpay "$1" carry --committee "$committee" --interface mesh0 "${@:2}"; }

form_mesh
start_committee 4 2
seller=$(meshpay 7 wallet address --wallet "$(wallet 2)")
carry 5 2>/dev/null &
carry 7 --wallet "$(wallet 2)" --until-paid --for 300 >/run/tmp/sold 2>&1 &
selling=$!
while sleep 20; do
  hear 1-2-3-4-5 6-7
  say "the helper is with the authorities"
  sleep 20
  hear_topology
  say "the helper is with buyer and seller"
done &
walking=$!
carry 6 --wallet "$(wallet 1)" --to "$seller" --amount 3.50 --for 300
wait $selling
kill $walking
expect "Received 3.50" /run/tmp/sold
say "the seller has his money"
