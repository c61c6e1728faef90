#!/usr/bin/env bash
# Renews the named pictures, as in "make.sh till desk", or all of them. Requires Chromium, and a checkout that "mvn verify" has built.
set -euo pipefail
cd "$(dirname "$0")"
pictures=(load-report dashboard demo console till desk wallet)

[ $# -gt 0 ] || set -- "${pictures[@]}"
for name; do
  if [[ " ${pictures[*]} " != *" $name "* ]]; then
    echo "docs/images/make.sh: unknown picture \"$name\": expected any of ${pictures[*]}" >&2
    exit 2
  fi
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

screenshots=
for name; do
  case $name in
    load-report)
      ../../meshpay bench --target authority --accounts 10000 --duration 20 --html "$work/report.html"
      chromium --headless --no-sandbox --hide-scrollbars --user-data-dir="$work/profile" --window-size=1200,900 \
        --force-device-scale-factor=0.75 --virtual-time-budget=5000 --screenshot=load-report.png "file://$work/report.html"
      ;;
    dashboard)
      ../../.ci/long dashboards
      cp ../../target/dashboards/home-MeshPayQuorumAtRisk.png dashboard.png
      ;;
    *) screenshots+="|$name\\.png" ;;
  esac
done

# One run takes all screenshots, so that they share a site. Each test is named after its file.
if [ -n "$screenshots" ]; then
  cd ../../system-tests
  npx playwright test --config browser/scripts.config.ts screenshots demo-pictures --grep "${screenshots#|}"
fi
