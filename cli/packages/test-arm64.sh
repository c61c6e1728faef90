#!/usr/bin/env bash
# Tests the arm64 packages under qemu-user, which shows correctness but not speed.
# Arguments: the directory with the packages, the root of an arm64 system with their dependencies, and a class path with JUnit's
# console launcher and the tests of protocol and ingest-pipeline. Further arguments select parts: natives, payment, verifiers.
# Requires root, qemu-aarch64, curl, readelf and unzip, but no binfmt handler. Runs in private network and PID namespaces.
set -euo pipefail
if [ "${1:-}" != inside ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  unshare --net --pid --mount-proc --fork --kill-child "$0" inside "$work" "$@"
  exit
fi
work=$2 packages=$3 system=$(realpath "$4") tests=$5
shift 5
from_deb=$work/deb/opt/meshpay from_tarball=$work/meshpay

# The processor of a Raspberry Pi 3: ARMv8.0 with NEON only.
export QEMU_CPU=cortex-a53 QEMU_LD_PREFIX=$system
# qemu tracks every page of address space, and ZGC reserves a multiple of the heap size.
export MESHPAY_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'
START_SECONDS_MAX=300

log() { echo "arm64: $1"; }
fail() {
  echo "arm64: $1" >&2
  exit 1
}

unpack() {
  [ "$(dpkg-deb --field "$packages"/*_arm64.deb Architecture)" = arm64 ] || fail 'the Debian package is not marked as arm64'
  dpkg-deb --extract "$packages"/*_arm64.deb "$work/deb"
  tar --extract --gzip --file "$packages"/*-linux-aarch64.tar.gz --directory "$work"
  diff --recursive "$from_deb" "$from_tarball" || fail 'the Debian package and the tarball differ'
  # The launcher runs runtime/bin/java, which the kernel cannot execute here.
  # The launcher also sees the host's /proc/cpuinfo, and may choose an option that only x86-64 has.
  for java in {"$from_deb","$from_tarball"}/runtime/bin/java; do
    mv "$java" "$java.arm64"
    cat >"$java" <<EOF
#!/bin/sh
for option; do shift; [ "\$option" = -XX:UseAVX=3 ] || set -- "\$@" "\$option"; done
exec qemu-aarch64 '$java.arm64' "\$@"
EOF
    chmod +x "$java"
  done
}

# Prints the number of shared libraries below directory $1 that are built for the machine $2.
count_libraries() {
  find "$1" -name '*.so' -exec readelf --file-header {} + 2>/dev/null | grep -c "Machine:.*$2" || true
}

natives() {
  local jar name
  log 'every library with native code has it for aarch64'
  [ "$(count_libraries "$from_deb/runtime" X86-64)" = 0 ] || fail 'the runtime contains x86-64 code'
  mkdir "$work/natives"
  for jar in "$from_deb"/lib/*.jar; do
    # Netty has one jar for each architecture.
    name=$(basename "$jar" .jar)
    [ "$(unzip -Z1 "$jar" | grep -c '\.so$')" = 0 ] || unzip -q -o "$jar" '*.so' -d "$work/natives/${name%-linux-*}"
  done
  for name in "$work"/natives/*; do
    [ "$(count_libraries "$name" AArch64)" -gt 0 ] || fail "${name##*/} has no native code for aarch64"
    echo "  ${name##*/}"
  done
}

payment() (
  local authority payee balance deadline_seconds
  log 'a payment: the authority runs from the Debian package, and the wallets from the tarball'
  ip link set lo up
  "$from_tarball/meshpay" committee create --dir "$work/committee" --authorities 1 --accounts 2 --balance 100 >/dev/null
  cd "$work/committee"
  "$from_deb/meshpay" authority run --config authority-1/authority.toml 2>authority.log &
  authority=$! deadline_seconds=$((SECONDS + START_SECONDS_MAX))
  trap 'cat authority.log' EXIT
  until curl --silent --fail --noproxy '*' --output ready.json http://127.0.0.1:7401/ready; do
    kill -0 "$authority" || fail 'the authority exited'
    [ "$SECONDS" -lt "$deadline_seconds" ] || fail "the authority was not ready after $START_SECONDS_MAX s"
    sleep 1
  done

  payee=$("$from_tarball/meshpay" wallet address --wallet wallets/0002.wallet)
  "$from_tarball/meshpay" wallet pay --wallet wallets/0001.wallet --committee committee.json --to "$payee" --amount 12.50 --timeout 120
  balance=$("$from_tarball/meshpay" wallet balance --wallet wallets/0002.wallet --committee committee.json --timeout 120)
  [[ $balance == *112.50* ]] || fail "unexpected payee balance: $balance"
  kill "$authority"
  wait "$authority" || fail "the authority exited with code $?"
  # The authority is ready before it has logged its start, so its log is read only now.
  # qemu-user has no io_uring, so the authority may fall back to epoll. It must still load every native library.
  ! grep -E "(cannot|can't) be loaded" authority.log || fail 'a native library is missing'
  grep -q 'verifier accp' authority.log || fail 'the authority does not verify with ACCP'
  "$from_deb/meshpay" audit verify --data authority-1/data --committee committee.json
)

# Runs the tests with the packaged runtime and libraries. Under emulation, the optimising compiler costs more time than it saves.
verifiers() {
  local differential=io.meshpay.protocol.crypto.SignatureVerifierTest
  log 'the library verifiers agree, and no SIMD verifier is selected'
  "$from_deb/runtime/bin/java" "@$from_deb/lib/meshpay.jvmargs" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -Dmeshpay.signature.cases=100 -cp "$tests:$from_deb/lib/*" \
    org.junit.platform.console.ConsoleLauncher execute --disable-banner --disable-ansi-colors --details=testfeed \
    --select-method io.meshpay.pipeline.lanes.VerifierChoiceTest#selectsOnlyLibraryWithNarrowVectors \
    --select-method "$differential#acceptsTheVectorsOfRfc8032" \
    --select-method "$differential#allAgreeOnSeededRandomCasesWithFlippedBits" \
    --select-method "$differential#agreesWithTheRuleOnEveryEdgeCase" | tee "$work/junit.log"
  grep -q ' 4 tests successful' "$work/junit.log" || fail 'a test did not run on this processor'
}

unpack
[ $# -gt 0 ] || set -- natives payment verifiers
for part; do
  case "$part" in
    natives) natives ;;
    payment) payment ;;
    verifiers) verifiers ;;
    *) fail "unknown part $part: expected natives, payment or verifiers" ;;
  esac
done
log "passed: $*"
