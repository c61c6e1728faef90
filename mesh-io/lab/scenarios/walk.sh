# shellcheck shell=bash
# Somebody who pays while he walks from one authority to the next, and for a while hears nobody. Nodes 1 to 4 are authorities.
# topology: 1-2-3-4 1-5
# shellcheck disable=SC2154 # lab_topology comes from init.sh

form_mesh
start_committee 4 2

# Round and round, for as long as the payer pays.
(
  while sleep 8; do
    for place in 2-5 3-5 "" 4-5 1-5; do
      # shellcheck disable=SC2086 # none or one
      hear 1-2-3-4 $place
      say "the payer hears ${place:-nobody}"
      if [ -n "$place" ]; then sleep 8; else sleep 4; fi
    done
  done
) &
walking=$!
status=0
load 5 /run/committee/wallets --in-flight 1 --warmup 5 --duration 60 >/run/tmp/paid 2>&1 || status=$?
kill $walking
summary /run/tmp/paid
[ $status = 0 ] || exit $status
say "no payment was lost"
