#!/usr/bin/env bash
# Smoke test that uses only the launcher: creates a committee of four, reads the manual, makes and receives a payment, runs a web node over
# HTTPS, and stops them all.
# Arguments: the launcher, and a directory for the committee's files, which must not exist.
set -euo pipefail
meshpay=$1 dir=$2

fail() {
  echo "failed: $1" >&2
  tail -n 20 ./*.log >&2 || true
  exit 1
}

# Prints the response, with its headers, of the status port $1 for the path $2. A minimal system has no curl.
http_get() (
  { exec 3<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null || exit 1
  printf 'GET %s HTTP/1.0\r\n\r\n' "$2" >&3
  cat <&3
)

is_ready() { [[ $(http_get "$1" /ready) == HTTP/1.?\ 200\ * ]]; }

"$meshpay" committee create --dir "$dir" --authorities 4 --accounts 2 --balance 100 --web 1
cd "$dir"
pids=()
for i in 1 2 3 4; do
  "$meshpay" authority run --config "authority-$i/authority.toml" 2>"authority-$i.log" &
  pids+=($!)
done
for port in 7401 7411 7421 7431; do
  until is_ready "$port"; do
    [ "$(jobs -rp | wc -l)" = 4 ] || fail 'an authority exited'
    sleep 0.2
  done
done
# The package must contain every native library. Fallbacks caused by the machine itself are acceptable.
! grep -E "(cannot|can't) be loaded" authority-*.log || fail 'a native library is missing'
[[ $(http_get 7401 /docs/) == HTTP/1.?\ 200\ *'<title>'*MeshPay* ]] || fail 'the status port does not serve the manual'

payee=$("$meshpay" wallet address --wallet wallets/0002.wallet)
"$meshpay" wallet pay --wallet wallets/0001.wallet --committee committee.json --to "$payee" --amount 12.50 --receipt lunch.receipt
"$meshpay" wallet receive --wallet wallets/0002.wallet --committee committee.json --receipt lunch.receipt
balance=$("$meshpay" wallet balance --wallet wallets/0002.wallet --committee committee.json)
[[ $balance == *112.50* ]] || fail "unexpected payee balance: $balance"

# The package must contain the pages, and its Java runtime must support TLS. test.sh puts the PEM files beside this script.
tls=$(dirname "$0")
sed -i -e 's|^# url = .*|url = "https://localhost:7600"|' -e "s|^# certificate = .*|certificate = \"$tls/localhost.pem\"|" \
  -e "s|^# key = \"privkey.*|key = \"$tls/localhost.key\"|" web-1/web.toml
"$meshpay" web check --config web-1/web.toml --roots "$tls/localhost.pem"
"$meshpay" web run --config web-1/web.toml 2>web-1.log &
pids+=($!)
until is_ready 7601; do
  [ "$(jobs -rp | wc -l)" = 5 ] || fail 'the web node exited'
  sleep 0.2
done
keytool=$(dirname "$(realpath "$(command -v "$meshpay")")")/runtime/bin/keytool
[[ $("$keytool" -printcert -sslserver 127.0.0.1:7600) == *CN=localhost* ]] || fail 'the TLS handshake failed'

kill "${pids[@]}"
for pid in "${pids[@]}"; do
  wait "$pid" || fail "a node exited with code $?"
done
