# shellcheck shell=bash
# What the tests of Compose and Kubernetes share. Each sources this file, and calls run_confined.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=${here%/cli/*}
packages=$root/cli/target/packages
tools=$root/target/container-tools
debian=$tools/debian
WAIT_SECONDS_MAX=300

# The Debian packages are only unpacked, so that none of their services starts.
install_tools() {
  local wanted=(containerd runc containernetworking-plugins busybox-static catatonit dnsmasq-base nftables podman conmon netavark aardvark-dns
    iptables golang-github-containers-common prometheus iproute2 jq curl openssl) archive
  [ ! -e "$tools/installed" ] || return 0
  command -v micromamba >/dev/null || { echo 'Debian has neither Compose 2 nor Kubernetes; install micromamba, which fetches them' >&2; exit 1; }
  rm -rf "$tools"
  micromamba create -q -y -p "$tools" -c conda-forge docker-compose=5.5.1 kubernetes-{server,client}=1.34.3 etcd=3.4.16 kubernetes-helm=4.2.0
  mkdir -p "$tools/archives/partial"
  apt-get update -q
  apt-get install -q -y --download-only --reinstall --no-install-recommends -o "Dir::Cache::archives=$tools/archives" "${wanted[@]}"
  for archive in "$tools"/archives/*.deb; do dpkg-deb --extract "$archive" "$debian"; done
  ln -s xtables-nft-multi "$debian/usr/sbin/iptables"
  ln -s xtables-nft-multi "$debian/usr/sbin/ip6tables"
  rm -r "$tools/archives"
  touch "$tools/installed"
}

# Runs the calling script again in private namespaces, after the function $1 has prepared the directory $work. There, it returns.
run_confined() {
  if [ -n "${MESHPAY_CONFINED:-}" ]; then
    work=$PWD
    return
  fi
  install_tools
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
  "$1"
  MESHPAY_CONFINED=1 PATH=$packages/meshpay:$root/cli/containers:$tools/bin:$PATH:$debian/usr/bin:$debian/usr/sbin:$debian/bin \
    LD_LIBRARY_PATH=$(echo "$debian"/{usr/,}lib/*-linux-gnu | tr ' ' :) XTABLES_LIBDIR=$(echo "$debian"/usr/lib/*/xtables) \
    "$here/confine.sh" "$work" "$(realpath "$0")" "${@:2}"
  exit
}

log() { echo "=== $SECONDS s: $1"; }

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

# The pauses grow, because each attempt takes processor time from the servers that it waits for.
wait_for() {
  local deadline_seconds=$((SECONDS + WAIT_SECONDS_MAX)) attempts=0
  until "${@:2}" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline_seconds" ] || fail "timeout: $1"
    sleep $((++attempts < 5 ? attempts : 5))
  done
}

# Expects the command in the other arguments to fail with the text $1.
refused() {
  local output
  ! output=$("${@:2}" 2>&1) || fail "${*:2} succeeded"
  [[ $output == *"$1"* ]] || fail "expected \"$1\", but got: $output"
}

# Runs the only shell block of the page $1 in docs/operate that contains the text $2.
block() {
  local text
  text=$(awk -v wanted="$2" '/^```sh/ { text = ""; on = 1; next } /^```/ && on { on = 0; if (index(text, wanted)) { printf "%s", text; found++ } }
    on { text = text $0 "\n" } END { exit found != 1 }' "$root/docs/operate/$1.md") || fail "$1.md has no single block with \"$2\""
  echo "$1 $(cksum <<<"$text")" >>"$work/blocks"
  bash -e -c "$text" </dev/null
}

expect_all_blocks_ran() {
  [ "$(sort -u "$work/blocks" | grep -c "^$1 ")" = "$(grep -c '^```sh' "$root/docs/operate/$1.md")" ] || fail "a block of $1.md has not run"
}

# Writes tls.crt and tls.key for the host $1.
make_certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -days 90 -addext "subjectAltName=DNS:$1" \
    -keyout tls.key -out tls.crt 2>/dev/null
}

# Creates a committee as committee-create.md does, in a directory for each argument NAME=HOST. The first member also gets a gateway at
# $GATEWAY_HOST and a web node at $WEB_HOST, as "Prepare the files" of containers.md describes.
create_committee() {
  local member first=${1%=*} directory directories=()
  mkdir public
  for member; do
    directory=${member%=*}
    directories+=("$directory/authority")
    mkdir -p "$directory/secrets/authority"
    (umask 077 && openssl rand -hex 16 >"$directory/secrets/authority/authority-passphrase")
    meshpay committee init --dir "$directory/authority" --name "$directory" --address "${member#*=}" \
      --passphrase-file "$directory/secrets/authority/authority-passphrase"
  done
  install -D -m 600 "$first/secrets/authority/authority-passphrase" "$first/secrets/gateway/gateway-passphrase"
  meshpay committee init --dir "$first/gateway" --name desk --address "$GATEWAY_HOST" --gateway --passphrase-file "$first/secrets/gateway/gateway-passphrase"
  meshpay wallet create --wallet payer.wallet >payer.address
  meshpay wallet create --wallet payee.wallet >payee.address
  meshpay committee assemble --dir public --token USD:2 --balance "$(<payer.address)=1000" ./*/{authority,gateway}/*.member.json
  meshpay mesh key create mesh.key # The previous release's "committee join" creates none.
  cp public/committee.json .
  for directory in "${directories[@]}" "$first/gateway"; do
    meshpay committee join --dir "$directory" --from public --fingerprint "$(sha256sum <committee.json | cut -c 1-64)"
    install -m 600 mesh.key "$directory"
  done
  make_certificate "$WEB_HOST"
  meshpay web init --dir "$first/web" --committee committee.json --url "https://$WEB_HOST" --certificate tls.crt --key tls.key
  rm "$first"/web/*.pem
  (cd "$first" && block containers 'openssl req')
  install -m 600 tls.crt tls.key "$first/secrets/web"
}

serves_certificate() { curl --silent --fail --max-time 5 --cacert tls.crt "$@"; }
