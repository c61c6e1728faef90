# shellcheck shell=bash
# A phone pays through a web node that is two mesh hops from the committee, with the configuration files in web/site. Nodes 1 to 4
# are authorities and node 5 only forwards. Node 6 runs the web node and, on radio 7, the access point. Node 8 is the phone.
# topology: 1-2-3-4-5 5-6 7-8
# shellcheck disable=SC2154 # lab_* and committee come from init.sh and nodes.sh

web=${lab%/mesh-io/lab}/web browser=${lab%/mesh-io/lab}/browser
name=pay.example.org
for tool in hostapd dnsmasq busybox openssl node; do
  command -v "$tool" >/dev/null || {
    log "$tool is not installed; run: sudo apt-get install hostapd dnsmasq-base busybox openssl npm"
    exit 2
  }
done
[ -d "$browser/node_modules/ws" ] || {
  log "the client's libraries are not installed; run: npm ci --prefix $browser"
  exit 2
}

start_access_point() {
  ip -n node7 link set mesh0 name wlan1
  on 7 iw phy phy6 set netns name node6
  ip -n node6 address add 10.77.0.1/20 dev wlan1
  ip -n node6 link set wlan1 up
  on 6 hostapd "$web/site/hostapd.conf" >/run/lab/hostapd.log 2>&1 &
  await 60 "the access point is up" grep -qs AP-ENABLED /run/lab/hostapd.log
  on 6 dnsmasq --conf-file="$web/site/dnsmasq.conf" --dhcp-leasefile=/run/tmp/leases --log-facility=/run/lab/dnsmasq.log --log-queries \
    --user=root
}

# The phone is told only the network's name. It gets its address and its DNS server by DHCP.
join_access_point() {
  ip -n node8 link set mesh0 name wlan0
  ip -n node8 link set wlan0 up
  on 8 iw dev wlan0 connect MeshPay
  await 60 "the phone has joined" grep -qs AP-STA-CONNECTED /run/lab/hostapd.log
  cat >/run/phone/lease.sh <<'END'
#!/bin/sh
[ "$1" = bound ] || exit 0
ip address add "$ip/$mask" dev "$interface"
echo "nameserver $dns" >/run/phone/resolv.conf
END
  chmod +x /run/phone/lease.sh
  on 8 busybox udhcpc -i wlan0 -f -q -n -t 10 -s /run/phone/lease.sh
}

# Runs a command on the phone. "ip netns exec" creates a mount namespace, so only that command sees the phone's DNS server.
on_phone() {
  # shellcheck disable=SC2016 # expanded by the inner shell
  on 8 bash -c 'mount --bind /run/phone/resolv.conf /etc/resolv.conf && exec "$@"' bash "$@"
}

# Installs the npm package's files for phone.mjs. Type checking would take minutes in the lab.
install_client() {
  local modules=/run/phone/node_modules
  mkdir -p $modules/@meshpay/client
  ln -s "$browser"/node_modules/{@noble,@scure,ws} $modules
  cp "$browser/client/package.json" $modules/@meshpay/client
  cp "$lab/phone.mjs" /run/phone
  "$browser/node_modules/.bin/tsc" -p "$browser/client/tsconfig.build.json" --noCheck --declaration false \
    --outDir $modules/@meshpay/client/dist
}

# A self-signed certificate, which the phone is told to trust, stands in for a public one.
start_web_node() {
  mkdir /run/web
  cp "$web/site/web.toml" "$committee" /run/committee/mesh.key /run/web
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$name -addext subjectAltName=DNS:$name \
    -keyout /run/web/privkey.pem -out /run/web/fullchain.pem 2>/dev/null
  meshpay 6 web run --config /run/web/web.toml >/run/lab/web.log 2>&1 &
}

is_web_node_ready() { [[ $(http_get 6 /ready 7601) == HTTP/1.?\ 200* ]] || ! sleep 3; }

phone() { on_phone env NODE_EXTRA_CA_CERTS=/run/web/fullchain.pem node /run/phone/phone.mjs "$@"; }

make_nodes
apply_topology
for node in 1 2 3 4 5 6; do
  join_by_iw $node
  sleep 0.5
done
mkdir /run/phone
start_access_point
join_access_point
on_phone getent ahosts $name >/run/tmp/output
expect '^10\.77\.0\.1 ' /run/tmp/output
on_phone busybox nslookup mask.icloud.com >/run/tmp/output 2>&1 || true
expect NXDOMAIN /run/tmp/output
log "the phone has joined the access point and resolves $name"

install_client
start_committee 4 2
start_web_node
await 600 "the web node is ready" is_web_node_ready
payee=$(meshpay 5 wallet address --wallet "$(wallet 2)")
echo "pay --timeout 120 --to $(phone address) --amount 10" | wallet_shell 5 1
phone pay https://$name "$payee" 2.50 | tee /run/tmp/output
expect '^paid; the balance is 7\.50$' /run/tmp/output

on 6 iw dev mesh0 mpath dump >/run/tmp/output
for node in 1 2 3 4; do
  expect "^$(mac $node) +$(mac 5) " /run/tmp/output
done
echo "balance --timeout 120" | wallet_shell 5 2 | tee /run/tmp/output
expect "1,?002\.50" /run/tmp/output
log "the phone's payment has arrived, over HTTPS and two mesh hops"
