# shellcheck shell=bash
# Helpers that run a committee and payers on the lab's nodes. Sourced by nodes.sh.

committee=/run/committee/committee.json

# start_committee AUTHORITIES WALLETS [GATEWAYS]: creates a committee and starts its authorities on the first nodes.
start_committee() {
  local authorities=$1 accounts=$2 node pids=()
  [ ! -e "$committee" ] || return 0 # The tour's scenarios share one committee.
  log "starting $authorities authorities, which takes a few minutes in the lab"
  meshpay 1 committee create --dir /run/committee --mesh mesh0 --authorities "$authorities" --accounts "$accounts" --balance 1000 \
    --gateways "${3:-0}" >/run/lab/committee.log
  for ((node = 1; node <= authorities; node++)); do
    start_authority "$node" /run/committee
    pids[node]=$!
  done
  for ((node = 1; node <= authorities; node++)); do
    if ! await 900 "authority $node is ready" is_ready_or_gone "$node" "${pids[node]}" || [ ! -e "/proc/${pids[node]}" ]; then
      log "authority $node has not started. Its log ends with:"
      tail -n 12 "/run/lab/authority-$node.log"
      return 1
    fi
  done
  log "the committee is ready"
}

# start_authority N DIR [NODE]: starts authority N of the committee in DIR, by default on node N.
start_authority() {
  local config=$2/authority-$1/authority.toml
  # The lab has too little memory for four maps of a million accounts, and benchmarking the SIMD verifier is pointless without the
  # optimising compiler. Account quotas would throttle the load tests, which pay from few wallets.
  sed -i -e 's/^accountsMax = [0-9]*/accountsMax = 10000/' -e 's/^name = "fastest"/name = "accp"/' \
    -e 's/^accountQuotas = true/accountQuotas = false/' "$config"
  meshpay "${3:-$1}" authority run --config "$config" >>"/run/lab/authority-$1.log" 2>&1 &
}

# Starts the committee's first gateway on a node. Does not wait for it, because a withdrawal does.
start_gateway() { meshpay "$1" gateway run --config /run/committee/gateway-1/gateway.toml >/run/lab/gateway.log 2>&1 & }

# http_get NODE PATH [PORT]: sends an HTTP request to a status port on the node, by default its authority's, without curl.
http_get() {
  # shellcheck disable=SC2016 # expanded by the inner shell
  on "$1" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1" && printf "GET %s HTTP/1.0\r\n\r\n" "$0" >&3 && cat <&3' "$2" "${3:-7401}" 2>/dev/null
}

# Polls slowly, because each request takes CPU time from the starting authorities.
is_ready() { [[ $(http_get "$1" /ready) == HTTP/1.?\ 200* ]] || ! sleep 3; }

# is_ready_or_gone NODE PID
is_ready_or_gone() { [ ! -e "/proc/$2" ] || is_ready "$1"; }

wallet() { printf '/run/committee/wallets/%04d.wallet' "$1"; }

# wallet_shell NODE WALLET: opens a MeshPay shell, so that many commands share one JVM.
wallet_shell() { meshpay "$1" shell --wallet "$(wallet "$2")" --committee "$committee" --interface mesh0; }

# load NODE WALLETS [OPTION...]: runs "meshpay bench" on a node with a directory of wallets.
load() {
  local node=$1 wallets=$2
  shift 2
  meshpay "$node" bench --committee "$committee" --wallets "$wallets" --interface mesh0 "$@"
}

# Prints the key lines of the output of "meshpay bench".
summary() { grep -E 'payments in|failed|^latency|^payment|^check' "$1" || tail -n 20 "$1"; }

# Generates load from node 7 at rate $1, and every five seconds silently disconnects the relay that it uses (node 6 or 9).
heal() {
  local rate=$1 deaths=${lab_deaths:-20} death relay load_pid duration
  rm -f /run/tmp/paid
  duration=$((5 * deaths + 2))
  # Payments wait for each route repair, so they may fall behind the rate. A failed payment still fails the run.
  load 7 /run/committee/wallets --rate "$rate" --no-thresholds --warmup 5 --duration $duration --json "/run/lab/healing-$rate.json" >/run/tmp/paid 2>&1 &
  load_pid=$!
  log "measuring $deaths relay failures at $rate payments/s"
  until grep -qs '^paying' /run/tmp/paid || ! kill -0 $load_pid; do sleep 0.5; done
  for ((death = 0; death < deaths; death++)); do
    sleep 5 &
    relay=6
    [[ $(on 7 iw dev mesh0 mpath dump | sort -k 7nr | awk '$11 == 3 { print $2 }') == "$(mac 6)"* ]] || relay=9
    log "relay $relay fails, with $(on 7 iw dev mesh0 mpath dump | grep -c " $(mac $relay) ") routes through it"
    echo 0 >"/sys/kernel/debug/ieee80211/phy$((relay - 1))/hwsim/group" || return
    sleep 3.5
    apply_topology
    wait $!
  done
  record_metric healing "$rate" "$deaths"
  wait $load_pid
}
