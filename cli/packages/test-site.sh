#!/usr/bin/env bash
# Installs the Debian package in cli/target/packages and a site's bundles on machines that real systemd runs.
#   test-site.sh cable    five machines: power cut, repeated and newer installation, wiped machines, a spare desk, undo,
#                         a moved authority, close
#   test-site.sh radios   two machines on the lab's simulated radios; see site-radios.sh
# Requires root, debootstrap, jq and openssl. Everything runs in private namespaces and in one cgroup, and ends with this script.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
packages=$here/../target/packages debian=$here/../target/site-debian

# shellcheck source=cli/packages/machine-host.sh
. "$here/machine-host.sh"
build_debian "$debian" nftables,iw,hostapd,dnsmasq-base,wpasupplicant,busybox

case ${1:-} in
  radios) exec "$here/../../meshpay" lab "$here/site-radios.sh" ;;
  cable) run_isolated ;;
  inside) disks=$2 ;;
  *) echo 'usage: test-site.sh cable|radios' >&2; exit 2 ;;
esac

# shellcheck source=cli/packages/site-machines.sh
. "$here/site-machines.sh"
authorities=(north east south west)
machines=(desk "${authorities[@]}")

# connect MACHINE INTERFACE SWITCH
connect() {
  ip link delete "$1-$2" 2>/dev/null || true
  ip link add "$1-$2" up master "$3" type veth peer name "$2" netns "$1"
}

plug_in() {
  [ -e "/run/netns/$1" ] || ip netns add "$1"
  [ "$1" = phone ] || connect "$1" eth0 machines
  [[ $1 != desk && $1 != old && $1 != phone ]] || connect "$1" eth1 visitors
}

replace_machine() {
  cut_power "$1"
  wipe "$1"
  switch_on "$1"
  install_package "$1"
}

install_bundle() { at "$1" meshpay site install "bundles/$1.zip" "${@:2}"; }

is_ready() {
  local url
  for url in $(at "$1" cat /var/lib/meshpay/machine.json | jq -r '.name as $own | .machines[] | select(.name == $own).services[].statusUrl'); do
    at "$1" curl --silent --fail --max-time 5 "$url/ready" || return
  done
}

has_copies() { at desk curl --silent --fail --max-time 5 http://127.0.0.1:7500/status | jq --exit-status ".ledgerCopies == \"$1\""; }

await_site() {
  for machine in "${machines[@]}"; do
    wait_for "$machine is ready" is_ready "$machine"
  done
  connect_phone eth1
}

# A visitor's wallet, on a machine that can reach the authorities.
wallet_machine=north
wallet() { at $wallet_machine meshpay wallet "$@" --wallet visitor.wallet --committee /var/lib/meshpay/authority-1/committee.json; }

# pay BALANCE: pays 1.00, and checks the balance that a quorum then reports.
pay() {
  prints . wallet pay --to "$payee" --amount 1
  prints "(^| )$1 EUR" wallet balance
}

# sell NUMBER UNITS BALANCE: a card payment at the till, which must leave that balance. The number makes the sale's id.
sell() {
  call till/coffee/1 till/card-pay "$(printf '{"card": "%s", "orderId": "00000000-0000-4000-8000-%012d", "units": "%s"}' "$card" "$1" "$2")" |
    jq --exit-status ".status == \"paid\" and (.balanceUnits | tonumber) == $3"
}

# has_books MACHINE TOTALS: the final report names no problem, and has exactly these totals.
has_books() {
  at "$1" meshpay site report --json | jq --exit-status ".problems == [] and (.sections | map({(.id): (.units | tonumber)}) | add) == $2"
}

# An invocation id changes whenever its unit starts.
invocations() { at "$1" systemctl show --property=Id,InvocationID --value 'meshpay-*' | xargs -n 2 | grep -v backup.service | sort; }
files() { at "$1" sh -c "find $2 -type f -exec sha256sum {} + | sort"; }

mount -t tmpfs tmpfs /run
ip link add machines up type bridge
ip link add visitors up type bridge
prepare_host
step 'booting five machines and a phone, and installing the package'
for machine in phone "${machines[@]}"; do wipe "$machine"; done
switch_on phone "${machines[@]}"
for machine in "${machines[@]}"; do install_package "$machine"; done

step 'building the site and installing its bundles'
write_site_file "[network]
link = \"cable\"
interface = \"eth0\"
[backup]
everyMinutes = 1
place = \"$site/backups\"
[[machine]]
name = \"desk\"
roles = [\"gateway\", \"desk\", \"access-point\"]
visitorCable = \"eth1\"
$(printf '[[machine]]\nname = "%s"\nroles = ["authority"]\n' "${authorities[@]}")"
prints . at desk meshpay site build
cp "$host$site/bundles/west.zip" "$host$site/copy.zip"
pristine=$(files desk '/etc /var/lib/meshpay')
prints 'enable .*meshpay-gateway@gateway-1' install_bundle desk --dry-run
[ "$(files desk '/etc /var/lib/meshpay')" = "$pristine" ] || fail 'the dry run changed files'
for machine in "${machines[@]}"; do prints 'is set up' install_bundle "$machine"; done
refuses 'this machine is north, not east' at north meshpay site install bundles/east.zip
await_site

step 'a top-up and a payment'
visitor=$(at north meshpay wallet create --wallet visitor.wallet --json | jq -r .address)
payee=$(at north meshpay wallet create --wallet payee.wallet --json | jq -r .address)
wait_for 'the top-up has arrived' top_up 1 "$visitor" 2000
pay 19.00
blank=$(at desk meshpay site cards --count 1 --json)
card=$(grep -Eo '[0-9]{44}' <<<"$blank")
wait_for 'the card has money' top_up 10 "$(jq -r '.cards[0].address' <<<"$blank")" 1000
wait_for 'the card has paid' sell 1 100 900

step "a phone reaches only the pages"
status_url=$(at desk cat /var/lib/meshpay/machine.json | jq -r '.machines[0].services[] | select(.directory == "web-1").statusUrl')
prints 'invalid status token' at north curl --silent --max-time 5 "$status_url/status"
at phone ip route replace default via 10.77.0.1
expect_no_connection "$status_url/status"
at phone ip route delete default
expect_only_pages desk

step 'a repeated installation restarts nothing, and a newer bundle only the gateway'
for machine in desk north; do
  before=$(invocations $machine)
  prints '^Nothing needs to change' install_bundle $machine
  [ "$(invocations $machine)" = "$before" ] || fail "a unit of $machine was restarted"
done
sed -i 's/^feePercent = 5/feePercent = 6/' "$host$site/site.toml"
prints . at desk meshpay site build
prints '^  restart meshpay-gateway@gateway-1.service$' install_bundle desk
wait_for 'the timer has taken a backup' has_backup

step 'cutting the power of all machines; the desk returns first'
cut_power ""
switch_on phone desk
wait_for 'the desk runs without authorities' at desk systemctl is-active meshpay-web@web-1
switch_on west south east north
await_site
at desk systemctl is-active meshpay-rollback-check || fail 'the gateway has started without the check for an old disk image'
pay 18.00
wait_for 'the top-up has arrived' top_up 2 "$visitor" 500
prints . at north meshpay site check --roots fullchain.pem

step 'a wiped authority stays off'
replace_machine west
refuses 'was installed on another machine' install_bundle west
prints 'is set up' at west meshpay site install copy.zip
wait_for 'the witnesses have refused it' at west test -e /var/lib/meshpay/authority-4/refused
refuses 'authority-4 stays off' at west meshpay site install copy.zip
at west test ! -e /var/lib/meshpay/authority-4/authority.key.used || fail 'the wiped authority has started'
wait_for 'the wiped machine has a copy of the ledger again' has_copies 4

step 'giving it a new key'
refuses 'has its key on this machine' at north meshpay site replace bundles/north.zip
refuses 'Take the plan to north, east, south' at west meshpay site replace bundles/west.zip
refuses 'Then repeat this command' at west meshpay site replace bundles/west.zip
for machine in north east south; do prints 'has approved' at $machine meshpay site approve bundles/west.plan.json --yes; done
prints 'votes with its new key' at west meshpay site replace bundles/west.zip
await_site
cut_power south
wait_for 'the top-up has arrived with the new vote' top_up 7 "$visitor" 100
pay 23.00
switch_on south
await_site

step 'restoring on the desk machine'
at desk systemctl stop meshpay-backup.timer
number=$(at desk meshpay site backup --json | jq .number)
wait_for 'the top-up has arrived' top_up 3 "$visitor" 300
prints 'has lost nothing' at desk meshpay site restore
await_site

step 'the desk machine is lost during a sale, and a spare takes over with a backup that lacks a top-up and a sale'
wait_for 'the card has paid' sell 2 200 700
sell 3 50 650 >/dev/null 2>&1 &
sleep 0.1
cut_power desk
mv "$disks/desk.disk" "$disks/old.disk"
mkdir "$host/var/lib/machines/old"
mount --bind "$host/var/lib/machines/desk" "$host/var/lib/machines/old"
wipe desk
switch_on desk
install_package desk
refuses 'add --replacement' at desk meshpay site restore backups --key keys/site.secret
started=$SECONDS
prints 'has lost nothing' at desk meshpay site restore backups --number "$number" --key bundles/desk.zip --replacement
connect_phone eth1
wait_for 'the interrupted sale is paid once' sell 3 50 650
wait_for 'the card has paid' sell 4 150 500
step "the spare sells $((SECONDS - started)) s after its command"
wait_for 'the repeated sale is recognized' sell 2 200 500
wait_for 'the top-up has arrived' top_up 4 "$visitor" 100
wait_for 'the repeated top-up is recognized' top_up 3 "$visitor" 300
pay 26.00

step 'the old desk machine is switched on, and leaves the networks'
switch_on old
wait_for 'it has noticed' at old test -e /var/lib/meshpay/gateway-1/gateway.replaced-desk
wait_for 'it has no address' at old sh -c '! ip -4 address show scope global | grep -q inet'
prints 'has replaced this desk machine' at old journalctl --no-pager --unit=meshpay-gateway@gateway-1
wait_for 'the top-up has arrived' top_up 6 "$visitor" 100
pay 26.00
wait_for 'the card has paid' sell 5 100 400

step 'undoing the set-up keeps the data, and installing again resumes'
prints 'is removed' at desk meshpay site install --undo
[ -z "$(at desk systemctl list-units --no-legend 'meshpay-*')" ] || fail 'units are left'
[ -z "$(at desk ip -4 address show scope global)" ] || fail 'addresses are left'
[ -z "$(at desk nft list tables)" ] || fail 'the firewall is left'
at desk sh -c '! grep -rl "site install" /etc' || fail 'settings are left'
prints 'is set up' install_bundle desk
await_site
wait_for 'the top-up has arrived' top_up 5 "$visitor" 100
pay 26.00

step 'site.toml moves an authority to a new machine'
wipe stage
switch_on stage
install_package stage
sed -i 's/^name = "west"/name = "stage"/' "$host$site/site.toml"
prints 'moves from west to stage' at desk meshpay site build
refuses 'Take the plan to north, east, south' at stage meshpay site replace bundles/stage.zip
refuses 'Install the latest bundle here first' at north meshpay site approve bundles/stage.plan.json --yes
for machine in desk north east south; do prints 'is set up' install_bundle $machine; done
for machine in north east south; do prints 'has approved' at $machine meshpay site approve bundles/stage.plan.json --yes; done
prints 'votes with its new key' at stage meshpay site replace bundles/stage.zip
prints 'is removed' at west meshpay site install --undo
machines=(desk north east south stage)
await_site
wait_for 'the new machine has a copy of the ledger' has_copies 4

step 'settling the stall, with the old machine still switched on'
prints '^Coffee +1 +6.00 +0.00 +0.00 +0.36 +5.64 +cash' at desk meshpay site settle
prints . call organiser/organiser-1 console/pay-cash "$(printf '{"key": "%032d", "stall": "coffee", "period": 1}' 20)"
books='{in: 4200, out: 564, fees: 36, unclaimed: 3600}'
prints true has_books desk "$books"
cut_power old

step 'closing the site, and moving it to a refund host'
machines=(desk north east south)
mkdir "$host$site/handover"
for machine in "${machines[@]}"; do prints 'is closed' at "$machine" meshpay site close handover --yes; done
replace_machine west
prints 'with new keys' at west meshpay site close handover --host --key keys/site.secret --without stage --backup "$site/backups"
cut_power ""
switch_on west north
wait_for 'the refund host is ready' is_ready west
wallet_machine=west
pay 25.00
prints true has_books west "$books"
[ -z "$(at north systemctl list-units --no-legend 'meshpay-*')" ] || fail 'a closed machine runs units'
refuses 'has been closed' install_bundle north
step 'all tests passed'
