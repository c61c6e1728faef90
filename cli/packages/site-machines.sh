# shellcheck shell=bash
# Machines for the site tests: systemd-nspawn containers that boot copies of one Debian system. The caller has private mount and
# cgroup namespaces, and sets "debian" (that system), "disks" (an empty directory) and "packages". It defines "plug_in MACHINE",
# which gives the network namespace of that name the interfaces of a machine that has just been switched on.
# shellcheck disable=SC2154

site=/srv/stick domain=pay.example.org
host=$disks/host cgroups=$disks/host/sys/fs/cgroup

step() { printf 'site: %4s s  %s\n' $SECONDS "$1"; }

fail() {
  echo "site: $1" >&2
  for machine in "$cgroups"/machines/*/; do
    machine=$(basename "$machine")
    echo "--- $machine" >&2
    at "$machine" journalctl --no-pager --output=short-monotonic --lines=20 --unit='meshpay-*' >&2 || tail -n 3 "$disks/$machine.log" >&2
  done
  exit 1
}

# wait_for DESCRIPTION COMMAND...
wait_for() {
  local deadline=$((SECONDS + ${patience:-180})) what=$1
  shift
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out waiting until $what"
    sleep 1
  done
}

# prints PATTERN COMMAND...: fails unless the command succeeds and its output matches. "refuses" expects exit code 1 instead.
prints() { expect_exit 0 "$@"; }
refuses() { expect_exit 1 "$@"; }
expect_exit() {
  local wanted=$1 pattern=$2 output code=0
  shift 2
  output=$("$@" 2>&1) || code=$?
  if [ $code != "$wanted" ] || ! grep -Eq -- "$pattern" <<<"$output"; then
    fail "expected exit code $wanted and '$pattern' from '$*', but got $code and: $output"
  fi
}

# new_disk NAME DIRECTORY: mounts a fresh copy of the Debian system. "site backup" tells disks apart by their names.
new_disk() {
  ! mountpoint -q "$2" || umount "$2"
  rm -rf "$disks/$1.disk"
  mkdir -p "$2" "$disks/$1.disk"/{upper,work}
  mount -t overlay "$1" -o "lowerdir=$debian,upperdir=$disks/$1.disk/upper,workdir=$disks/$1.disk/work" "$2"
}

# systemd-nspawn runs from the Debian system too, so that nothing needs to be installed on this machine.
prepare_host() {
  new_disk host "$host"
  mount -t proc proc "$host/proc"
  mount -t sysfs sysfs "$host/sys"
  mount -t cgroup2 cgroup2 "$cgroups"
  mount --rbind /dev "$host/dev"
  mount -t tmpfs tmpfs "$host/run"
  mkdir -p "$host"/{run/netns,srv/packages} "$host$site" "$cgroups/machines"
  mount --bind -o ro "$packages" "$host/srv/packages"
}

wipe() { new_disk "$1" "$host/var/lib/machines/$1"; }

switch_on() {
  local machine
  for machine; do
    plug_in "$machine"
    mkdir "$cgroups/machines/$machine"
    (
      echo $BASHPID >"$cgroups/machines/$machine/cgroup.procs"
      exec nsenter --net="/run/netns/$machine" unshare --mount chroot "$host" systemd-nspawn --boot --machine="$machine" \
        --register=no --keep-unit --link-journal=no --resolv-conf=off --console=read-only --network-namespace-path=/proc/self/ns/net \
        --capability=CAP_NET_ADMIN --bind="$site" --bind-ro=/srv/packages "${nspawn_options[@]}"
    ) >"$disks/$machine.log" 2>&1 </dev/null &
    disown
  done
  for machine; do
    wait_for "$machine has booted" at "$machine" systemctl is-active basic.target
  done
}

# Kills all processes of a machine, or with an empty name those of all machines, at once (cgroup.kill in Linux's cgroup-v2.rst).
cut_power() {
  local group=$cgroups/machines/$1
  echo 1 >"$group/cgroup.kill"
  wait_for 'the processes are dead' grep -q 'populated 0' "$group/cgroup.events"
  find "$group" -depth -type d -delete
  mkdir -p "$cgroups/machines"
  rm -rf "$host/run/systemd/nspawn/unix-export/$1"
}

# at MACHINE COMMAND...: runs a command as root in the directory of the organiser's USB stick, which all machines share.
at() {
  local init
  read -r init <"$cgroups/machines/$1/payload/init.scope/cgroup.procs" || return
  shift
  nsenter --target "$init" --mount --uts --ipc --net --pid --root --wd env -i --chdir="$site" HOME=/root \
    PATH=/usr/sbin:/usr/bin MESHPAY_OPTS="${MESHPAY_OPTS:-}" "$@" </dev/null
}

install_package() { at "$1" sh -c 'dpkg --force-unsafe-io --install /srv/packages/*.deb' >/dev/null; }

# write_site_file MORE: writes site.toml, with a self-signed certificate in place of a public one.
write_site_file() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$domain -addext subjectAltName=DNS:$domain \
    -keyout "$host$site/privkey.pem" -out "$host$site/fullchain.pem" 2>/dev/null
  cat >"$host$site/site.toml" <<END
version = 1
[event]
name = "Test Festival"
currency = "EUR"
country = "DE"
timeZone = "Europe/Berlin"
businessDayStart = "06:00"
balanceCap = 150
[web]
domain = "$domain"
certificate = "fullchain.pem"
key = "privkey.pem"
wifiName = "Test Festival"
[organiser]
name = "Festival Association"
logins = ["organiser-1"]
[[cashier]]
name = "cashier-1"
limit = 1000
[[stall]]
name = "Coffee"
feePercent = 5
iban = "cash"
$1
END
}

# The phone is told nothing but its interface. It gets its address and its DNS server by DHCP.
connect_phone() {
  cat >"$host$site/lease.sh" <<'END'
#!/bin/sh
[ "$1" = bound ] || exit 0
ip address replace "$ip/$mask" dev "$interface"
echo "nameserver $dns" >/etc/resolv.conf
END
  chmod +x "$host$site/lease.sh"
  at phone ip link set "$1" up
  wait_for 'the phone has a lease' at phone busybox udhcpc -i "$1" -f -q -n -s $site/lease.sh
}

# 7 is curl's exit code for a refused connection.
expect_no_connection() { expect_exit 7 'Failed to connect' at phone curl --silent --show-error --max-time 30 "$1"; }

# expect_only_pages MACHINE: the phone is redirected to the pages, and cannot reach another server on its access point.
expect_only_pages() {
  at "$1" systemd-run --quiet --unit=other-server busybox httpd -f -p 8080
  wait_for 'the other server listens' at "$1" curl --silent http://10.77.0.1:8080/
  expect_no_connection http://10.77.0.1:8080/
  at "$1" systemctl stop other-server
  prints "^https://$domain/till$" at phone curl --silent --max-time 30 --write-out '%{redirect_url}' http://$domain/till
}

# call LOGIN OPERATION JSON: a request from a staff member's phone.
call() {
  local login
  login=$(jq -r --arg name "$1" '.logins[] | select(.name == $name).code' "$host$site/keys/logins.json")
  at phone curl --silent --show-error --fail-with-body --max-time 60 --cacert fullchain.pem --oauth2-bearer "$login" "${curl_options[@]}" \
    --json "$3" "https://$domain/api/$2"
}

# top_up NUMBER ADDRESS UNITS: the number makes the idempotency key.
top_up() {
  call cashier/cashier-1 desk/top-up "$(printf '{"key": "%032d", "address": "%s", "units": "%s"}' "$@")" | jq --exit-status .arrived
}

has_backup() { at desk cat /var/lib/meshpay/backup-status.json | jq --exit-status '.lastSuccessMillis and .problem == null'; }
