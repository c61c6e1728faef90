#!/usr/bin/env bash
# Writes the plain manifests in kubernetes/ from the chart. With "check", it instead checks the chart, and that they are current.
set -euo pipefail
cd "$(dirname "$0")"

# Helm reports each symbolic link in the chart.
quietly() { "$@" 2> >(grep -v 'found symbolic link' >&2); }

# The authority is not restarted by an update, which could reach several members at once.
render() {
  echo "# Generated from the chart by render.sh; see docs/operate/kubernetes.md. \"kubectl delete -f\" also deletes the volume, with its key."
  quietly helm template meshpay chart --no-hooks --kube-version 1.29.0 --set authority.updateStrategy=OnDelete \
    --set authority.enabled=false --set "$1.enabled=true" --set authority.backup.enabled=false --set gateway.backup.enabled=false |
    grep -v -e '^# Source: ' -e '^$'
}

refuses() {
  local output
  ! output=$(helm template meshpay chart --set "$1" 2>&1) && [[ $output == *"$2"* ]] && return
  echo "the chart does not refuse $1 with \"$2\": $output" >&2
  exit 1
}

for service in authority gateway web; do
  if [ "${1:-}" = check ]; then
    render $service | diff "kubernetes/$service.yaml" - || { echo "run $0" >&2; exit 1; }
  else
    render $service >kubernetes/$service.yaml
  fi
done
[ "${1:-}" = check ] || exit 0

quietly helm lint --strict --quiet chart --values chart/trial.yaml
quietly helm lint --strict --quiet chart --set authority.machines=3,gateway.enabled=true,web.enabled=true,monitoring.enabled=true \
  --set 'web.ingress.enabled=true,web.ingress.host=pay.example.org,web.ingress.controllerNamespace=ingress,web.ingress.trustedProxies={10.1.0.0/16}'
refuses authority.storage.sise=1Gi sise
refuses authority.env.MESHPAY_PASSPHRASE=secret MESHPAY_PASSPHRASE
refuses 'authority.machines=3,authority.members={a,b}' 'must have one name'
refuses web.enabled=true,web.ingress.enabled=true 'an Ingress needs'
refuses trial=true trial.yaml
