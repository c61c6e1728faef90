# shellcheck shell=bash
# Five authorities, and three payers who walk among them while they pay.
# topology: random:8
# roam: 3
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

form_mesh
start_committee 5 4
payee=$(meshpay 1 wallet address --wallet "$(wallet 4)")
roam
payers=()
for payer in 1 2 3; do
  # The next payment is begun when this one has ended, however long its payer hears nobody.
  {
    for _ in 1 2 3 4 5; do echo "pay --timeout 600 --to $payee --amount 1"; done
    echo "balance --timeout 600"
  } | wallet_shell $((payer + 5)) $payer |
    tee "/run/tmp/said-$payer" | sed -un "s/^Paid \([^ ]* [^ ]*\).*/         payer $payer has paid \1/p" &
  payers+=($!)
done
wait "${payers[@]}"
for payer in 1 2 3; do
  expect "995.00" "/run/tmp/said-$payer"
done
say "each has paid five times, and no payment was lost or made twice"
