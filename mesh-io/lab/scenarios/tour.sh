# shellcheck shell=bash
# Payments, carry, walk, healing and impostor, one after the other with one committee.
# topology: 1-2-3-4-5 5-6 6-7 7-8 5-9 9-7
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

form_mesh
start_committee 4 5 1
# Who pays by carriers can't learn what a load has paid with his wallet, and the impostor leaves an authority dead.
for scenario in payments carry walk healing impostor; do
  say "--- $scenario"
  # shellcheck disable=SC2034 # nodes.sh reads it
  lab_topology=$(sed -n 's/^# topology: //p' "$lab/scenarios/$scenario.sh")
  hear_topology
  # shellcheck source=/dev/null
  . "$lab/scenarios/$scenario.sh"
  switch_off 5
done
