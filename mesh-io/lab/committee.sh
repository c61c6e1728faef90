# shellcheck shell=bash
# A committee on the lab's nodes, and who pays there; nodes.sh includes it.

committee=/run/committee/committee.json

# Founds one of so many authorities and wallets, and perhaps gateways, and starts the authorities on the first nodes.
start_committee() {
  local authorities=$1 accounts=$2 node
  say "starting $authorities authorities, which takes some minutes here"
  meshpay 1 committee create --dir /run/committee --mesh mesh0 --authorities "$authorities" --accounts "$accounts" --balance 1000 \
    --gateways "${3:-0}" >/run/lab/committee.log
  for ((node = 1; node <= authorities; node++)); do
    # A map for a million accounts takes more memory than four such machines have here, and the lanes aren't worth a trial
    # without the optimising compiler.
    sed -i -e 's/^accountsMax = [0-9]*/accountsMax = 10000/' -e 's/^name = "fastest"/name = "accp"/' \
      "/run/committee/authority-$node/authority.toml"
    meshpay "$node" authority run --config "/run/committee/authority-$node/authority.toml" >"/run/lab/authority-$node.log" 2>&1 &
  done
  for ((node = 1; node <= authorities; node++)); do
    await 900 "authority $node is ready" is_ready "$node"
  done
  say "the committee is ready"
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
