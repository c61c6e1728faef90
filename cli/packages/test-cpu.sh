#!/usr/bin/env bash
# Tests that the amd64 Debian package runs on processors with fewer instructions than the one that built it, under qemu-user. The
# authority and the commands use the shipped caches, and the native libraries for signatures, sockets and SQLite.
# Arguments: the packages' directory, and then qemu's names of processors. The default is qemu64, which has neither AVX, SSE4 nor
# AES-NI, and Haswell, which has AVX2 but not AVX-512.
# Requires root, qemu-x86_64 and curl, but no binfmt handler. Runs in private network and PID namespaces.
set -euo pipefail
START_SECONDS_MAX=300

if [ "${1:-}" != inside ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  dpkg-deb --extract "$1"/*_amd64.deb "$work"
  shift
  java=$work/opt/meshpay/runtime/bin/java
  mv "$java" "$java.amd64"
  printf '%s\n' '#!/bin/sh' "exec qemu-x86_64 '$java.amd64' \"\$@\"" >"$java"
  chmod +x "$java"
  [ $# -gt 0 ] || set -- qemu64 Haswell
  for cpu; do
    echo "cpu: a payment and a credit on $cpu"
    # check=off silences warnings about features that qemu does not emulate.
    QEMU_CPU=$cpu,check=off unshare --net --pid --mount-proc --fork --kill-child "$0" inside "$work/opt/meshpay" "$work/$cpu"
  done
  echo "cpu: passed on $*"
  exit
fi
home=$2 dir=$3

fail() {
  echo "cpu: $1" >&2
  tail -n 20 ./*.log >&2
  exit 1
}

# Runs the launcher, and makes the JVM fail if it cannot use the command's class cache.
meshpay() {
  local use_cache=-XX:AOTMode=on
  [ "$1" != authority ] || use_cache=-Xshare:on
  MESHPAY_PROFILE=small MESHPAY_OPTS="$use_cache -XX:TieredStopAtLevel=1" "$home/meshpay" "$@"
}

ip link set lo up
meshpay committee create --dir "$dir" --authorities 1 --gateways 1 --accounts 2 --balance 100 >/dev/null
cd "$dir"
meshpay authority run --config authority-1/authority.toml 2>authority.log &
deadline_seconds=$((SECONDS + START_SECONDS_MAX))
until curl --silent --fail --noproxy '*' --output ready.json http://127.0.0.1:7401/ready; do
  kill -0 $! || fail 'the authority exited'
  [ "$SECONDS" -lt "$deadline_seconds" ] || fail "the authority was not ready after $START_SECONDS_MAX s"
  sleep 1
done

payee=$(meshpay wallet address --wallet wallets/0002.wallet)
meshpay wallet pay --wallet wallets/0001.wallet --committee committee.json --to "$payee" --amount 12.50 --timeout 120
meshpay gateway credit --config gateway-1/gateway.toml --to "$payee" --amount 20 --timeout 120
balance=$(meshpay wallet balance --wallet wallets/0002.wallet --committee committee.json --timeout 120)
[[ $balance == *132.50* ]] || fail "unexpected payee balance: $balance"
# The authority is ready before it has logged its start, so its log is read only now.
! grep -E "(cannot|can't) be loaded" authority.log || fail 'a native library is missing'
grep -q 'verifier accp' authority.log || fail 'the authority does not verify with ACCP'
