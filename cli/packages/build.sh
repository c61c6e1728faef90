#!/usr/bin/env bash
# Builds the tarball, the Debian package and the container image in cli/target/packages. "mvn -Ppackages package" runs this script
# after creating the Java runtime there. Arguments: the MeshPay version, and the timestamp for all files.
#
# Two builds of one commit differ in lib/authority.jsa and lib/commands.aot, which depend on the order in which threads load classes
# during the training run. jlink's runtime/lib/modules and its class archives can differ too. "release.sh --twice" checks the rest.
set -euo pipefail
cd "$(dirname "$0")/../.."
version=$1
SOURCE_DATE_EPOCH=$(date --date "$2" +%s) # also used by dpkg-deb
export SOURCE_DATE_EPOCH

# The CI gate discards its packages, so it sets MESHPAY_COMPRESSION=fast. The formats are the same.
if [ "${MESHPAY_COMPRESSION:-}" = fast ]; then
  gzip_level=1 xz_level=0
else
  gzip_level=6 xz_level=1 # The default level of xz takes two minutes and saves only 5 %.
fi

packages=$PWD/cli/target/packages
home=$packages/meshpay
machine=$(uname -m)
case $machine in
  x86_64) architecture=amd64 ;;
  aarch64) architecture=arm64 ;;
  *) architecture=$machine ;;
esac

# Makes file modes and timestamps independent of the user and the umask.
normalize_metadata() {
  chmod -R u=rwX,go=rX "$1"
  find "$1" -exec touch --no-dereference --date "@$SOURCE_DATE_EPOCH" {} +
}

# Without Node.js the build succeeds but omits the browser pages, and an installed package cannot build them later.
require_pages() {
  # A jar stores the names of its files uncompressed.
  if ! grep -qF io/meshpay/web/pages/index.html "cli/target/lib/browser-$version.jar"; then
    echo 'packages: the browser pages were not built. Install Node.js 26 or newer, and build again.' >&2
    exit 1
  fi
}

# Keeps the source tree's layout, so that relative links in the documentation work.
collect_files() {
  cp -r cli/target/lib "$home/lib"
  cp .mvn/meshpay.jvmargs "$home/lib"
  cp meshpay README.md CHANGELOG.md SECURITY.md LICENSE cli/target/licences/THIRD-PARTY.txt "$home"
  find docs \( -name node_modules -o -name target -o -name '.*' \) -prune -o \
    \( -name '*.md' -o -name '*.yaml' -o -name '*.png' -o -name '*.svg' \) -exec cp --parents --target-directory "$home" {} +
  cp -r target/manual "$home/manual"
  mkdir -p "$home"/{authority,gateway,grafana,tools,web}
  cp -r authority/systemd "$home/authority"
  cp -r gateway/systemd "$home/gateway"
  cp -r site/systemd "$home/tools" # Installed units name this path.
  cp -r web/systemd web/site "$home/web"
  cp -rL --parents cli/containers "$home"
  find grafana -mindepth 1 -maxdepth 1 ! -name test ! -name generator -exec cp -r {} "$home/grafana" \;
}

# The class caches survive moving the directory if each library keeps its size and timestamp (JDK 25,
# AOTClassLocationConfig::validate in aotClassLocation.cpp), so the timestamps are set first.
create_class_caches() {
  normalize_metadata "$home"
  if ! env -u MESHPAY_JAVA_HOME -u MESHPAY_OPTS "$home/meshpay" prepare >"$packages/prepare.log" 2>&1; then
    cat "$packages/prepare.log"
    exit 1
  fi
  "$home/meshpay" completion >"$home/completion.bash"
  normalize_metadata "$home"
}

make_archive() {
  tar --create --directory "$packages" --sort=name --format=gnu --owner=0 --group=0 --numeric-owner meshpay |
    gzip -$gzip_level --no-name >"$packages/meshpay-$version-linux-$machine.tar.gz"
}

make_deb() {
  local root=$packages/debian debian_version=${version/-/\~} # a snapshot sorts before its release
  mkdir -p "$root"/{DEBIAN,opt,etc/meshpay,usr/bin,usr/lib/systemd/system} "$root"/usr/share/{bash-completion/completions,doc/meshpay}
  cp -al "$home" "$root/opt/meshpay"
  ln -s /opt/meshpay/meshpay "$root/usr/bin/meshpay"
  ln -s /opt/meshpay/completion.bash "$root/usr/share/bash-completion/completions/meshpay"
  cp {authority,gateway,site,web}/systemd/meshpay-* "$root/usr/lib/systemd/system"
  cp cli/packages/debian/copyright "$root/usr/share/doc/meshpay"
  cp cli/packages/debian/{postinst,prerm,postrm} "$root/DEBIAN"
  sed -e "s/@VERSION@/$debian_version/" -e "s/@ARCHITECTURE@/$architecture/" \
    -e "s/@KIBIBYTES@/$(du --summarize --apparent-size --block-size=1K "$home" | cut -f 1)/" \
    cli/packages/debian/control >"$root/DEBIAN/control"
  normalize_metadata "$root"
  dpkg-deb --root-owner-group -Zxz -z$xz_level --build "$root" "$packages/meshpay_${debian_version}_$architecture.deb"
  rm -r "$root"
}

# Prints the JVM arguments that the launcher uses with profile $1 for the command in the other arguments, one per line, by running it
# with a stub JVM. The image has no shell and so cannot run the launcher.
print_jvm_arguments() {
  local jdk=$packages/listing
  mkdir -p "$jdk/bin"
  cp "$home/runtime/release" "$jdk"
  printf '%s\n' '#!/bin/sh' "printf '%s\\n' \"\$@\"" >"$jdk/bin/java"
  chmod +x "$jdk/bin/java"
  printf '%s\n' -Dmeshpay.image=true -Djava.io.tmpdir=/tmp
  env -u MESHPAY_OPTS MESHPAY_PROFILE="$1" MESHPAY_JAVA_HOME="$jdk" "$home/meshpay" "${@:2}" | head --lines=$((1 - $#)) |
    sed -e "s#-Dmeshpay.launcher=.*#-Dmeshpay.launcher=meshpay#" -e "s#$home#/opt/meshpay#g" -e '/^-Djava.io.tmpdir=/d'
  rm -r "$jdk"
}

# Builds an image with only the runtime, MeshPay and the glibc files they need (copied from this machine), to minimize the attack
# surface. It is assembled directly because it is one layer and two small files (Docker image specification v1.2), and jib would
# lose the modes of the runtime's files.
make_image() {
  local root=$packages/image/root config file layer
  mkdir -p "$root"/{etc,opt,tmp,usr/lib/locale,usr/share/doc/libc6,var/lib/meshpay}
  cp -al "$home" "$root/opt/meshpay"
  print_jvm_arguments large authority >"$root/opt/meshpay/image.jvmargs"
  print_jvm_arguments small authority >"$root/opt/meshpay/image-small.jvmargs"
  print_jvm_arguments small gateway run >"$root/opt/meshpay/image-gateway.jvmargs"
  print_jvm_arguments small web run >"$root/opt/meshpay/image-web.jvmargs"
  print_jvm_arguments small wallet >"$root/opt/meshpay/image-command.jvmargs"
  printf '%s\n' -Xmx16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "/opt/meshpay/lib/cli-$version.jar" \
    io.meshpay.cli.HealthProbe >"$root/opt/meshpay/image-probe.jvmargs"
  echo 'meshpay:x:10000:10000::/var/lib/meshpay:/' >"$root/etc/passwd"
  cp -r /usr/lib/locale/C.utf8 "$root/usr/lib/locale"
  cp /usr/share/doc/libc6/copyright "$root/usr/share/doc/libc6"
  # The libraries' native code also needs libgcc_s, librt and libstdc++.
  for file in $(ldd "$home/runtime/lib/server/libjvm.so" | awk '$2 == "=>" { print $3 } $1 ~ "^/" && NF == 2 { print $1 }') \
    $(/sbin/ldconfig -p | awk '$1 ~ /^(libgcc_s|librt|libstdc\+\+)\.so\.[0-9]+$/ { print $NF }'); do
    install -D "$(realpath "$file")" "$root$file"
  done
  normalize_metadata "$root"
  chmod 1777 "$root/tmp"

  cd "$packages/image"
  tar --create --directory root --sort=name --format=gnu --numeric-owner --owner=0 --group=0 --exclude=./var/lib/meshpay --file layer.tar .
  # The service user owns the data directory.
  tar --append --directory root --format=gnu --numeric-owner --owner=10000 --group=10000 --file layer.tar ./var/lib/meshpay
  layer=$(sha256sum layer.tar | cut -d ' ' -f 1)
  gzip -$gzip_level --no-name layer.tar
  cat >config.json <<END
{"architecture": "$architecture", "os": "linux", "created": "$(date --utc --date "@$SOURCE_DATE_EPOCH" +%FT%TZ)",
 "config": {"User": "10000:10000", "Env": ["LC_ALL=C.UTF-8", "PATH=/opt/meshpay/runtime/bin"], "WorkingDir": "/var/lib/meshpay",
  "Volumes": {"/var/lib/meshpay": {}}, "Entrypoint": ["/opt/meshpay/runtime/bin/java", "@/opt/meshpay/image.jvmargs"], "Cmd": ["--help"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$layer"]}}
END
  config=$(sha256sum config.json | cut -d ' ' -f 1).json
  mv config.json "$config"
  # Docker and Podman complete a short name differently, so compose.yaml uses the second.
  echo "[{\"Config\": \"$config\", \"RepoTags\": [\"meshpay:$version\", \"localhost/meshpay:$version\"], \"Layers\": [\"layer.tar.gz\"]}]" >manifest.json
  tar --create --sort=name --format=gnu --numeric-owner --owner=0 --group=0 --mtime "@$SOURCE_DATE_EPOCH" \
    --file "$packages/meshpay-$version-image-$architecture.tar" manifest.json "$config" layer.tar.gz
  cd "$OLDPWD"
  rm -r "$packages/image"
}

require_pages
docs/build.sh is-current || docs/build.sh
collect_files
create_class_caches
make_archive
make_deb
make_image
