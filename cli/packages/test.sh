#!/usr/bin/env bash
# Tests the packages on a minimal Debian without Java or Maven. Runs the smoke test as root from the tarball, and as the service
# user from the Debian package, which is then upgraded, removed and purged. The image is tested in a separate chroot.
# Usage: test.sh [PACKAGES [SYSTEM]]. PACKAGES is the packages' directory, by default cli/target/packages. SYSTEM is an unused Debian
# that "test.sh bootstrap SYSTEM" has created in advance.
# Requires root, debootstrap and openssl. All processes run in private network and PID namespaces, and exit with this script.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)

if [ "${1:-}" = bootstrap ]; then
  # The namespace releases debootstrap's mounts if it is interrupted.
  output=$(unshare --mount debootstrap --variant=minbase stable "$2") || { echo "$output"; exit 1; }
  exit
elif [ "${1:-}" != inside ]; then
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
  [ $# = 2 ] || "$0" bootstrap "$work/root"
  # Private namespaces release all mounts, processes and sockets when their last process exits.
  unshare --mount --pid --net --fork --kill-child "$0" inside "${2:-$work/root}" "${1:-$here/../target/packages}"
  exit
fi

root=$2 packages=$3
log() { echo "packages: $1"; }
in_chroot() { chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"; }
fail() {
  echo "packages: $1" >&2
  exit 1
}

ip link set lo up
# Creates the usual mounts. The root must be a mount point too, because the JVM finds a file's file system in the mount table.
mount_system() {
  mkdir -p "$1/proc" "$1/dev"
  mount --bind "$1" "$1"
  mount -t proc proc "$1/proc"
  mount --rbind /dev "$1/dev"
}
mount_system "$root"
install -D --mode 755 --target-directory "$root/srv/install" "$here/main-job.sh"
cp "$packages"/*.deb "$root/srv/install"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout "$root/srv/install/localhost.key" -out "$root/srv/install/localhost.pem"
chmod a+r "$root/srv/install"/localhost.* # also for the service user

log 'smoke test as root, from the tarball in a non-default directory'
mkdir "$root/srv/elsewhere"
tar --extract --gzip --file "$packages"/*-linux-*.tar.gz --directory "$root/srv/elsewhere"
in_chroot /srv/elsewhere/meshpay/meshpay --version
# Check that the AOT cache is still valid after the move: with AOTMode=on, the JVM fails to start otherwise.
in_chroot MESHPAY_OPTS=-XX:AOTMode=on /srv/elsewhere/meshpay/meshpay wallet --version >/dev/null
in_chroot /srv/install/main-job.sh /srv/elsewhere/meshpay/meshpay /srv/committee
rm -r "$root/srv/elsewhere"

log 'smoke test as the service user, from the Debian package'
dpkg --compare-versions "$(dpkg-deb --field "$packages"/*.deb Version)" gt 0.1.0~SNAPSHOT ||
  fail 'apt would not upgrade the packages of earlier releases, whose version is 0.1.0~SNAPSHOT'
in_chroot sh -c 'dpkg --install /srv/install/*.deb'
in_chroot MESHPAY_OPTS=-XX:AOTMode=on meshpay wallet --version >/dev/null
in_chroot runuser -u meshpay -- /srv/install/main-job.sh meshpay /var/lib/meshpay/committee
in_chroot bash -ic 'source /usr/share/bash-completion/completions/meshpay && complete -p meshpay' 2>/dev/null

log 'upgrade, removal and purge'
in_chroot install -o meshpay -m 600 /dev/null /etc/meshpay/passphrase
state() { in_chroot sh -c 'find /var/lib/meshpay /etc/meshpay -type f -exec cksum {} + | sort; stat -c "%U %a %n" /var/lib/meshpay /etc/meshpay/*'; }
before=$(state)
for step in '--install /srv/install/*.deb' '--remove meshpay' '--purge meshpay'; do
  in_chroot sh -c "dpkg $step"
  [ "$(state)" = "$before" ] || fail "dpkg $step changed data or keys"
done
[ ! -e "$root/opt/meshpay" ] || fail "purge did not remove $(find "$root/opt/meshpay")"
[ -z "$(find "$root/usr" "$root/etc" -name '*meshpay*' ! -path '*/etc/meshpay*')" ] || fail 'purge left files in /usr or /etc'

log 'demo committee in the image'
image=$root/srv/image
mkdir "$image"
tar --extract --to-stdout --file "$packages"/*-image-*.tar layer.tar.gz | tar --extract --gzip --directory "$image"
mount_system "$image"
env -i LC_ALL=C.UTF-8 "$(command -v chroot)" --userspec=10000:10000 "$image" /opt/meshpay/runtime/bin/java @/opt/meshpay/image.jvmargs demo
log 'all tests passed'
