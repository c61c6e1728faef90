# shellcheck shell=bash
# A committee on the lab's nodes, and who pays there; nodes.sh includes it.

committee=/run/committee/committee.json

# Founds one of so many authorities and wallets, and perhaps gateways, and starts the authorities on the first nodes.
start_committee() {
  local authorities=$1 accounts=$2 node
  [ ! -e "$committee" ] || return 0 # The tour has one for all.
  say "starting $authorities authorities, which takes some minutes here"
  meshpay 1 committee create --dir /run/committee --mesh mesh0 --authorities "$authorities" --accounts "$accounts" --balance 1000 \
    --gateways "${3:-0}" >/run/lab/committee.log
  for ((node = 1; node <= authorities; node++)); do
    start_authority "$node" /run/committee
  done
  for ((node = 1; node <= authorities; node++)); do
    await 900 "authority $node is ready" is_ready "$node"
  done
  say "the committee is ready"
}

# Starts the authority of a committee's folder that has a node's number.
start_authority() {
  local config=$2/authority-$1/authority.toml
  # A map for a million accounts takes more memory than four such machines have here, and the lanes aren't worth a trial
  # without the optimising compiler.
  sed -i -e 's/^accountsMax = [0-9]*/accountsMax = 10000/' -e 's/^name = "fastest"/name = "accp"/' "$config"
  meshpay "$1" authority run --config "$config" >>"/run/lab/authority-$1.log" 2>&1 &
}

# Starts the committee's first gateway on a node. Whoever withdraws waits for it.
start_gateway() { meshpay "$1" gateway run --config /run/committee/gateway-1/gateway.toml >/run/lab/gateway.log 2>&1 & }

# Asks an authority by HTTP, without needing curl.
page() {
  # shellcheck disable=SC2016 # the other shell's
  on "$1" bash -c 'exec 3<>/dev/tcp/127.0.0.1/7401 && printf "GET %s HTTP/1.0\r\n\r\n" "$0" >&3 && cat <&3' "$2" 2>/dev/null
}

# Seldom: each look takes its time from those who are starting.
is_ready() { [[ $(page "$1" /ready) == HTTP/1.?\ 200* ]] || ! sleep 3; }

wallet() { printf '/run/committee/wallets/%04d.wallet' "$1"; }

# The shell of a node with one of the wallets: one JVM for many commands.
wallet_shell() { meshpay "$1" shell --wallet "$(wallet "$2")" --committee "$committee" --interface mesh0; }

# Has a node pay by a folder of wallets; more options of "meshpay bench" may follow.
load() {
  local node=$1 wallets=$2
  shift 2
  meshpay "$node" bench --committee "$committee" --wallets "$wallets" --interface mesh0 "$@"
}

# What matters here of the output of a load.
summary() { grep -E 'payments in|failed|^latency|^payment|^check' "$1" || tail -n 20 "$1"; }

# Silences the relay that node 7 uses, 6 or 9, without a word, every five seconds, while it pays at this rate.
heal() {
  local rate=$1 deaths=${lab_deaths:-20} death relay paying duration
  rm -f /run/tmp/paid
  duration=$((5 * deaths + 2))
  load 7 /run/committee/wallets --rate "$rate" --warmup 5 --duration $duration --json "/run/lab/healing-$rate.json" >/run/tmp/paid 2>&1 &
  paying=$!
  say "measuring $deaths deaths of a relay at $rate payments a second"
  until grep -qs '^paying' /run/tmp/paid || ! kill -0 $paying; do sleep 0.5; done
  for ((death = 0; death < deaths; death++)); do
    sleep 5 &
    relay=6
    [[ $(on 7 iw dev mesh0 mpath dump | sort -k 7nr | awk '$11 == 3 { print $2 }') == "$(mac 6)"* ]] || relay=9
    say "relay $relay dies, with $(on 7 iw dev mesh0 mpath dump | grep -c " $(mac $relay) ") ways by it"
    echo 0 >"/sys/kernel/debug/ieee80211/phy$((relay - 1))/hwsim/group" || return
    sleep 3.5
    hear_topology
    wait $!
  done
  figure healing "$rate" "$deaths"
  wait $paying
}
