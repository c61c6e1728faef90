#!/usr/bin/env bash
# Runs docs/operate/containers.md with Compose and Podman, on the unchanged compose.yaml and the image in cli/target/packages.
# Each committee has one member, so that no peer can prevent a second vote in the place of the checks under test.
set -euo pipefail
# shellcheck source=cli/packages/containers/common.sh
source "$(dirname "$0")/common.sh"
HOST=10.74.0.1 GATEWAY_HOST=10.74.0.1 WEB_HOST=pay.example.org

start_engine() {
  local directory
  ip link add eth0 type veth peer name eth1
  ip address add $HOST/24 dev eth0
  ip link set eth0 up
  ip link set eth1 up
  # runc needs a writable /tmp, and Podman its files in /etc. Both are private, and show what was there.
  mkdir -p /run/tmp etc/{upper,work}
  mount --rbind /tmp /run/tmp
  mount --make-rprivate /run/tmp
  mount -t tmpfs tmpfs /tmp
  for directory in /run/tmp/*/; do
    mkdir "${directory#/run}"
    mount --rbind "$directory" "${directory#/run}"
  done
  mount --make-rshared /tmp
  cd "$PWD"
  mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/etc/upper,workdir=$PWD/etc/work" overlay /etc
  install -D "$debian/etc/containers/policy.json" /etc/containers/policy.json
  echo 'nameserver 127.0.0.1' >/etc/resolv.conf
  printf '%s\n' '[storage]' 'driver = "overlay"' 'graphroot = "/var/lib/containers"' 'runroot = "/run/containers"' >/etc/containers/storage.conf
  cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
seccomp_profile = "$debian/usr/share/containers/seccomp.json"
log_driver = "k8s-file"
[network]
network_backend = "netavark"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
conmon_path = ["$debian/usr/bin/conmon"]
helper_binaries_dir = ["$debian/usr/lib/podman"]
runtimes = {runc = ["$debian/usr/sbin/runc"]}
END
  podman load --input "$packages"/*-image-*.tar
  podman system service --time 0 unix:///run/engine.sock >engine.log 2>&1 &
  export DOCKER_HOST=unix:///run/engine.sock
  wait_for 'the engine listens' test -S /run/engine.sock
}

# For the manual's blocks.
sudo() { "$@"; }
docker() { docker-compose "${@:2}"; }
export -f sudo docker

container() { podman ps --all --quiet --filter "name=^${PWD##*/}.$1.1$"; }
is_healthy() { podman healthcheck run "$(container "$1")"; }
files() { find authority -type f -exec sha256sum {} + -o -print | sort; }
pay() { meshpay wallet pay --wallet ../payer.wallet --committee ../committee.json --to "$(<../payee.address)" --amount 1 --timeout 60; }

kill_and_restart() {
  podman kill "$(container "$1")"
  docker-compose up --detach "$1"
  wait_for "the $1 is healthy" is_healthy "$1"
}

# Starts a second authority on the directory, with further options for Podman. It must exit with the code $1 and the message $2.
expect_exit() {
  local status=0 output
  output=$(podman run --rm --network none --read-only --tmpfs /tmp:exec,mode=1777 --volume ./authority:/var/lib/meshpay --volume ./secrets/authority:/run/secrets:ro \
    "${@:3}" "$(docker-compose config --images | head -n 1)" authority run --config authority.toml --passphrase-file /run/secrets/authority-passphrase 2>&1) || status=$?
  [[ $status = "$1" && $output == *"$2"* ]] || fail "expected exit code $1 and \"$2\", but got $status: $output"
}

expect_no_start() {
  local before
  before=$(files)
  expect_exit 2 "$@"
  [ "$(files)" = "$before" ] || fail 'a refused start changed the volume'
}

run_confined true
start_engine
mkdir first second
(cd second && create_committee bob=$HOST:7410 >/dev/null)
cd first
create_committee alice=$HOST >/dev/null
cd alice
cp "$root/cli/containers/compose.yaml" .

log 'a credit and a payment'
block containers 'compose up'
for service in authority gateway web; do wait_for "the $service is healthy" is_healthy $service; done
podman exec "$(container authority)" java -XshowSettings:system -version 2>&1 | grep 'Memory Limit: 1.00G' || fail 'the JVM does not see the memory limit'
pid=$(podman inspect --format '{{.State.Pid}}' "$(container authority)")
grep -q '^CapEff:\s*0*$' "/proc/$pid/status" || fail 'the authority has capabilities'
[[ $(findmnt --task "$pid" --noheadings --output VFS-OPTIONS /) = ro,* ]] || fail 'the root file system is writable'
gateway_files=/proc/$(podman inspect --format '{{.State.Pid}}' "$(container gateway)")/root
[ -z "$(find "$gateway_files/tmp/" -name '*sqlite*')" ] || fail 'a kill would leave a library behind'
curl --silent --show-error --fail --header "Authorization: Bearer $(<secrets/gateway/gateway-token)" \
  --data "{\"id\": \"1\", \"address\": \"$(<../payee.address)\", \"amount\": \"20\"}" http://127.0.0.1:7500/credits
pay
podman exec "$(container web)" java @/opt/meshpay/image-command.jvmargs web check --config web.toml --roots /run/secrets/tls.crt

log 'a renewed certificate'
make_certificate $WEB_HOST
block containers 'sudo install'
wait_for 'the new certificate is served' serves_certificate --resolve "$WEB_HOST:443:$HOST" "https://$WEB_HOST/"

log 'a second member on the host, and a second container on the same volume'
(
  cd "$work/second/bob"
  cp "$root/cli/containers/compose.yaml" .
  printf '%s\n' AUTHORITY_PORT=7410 AUTHORITY_STATUS_PORT=7411 >.env
  chown -R 10000:10000 authority secrets
  docker-compose up --detach authority
  wait_for 'the second member is healthy' is_healthy authority
  pay
  docker-compose down
)
[ "$(podman inspect --format '{{.State.Pid}}' "$(container authority)")" = "$pid" ] || fail 'the first member was replaced'
expect_exit 1 'is in use'

log 'a kill, a committee change, and a kill with the new key'
kill_and_restart authority
old_key=$(sha256sum <authority/authority.key)
meshpay committee change plan --committee ../committee.json --dir change >/dev/null
block containers 'change approve'
cp ../mesh.key change
meshpay committee change apply --dir change --yes >/dev/null
pay
[ "$(sha256sum <authority/authority.key)" != "$old_key" ] || fail 'the key on the volume was not replaced'
kill_and_restart authority
pay
[[ $(meshpay wallet balance --wallet ../payee.wallet --committee ../committee.json) == *23.00* ]] || fail 'the payee has a wrong balance'

log 'a clean stop, and JSON logs'
docker-compose stop
for service in authority gateway web; do
  [ "$(podman inspect --format '{{.State.ExitCode}}' "$(container $service)")" = 0 ] || fail "the $service did not stop cleanly"
  podman logs "$(container $service)" 2>&1 | grep -v '^WARNING: Using incubator' |
    jq --slurp --exit-status 'length > 0 and all(.time and .level and .logger and .message)' >/dev/null || fail "the $service's log is not JSON"
done

log 'no vote with lost data, with a key from a secret, or with an empty volume'
rm -r authority/data
expect_no_start 'this key has voted'
install -o 10000 -m 600 authority/authority.key secrets/authority
expect_no_start 'is not on a writable volume' --env MESHPAY_AUTHORITY_KEY=/run/secrets/authority.key
rm -r authority/*
expect_no_start 'no such file'
expect_all_blocks_ran containers
log 'passed'
