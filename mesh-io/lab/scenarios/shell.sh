# shellcheck shell=bash
# A mesh to look around in.
# topology: line:5
# shellcheck disable=SC2154 # lab_topology comes from init.sh

form_mesh
roam
cat <<'TEXT'

This is a Linux of its own with a radio for each node; your files are here, read-only.
  meshpay 1 mesh peers          any command of MeshPay on node 1
  on 1 ping -6 "$(ip6 5)%mesh0" any other command
  hear 1-2 2-3                  change who hears whom
  exit                          end

TEXT
echo ". '$lab/nodes.sh'; PS1='lab> '" >/run/tmp/shell
bash --rcfile /run/tmp/shell -i || true
