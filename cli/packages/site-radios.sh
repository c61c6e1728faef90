# shellcheck shell=bash
# A lab scenario for test-site.sh: two machines under systemd that only the mesh connects. The desk has radios 1 and 3, the
# authority radio 2, and the phone radio 4. The backup disk is a FAT image.
# topology: 1-2 3-4 3-2 1-4
# shellcheck disable=SC2154,SC2034 # lab comes from init.sh, and site-machines.sh reads the other variables

target=${lab%/mesh-io/lab}/cli/target
packages=$target/packages debian=$target/site-debian disks=/run/disks patience=900
nspawn_options=(--capability=CAP_SYS_TIME --bind=/dev/loop0 --bind=/run/by-label:/dev/disk/by-label)
# shellcheck source=cli/packages/site-machines.sh
. "$target/../packages/site-machines.sh"

# After a power cut, a radio is in station mode and has no address.
plug_in() {
  local radio
  for radio in $(ip netns exec "$1" ls /sys/class/net); do
    [[ $radio = wl* ]] || continue
    ip -n "$1" link set "$radio" down
    ip -n "$1" address flush dev "$radio"
    ip netns exec "$1" iw dev "$radio" set type managed
  done
}

# give_radio MACHINE NUMBER NAME
give_radio() {
  [ -e "/run/netns/$1" ] || ip netns add "$1"
  ip link set "wlan$(($2 - 1))" name "radio$2"
  iw phy "phy$(($2 - 1))" set netns name "$1"
  ip -n "$1" link set "radio$2" name "$3"
}

join_wifi() { at phone timeout 30 iw dev wlan0 connect -w 'Test Festival' | grep -q ': connected'; }

# The lab is slow, so the services get more time than usual.
install_in_lab() {
  install_package "$1"
  at "$1" sh -c "mkdir /etc/systemd/system.conf.d && printf '[Manager]\nDefaultEnvironment=\"MESHPAY_OPTS=%s\"\nDefaultTimeoutStartSec=600\n' \
    '$MESHPAY_OPTS' >/etc/systemd/system.conf.d/lab.conf"
}

# pays NUMBER: the phone joins the access point, and a top-up crosses the mesh.
pays() {
  at phone ip link set wlan0 up
  wait_for 'the phone has joined' join_wifi
  connect_phone wlan0
  wait_for 'the top-up has arrived' top_up "$1" "$visitor" 100
  prints 'MFP:.*yes' at desk iw dev wlan0 station dump
}

give_radio desk 1 wlan0
give_radio north 2 wlx020000000100 # as Debian names a USB adapter
give_radio desk 3 wlan1
give_radio phone 4 wlan0
apply_topology
prepare_host
truncate --size=64M /run/usb-disk
losetup /dev/loop0 /run/usb-disk
chroot "$host" busybox mkdosfs -n MESHPAY /dev/loop0
mkdir "$host/run/by-label"
ln -s /dev/loop0 "$host/run/by-label/MESHPAY"

step 'booting two machines and a phone, and installing the package'
for machine in phone desk north; do wipe $machine; done
switch_on phone desk north
for machine in desk north; do install_in_lab $machine; done

step 'building the site and installing its bundles'
write_site_file '[network]
link = "mesh"
interface = "wlan0"
[[machine]]
name = "desk"
roles = ["gateway", "desk", "access-point"]
visitorRadio = "wlan1"
[[machine]]
name = "north"
roles = ["authority"]'
prints . at desk meshpay site build
for machine in desk north; do prints 'is set up' at $machine meshpay site install bundles/$machine.zip; done
visitor=$(at north meshpay wallet create --wallet visitor.wallet --json | jq -r .address)
pays 1
step 'a top-up has crossed the access point and the mesh'
expect_only_pages desk
at desk meshpay site check --timeout 120 --report report.txt >/dev/null || true
for check in radios neighbours firewall; do prints "^ok $check:" at desk cat report.txt; done

step 'cutting the power, and booting with a clock that is years behind'
cut_power ""
right=$(date +%s) elapsed=$SECONDS
date --set=2021-01-01 >/dev/null
SECONDS=$elapsed
switch_on phone north desk
# The phone would reject a certificate from the future, but real phones know the date.
curl_options=(--insecure)
pays 2
wait_for 'the timer has taken a backup' has_backup
prints 'backup-0+1.zip' at desk sh -c 'mount /dev/loop0 /mnt && ls /mnt/*; umount /mnt'

step 'the console sets the clock'
now=$(date +%s) elapsed=$SECONDS
prints '"unreached": ?\[\]' call organiser/organiser-1 console/set-clock \
  "$(printf '{"siteMillis": %s000, "deviceMillis": %s000}' "$now" "$right")"
[ "$(date +%s)" -ge "$right" ] || fail 'the clock has not been set'
SECONDS=$elapsed

step 'the mesh unit rejoins after its radio has left the mesh'
at north ip link set wlan0 down
wait_for 'the top-up has arrived' top_up 3 "$visitor" 100

step 'a spare whose adapters have other names replaces the desk machine'
cut_power desk
wipe desk
plug_in desk
ip -n desk link set wlan0 name wlx020000000000
ip -n desk link set wlan1 name wlp2s0
switch_on desk
install_in_lab desk
plug_in phone
prints 'restored' at desk meshpay site restore --replacement --key bundles/desk.zip
pays 4

step 'removing the package gives the radio back'
at north dpkg --remove meshpay >/dev/null
at north sh -c '! grep -rl "site install" /etc && test -e /var/lib/meshpay/authority-1/authority.key' || fail 'the removal was wrong'
step 'all tests passed'
