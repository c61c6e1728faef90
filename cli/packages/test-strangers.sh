#!/usr/bin/env bash
# Follows docs/operate/committee-create.md, and the pages to which it leads, in the reader's order. Four operators run the pages' own
# blocks on five machines with systemd, sudo, Prometheus and the Debian package in cli/target/packages. Chromium is the phone.
# Requires root, debootstrap, jq, openssl and the tools of the browser tests.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
root=$here/../.. packages=$here/../target/packages debian=$here/../target/strangers-debian

# shellcheck source=cli/packages/machine-host.sh
. "$here/machine-host.sh"
build_debian "$debian" sudo,openssl,prometheus
[ "${1:-}" = inside ] || run_isolated
disks=$2
# shellcheck source=cli/packages/site-machines.sh
. "$here/site-machines.sh"

nspawn_options=(--bind-ro=/etc/hosts)
operators=(alice bob carol dave)
declare -A ip=([alice]=10.71.0.1 [bob]=10.71.0.2 [carol]=10.71.0.3 [dave]=10.71.0.4 [web]=10.71.0.5)
declare -A dns=([alice]=alice.example [bob]=bob.example [carol]=carol.example [dave]=dave.example [web]=$domain)
fingerprint='' address=''

plug_in() {
  local name
  [ -e "/run/netns/$1" ] || ip netns add "$1"
  ip link add "to-$1" up master switch type veth peer name eth0 netns "$1"
  ip -n "$1" address add "${ip[$1]}/24" dev eth0
  ip -n "$1" link set eth0 up
  {
    echo "127.0.0.1 localhost $(<"$debian/etc/hostname")"
    for name in "${!ip[@]}"; do echo "${ip[$name]} ${dns[$name]}"; done
  } >"$host/etc/hosts"
}

# The machine vanishes: no FIN and no RST reaches its peers.
unplug() {
  ip link delete "to-$1"
  cut_power "$1"
}

new_machine() {
  wipe "$1"
  # The machines run below a chroot, where Debian's unit cannot create its user namespace (EPERM in unshare(2)).
  printf '[Service]\nPrivateUsers=no\n' | install -D -m 644 /dev/stdin "$(disk_of "$1")/etc/systemd/system/prometheus.service.d/test.conf"
  switch_on "$1"
  install_package "$1"
  at "$1" sh -ec "useradd --create-home --shell /bin/bash reader; echo 'reader ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/reader"
  as "$1" "ln -s $site public"
}

disk_of() { echo "$host/var/lib/machines/$1"; }

# as MACHINE COMMANDS: runs shell commands as the machine's operator, with the variables that the pages ask for.
as() {
  at "$1" setpriv --reuid reader --regid reader --init-groups env --chdir=/home/reader HOME=/home/reader SHELL=/bin/bash \
    NAME="$1" HOST="${dns[$1]}" FINGERPRINT="$fingerprint" DOMAIN=$domain WEB_IP="${ip[web]}" ADDRESS="$address" bash -euc "$2"
}

# send FROM TO FILE...: stands for scp.
send() {
  local file
  for file in "${@:3}"; do cp -p "$(disk_of "$1")/home/reader/$file" "$(disk_of "$2")/home/reader/"; done
}

# Writes each fenced block of the operator's pages to a file PAGE.NUMBER.
extract_blocks() {
  local page
  mkdir -p "$disks/blocks"
  for page in "$root"/docs/operate/*.md; do
    awk -v to="$disks/blocks/$(basename "$page" .md)" '
      /^ *```/ { file = file ? "" : sprintf("%s.%02d", to, ++count); margin = index($0, "`"); next }
      file { print substr($0, margin) >file }' "$page"
  done
}

# block PAGE PATTERN: prints the first block that matches, and notes that it has run.
block() {
  local file
  for file in "$disks/blocks/$1".*; do
    if [[ $(<"$file") =~ $2 ]]; then
      echo "$file" >>"$disks/ran"
      cat "$file"
      return 0
    fi
  done
  fail "$1.md has no block that matches \"$2\""
}

# follow PAGE PATTERN MACHINE...: runs a block on these machines at once.
follow() {
  local commands name status=0
  local -A jobs
  commands=$(block "$1" "$2") || return 1
  # These commands ask for confirmation on a terminal.
  [[ $commands != *'change app'@(rove|ly)* ]] || commands="echo y | script --quiet --return --command $(printf %q "set -e; $commands") /dev/null"
  for name in "${@:3}"; do
    as "$name" "$commands" >"$disks/$name.output" 2>&1 &
    jobs[$name]=$!
  done
  for name in "${@:3}"; do
    wait "${jobs[$name]}" || status=$?
    step "$name, $1.md: ${2//$'\n'/ }"
    cat "$disks/$name.output"
  done
  return $status
}

# run WHO PATTERN [MACHINE]: runs a block of committee-create.md where its first line says, or only on that machine.
run() {
  local names=${1,,} targets
  [ "$1" != Everyone ] || names=${operators[*]}
  [[ $1 != *'web machine' ]] || names=web
  read -ra targets <<<"${3:-${names//,/}}"
  follow committee-create "^# $1"$'\n'".*$2" "${targets[@]}"
}

# in_gateway_shell PAGE PATTERN: Bob types a block into the root shell that gateway.md opens.
in_gateway_shell() {
  local shell commands
  shell=$(block gateway 'sudo -s')
  commands=$(block "$1" "$2")
  step "bob, $1.md: $2"
  as bob "printf '%s\n' $(printf '%q ' "$shell" 'set -e' "${commands//ADDRESS/$address}") | bash"
}

# configure MACHINE FILE PATTERN: adds the settings in a block of web-node.md to the file's sections.
configure() {
  local settings line section
  settings=$(block web-node "$3")
  while read -r line; do
    case $line in
      '['*) section=$line ;;
      ?*) at "$1" sed -i "/^\\$section/a $line" "/var/lib/meshpay/$2" ;;
    esac
  done <<<"$settings"
}

# Runs a block that prints fingerprints, which must all be equal.
compare_fingerprints() {
  run "$@" | tee "$disks/output"
  fingerprint=$(sed -n 's/^Fingerprint: //p' "$disks/output" | sort -u)
  [[ $fingerprint =~ ^[0-9a-f]{64}$ ]] || fail "the operators see different fingerprints: $fingerprint"
}

status_of() { at "$1" curl --silent --max-time 2 http://127.0.0.1:7401/status | jq --raw-output --exit-status "$2"; }

# Tests that an authority votes, hears the others, and has the same state as Alice's.
is_in_sync() {
  local digest
  digest=$(status_of alice '.. | .stateDigest? | strings') &&
    [ "$(status_of "$1" 'select(.state == "VOTING" and .contact == "CONNECTED") | .. | .stateDigest? | strings')" = "$digest" ]
}

await_healthy() {
  local name
  for name in "${operators[@]}"; do wait_for "$name is in sync" is_in_sync "$name"; done
  wait_for 'the committee is healthy' run Alice 'committee status'
  wait_for 'the gateway serves' run Bob 7500/ready
}

expect_balance() { prints "\"amount\":\"$2\"" as "$1" 'meshpay wallet balance --wallet my.wallet --committee committee.json --json'; }

# Stands for Certbot, with the directories that its user guide describes ("Where are my certificates?", "Renewing certificates").
issue_certificate() {
  local live=/etc/letsencrypt/live/$domain
  at web mkdir -p $live /etc/letsencrypt/renewal-hooks/deploy
  at web openssl req -quiet -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$domain \
    -addext subjectAltName=DNS:$domain -keyout $live/privkey.pem -out $live/fullchain.pem
  at web /opt/meshpay/runtime/bin/keytool -importcert -cacerts -storepass changeit -noprompt -alias "test-$SECONDS" -file $live/fullchain.pem
  at web cp $live/fullchain.pem $site
  at web run-parts /etc/letsencrypt/renewal-hooks/deploy
}

# ask_web_node PATH [OPTION...]: accepts only the latest certificate.
ask_web_node() { at alice curl --silent --fail-with-body --max-time 60 --cacert fullchain.pem "https://$domain$1" "${@:2}"; }

pay_by_phone() {
  local phone payee
  : >"$disks/request"
  (cd "$root/system-tests" && PHONE_URL=https://$domain PHONE_FILES=$disks node_modules/.bin/playwright test -c browser/scripts.config.ts strangers.ts) &
  phone=$!
  wait_for 'the phone has a wallet' test -s "$disks/address"
  address=$(<"$disks/address")
  run Bob slip-2
  run Carol 'wallet request' &
  payee=$!
  wait_for 'Carol shows a request' grep -q meshpay:mp1 "$disks/carol.output"
  grep -om 1 'meshpay:mp1[^ ]*' "$disks/carol.output" >"$disks/request"
  wait $phone
  wait $payee
}

sees_payments() { [[ $(run Everyone promtool "$1") == *'action="pay"'* ]]; }

# Tests that a panel of the home dashboard shows Yes with Bob's Prometheus.
says_yes() {
  local panel
  panel=$(jq --arg title "$1" '.panels[] | select(.title == $title)' "$(disk_of bob)/opt/meshpay/grafana/dashboards/committee.json")
  at bob curl --silent http://127.0.0.1:9090/api/v1/query \
    --data-urlencode "query=$(jq -r '.targets[0].expr | gsub("[$]committee"; "main")' <<<"$panel")" |
    jq --exit-status --argjson panel "$panel" '(.data.result[0].value[1] | tonumber) as $code
      | any($panel.fieldConfig.defaults.mappings[].options; .from <= $code and $code <= .to and .result.text == "Yes")'
}

has_all_targets() { [[ $(at bob promtool query instant http://127.0.0.1:9090 'sum(up{committee="main"})') == *'=> 3 '* ]]; }

await_dashboard() {
  local action
  wait_for 'Bob scrapes three servers' has_all_targets
  for action in pay 'top up' withdraw; do wait_for "people can $action" says_yes "Can people $action?"; done
}

umask 022
mount -t tmpfs tmpfs /run
ip link set lo up
ip link add switch up type bridge
ip address add 10.71.0.100/24 dev switch
prepare_host
chmod 1777 "$host$site"
touch "$host/etc/hosts"
mount --bind "$host/etc/hosts" /etc/hosts
extract_blocks
for name in "${operators[@]}" web; do new_machine "$name"; done

run Everyone 'committee init'
run Bob 'committee init'
run Carol 'committee assemble'
compare_fingerprints Everyone --dry-run
[ "$fingerprint  -" = "$(sha256sum <"$host$site/committee/committee.json")" ] || fail 'the fingerprint is not the SHA-256 of committee.json'
run Everyone --fingerprint
run Bob --fingerprint
run Alice 'authority/mesh.key'
for name in bob carol dave; do send alice "$name" mesh.key; done
run Everyone 'install -m 600 mesh.key'
run Bob 'install -m 600 mesh.key'
run Everyone 'systemctl enable'
run Bob 'systemctl enable'
await_healthy
run Alice 'wallet pay'
run Bob slip-1

step 'a phone pays through a web node'
send bob web committee.json mesh.key
issue_certificate
run 'Bob, on the web machine' 'web init'
run 'Bob, on the web machine' renewal-hooks
wait_for 'the web node serves' ask_web_node /
pay_by_phone
issue_certificate
wait_for 'the web node has the renewed certificate' ask_web_node /

step 'monitoring'
run Everyone 'restart prometheus'
run Bob gateway-targets
for name in "${operators[@]}"; do wait_for "$name sees that people can pay" sees_payments "$name"; done
await_dashboard

step 'the pages that step 8 names'
follow recovery 'authority backup' bob dave
follow audit 'audit verify' dave
in_gateway_shell gateway 'gateway status'
prints '"id":"transfer 4711"' in_gateway_shell gateway /credits
in_gateway_shell gateway-recovery 'gateway backup'
follow web-node 'openssl rand' bob
configure bob gateway-1/gateway.toml scopes
at bob systemctl restart meshpay-gateway@gateway-1
wait_for 'the gateway serves' run Bob 7500/ready
send bob web desk.token gateway.pem
configure web web-1/web.toml tokenFile
follow web-node 'cashier add' web
login=$(sed -n 's/.*#login=//p' "$disks/web.output")
wait_for 'the web node is ready' at bob curl --fail "http://${ip[web]}:7601/ready"
top_up=$(printf '{"key": "%032d", "address": "%s", "units": "100"}' 1 "$(<"$host$site/carol.address")")
ask_web_node /api/desk/top-up --oauth2-bearer "$login" --json "$top_up"

step 'Carol moves to a new address, and misses a payment'
unplug carol
run Alice 'wallet pay'
ip[carol]=10.71.0.33
switch_on carol
await_healthy

step 'Dave restores a backup, and then loses the machine'
follow recovery lost-data dave
wait_for 'Dave serves the backup' status_of dave '.state == "RECOVERING"'
unplug dave
ip[dave]=10.71.0.44 dns[dave]=dave-2.example
new_machine dave
send alice dave mesh.key
run Dave 'committee init'
run Alice 'change plan'
compare_fingerprints Dave --dry-run
run Dave --fingerprint
run Everyone 'systemctl enable' dave
wait_for 'Dave stands by' status_of dave '.state == "STANDBY"'
run 'Alice, Bob, Carol' 'change approve' | tee "$disks/output"
[ "$(grep -c "Plan $fingerprint " "$disks/output")" = 3 ] || fail 'the approvers see another digest than Dave'
run Alice 'change apply'
await_healthy

step 'Carol changes a passphrase, after the change has rotated the key'
run Carol 'authority passphrase'
await_healthy

# A new installation is finalized already, so this tests only the commands' paths and users.
run Everyone finalize
run Bob finalize

step 'Bob plans the next change, with the committee file from step 5'
follow committee-change 'change plan --committee committee.json --dir change$' bob
for name in "${operators[@]}"; do send bob "$name" change/plan.json; done
follow committee-change 'change approve' "${operators[@]}"
follow committee-change 'change apply' bob
await_healthy
await_dashboard

# The next payment needs the votes of both Carol and the new Dave.
at bob systemctl stop meshpay-authority@authority-1
run Alice 'wallet pay'
expect_balance bob 37.50
expect_balance carol 25.00

diff <(ls "$disks"/blocks/{committee-create,web-node}.*) <(grep -E 'committee-create|web-node' "$disks/ran" | sort -u) ||
  fail 'the pages have blocks that this test does not run'
for name in "${operators[@]}" web; do
  ! as "$name" 'find . -name authority.key -o -name gateway.wallet -o -name web.toml' | grep . || fail "$name has kept a copy of a service"
  ! at "$name" find /var/lib/meshpay ! -user meshpay | grep . || fail "the services of $name do not own all their files"
done
if grep -rlE 'keyset|Keyset|keyData' "$host$site" || grep -rlFf <(cat "$host"/var/lib/machines/*/home/reader/passphrase) "$host$site"; then
  fail 'a secret was published'
fi
step passed
