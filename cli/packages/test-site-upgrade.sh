#!/usr/bin/env bash
# Installs a site of four machines from the previous release's package. The desk machine, which has every kind of service, goes to the new
# package and back twice. Then all go forward and finalize. A card is topped up and pays throughout.
# Usage: test-site-upgrade.sh OLD.deb NEW.deb. It has the requirements of test-site.sh.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
debian=$here/../target/upgrade-debian
[ $# = 2 ] || { echo 'usage: test-site-upgrade.sh OLD.deb NEW.deb' >&2; exit 2; }

if [ "$1" != inside ]; then
  OLD_PACKAGE=$(realpath -e "$1")
  NEW_PACKAGE=$(realpath -e "$2")
  export OLD_PACKAGE NEW_PACKAGE
  # shellcheck source=cli/packages/machine-host.sh
  . "$here/machine-host.sh"
  build_debian "$debian" nftables,dnsmasq-base,busybox
  run_isolated
fi
disks=$2 packages=$2/packages
install -D "$OLD_PACKAGE" "$packages/old.deb"
install -D "$NEW_PACKAGE" "$packages/new.deb"

# shellcheck source=cli/packages/site-machines.sh
. "$here/site-machines.sh"
others=(north east south)
machines=(desk "${others[@]}")

plug_in() {
  ip netns add "$1"
  [ "$1" = phone ] || ip link add "$1-eth0" up master machines type veth peer name eth0 netns "$1"
  [[ $1 != desk && $1 != phone ]] || ip link add "$1-eth1" up master visitors type veth peer name eth1 netns "$1"
}

# status KIND: prints the /status of each authority, or of the gateway.
status() {
  local token
  token=$(at desk meshpay mesh key token /var/lib/meshpay/gateway-1/mesh.key 2>/dev/null) || token=none # Release 1.3.0 needs none.
  at desk cat /var/lib/meshpay/machine.json |
    jq -r --arg kind "$1" '.machines[].services[] | select(.directory | startswith($kind)).statusUrl' |
    while read -r url; do at desk curl --silent --fail --max-time 10 --oauth2-bearer "$token" "$url/status" || exit; done
}

# holds KIND CONDITION: a jq condition on the list of those pages.
holds() { status "$1" | jq --slurp --exit-status "$2"; }

# Each round tops up 0.02 and sells for 0.01. Like a desk and a till, it repeats a request under its key while the desk machine restarts.
shop() {
  local round=0
  until [ -e "$disks/stop" ]; do
    round=$((round + 1))
    wait_for "top-up $round has arrived" top_up $round "$address" 2
    wait_for "sale $round is paid once" sell $round
    echo $round >>"$disks/rounds"
    sleep 2
  done
}

sell() {
  call till/coffee/1 till/card-pay "$(printf '{"card": "%s", "orderId": "00000000-0000-4000-8000-%012d", "units": "1"}' "$card" "$1")" |
    jq --exit-status ".status == \"paid\" and (.balanceUnits | tonumber) == $1"
}

rounds() { wc -l <"$disks/rounds"; }

await_health() {
  wait_for 'all authorities are in sync' holds authority 'all(.state == "VOTING" and .contact == "CONNECTED")'
  wait_for 'all witnesses have the ledger' holds gateway 'all(.state == "SERVING" and .ledgerCopies == "4")'
}

await_sales() {
  await_health
  wait_for 'a whole round is paid' grep -qx $(($(rounds) + 2)) "$disks/rounds"
}

install_release() { prints . at "$1" dpkg --force-unsafe-io --install "/srv/packages/$2.deb"; }

switch_release() {
  step "$1 goes to the $2 release"
  install_release "$@"
  await_sales
}

mount -t tmpfs tmpfs /run
ip link add machines up type bridge
ip link add visitors up type bridge
prepare_host
step 'installing the site with the old release'
for machine in phone "${machines[@]}"; do wipe "$machine"; done
switch_on phone "${machines[@]}"
for machine in "${machines[@]}"; do install_release "$machine" old; done
write_site_file "[network]
link = \"cable\"
interface = \"eth0\"
[backup]
place = \"$site/backups\"
[[machine]]
name = \"desk\"
roles = [\"authority\", \"gateway\", \"desk\", \"access-point\"]
visitorCable = \"eth1\"
$(printf '[[machine]]\nname = "%s"\nroles = ["authority"]\n' "${others[@]}")"
prints . at desk meshpay site build
for machine in "${machines[@]}"; do prints 'is set up' at "$machine" meshpay site install "bundles/$machine.zip"; done
await_health
connect_phone eth1
blank=$(at desk meshpay site cards --count 1 --json)
card=$(grep -Eo '[0-9]{44}' <<<"$blank")
address=$(jq -r '.cards[0].address' <<<"$blank")
touch "$disks/rounds"
shop &
shopping=$!
await_sales

for _ in 1 2; do
  switch_release desk new
  refuses 'east, north, south run an earlier release' at desk meshpay site finalize
  prints true holds gateway 'all(.finalized == false)'
  switch_release desk old
  prints true holds gateway 'all(.finalized)'
done
for machine in "${machines[@]}"; do switch_release "$machine" new; done

step 'finalizing'
prints true holds authority 'all(.finalized == false)'
for machine in "${machines[@]}"; do prints 'is finalized' at "$machine" meshpay site finalize; done
await_sales
for kind in authority gateway; do prints true holds $kind 'all(.finalized)'; done

touch "$disks/stop"
wait $shopping
wait_for 'the digests agree' holds authority 'map(.stateDigest) | length == 4 and (unique | length) == 1'
prints true holds authority 'all(.equivocations == "0" and .equivocators == "0" and .rolledBack == null)'
prints 'ledger and the mesh agree' at desk meshpay gateway status --config /var/lib/meshpay/gateway-1/gateway.toml
for machine in "${machines[@]}"; do
  at "$machine" test ! -e "/var/lib/meshpay/ledger-log/$machine.discarded" || fail "the witness on $machine could not read its copy"
done
step "all tests passed, with $(rounds) top-ups and sales"
