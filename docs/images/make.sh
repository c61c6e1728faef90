#!/usr/bin/env bash
# Regenerates the pictures of the README. Requires Chromium.
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

../../meshpay bench --target authority --accounts 10000 --duration 20 --html "$work/report.html"
chromium --headless --no-sandbox --hide-scrollbars --user-data-dir="$work/profile" --window-size=1200,900 \
  --force-device-scale-factor=0.75 --virtual-time-budget=5000 --screenshot=load-report.png "file://$work/report.html"
../../.ci/long dashboards
cp ../../target/dashboards/home-MeshPayQuorumAtRisk.png dashboard.png
(cd ../../system-tests && npx playwright test --config browser/scripts.config.ts screenshots console-picture)
