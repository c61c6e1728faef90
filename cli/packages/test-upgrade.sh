#!/usr/bin/env bash
# Upgrades a running site from the previous release to this checkout, while phones keep paying (system-tests/browser/upgrade.ts).
# It builds that release from the git history, unless MESHPAY_RELEASED_HOME names a built checkout or an installation of it.
# Requires Chromium. The arguments go to Playwright.
set -euo pipefail
cd "$(dirname "$0")/../.."

if [ -z "${MESHPAY_RELEASED_HOME:-}" ]; then
  # Outside the checkout, where Maven and the linters would find its files.
  MESHPAY_RELEASED_HOME=$(mktemp -d)
  trap 'rm -rf "$MESHPAY_RELEASED_HOME"' EXIT
  git archive 47f45ad7 | tar --extract --directory "$MESHPAY_RELEASED_HOME"
fi
MESHPAY_RELEASED_HOME=$(realpath "$MESHPAY_RELEASED_HOME")
export MESHPAY_RELEASED_HOME

# A launcher builds its checkout if necessary, which would exceed the test's timeouts.
"$MESHPAY_RELEASED_HOME/meshpay" --version
"${MESHPAY_LAUNCHER:-./meshpay}" --version
cd system-tests
npx playwright test -c browser/scripts.config.ts upgrade "$@"
