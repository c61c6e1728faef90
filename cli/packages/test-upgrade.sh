#!/usr/bin/env bash
# Upgrades from the previous release to this checkout, rolls back and finalizes, while payments continue.
#   test-upgrade.sh [ARGUMENT]...       a committee with phones (system-tests/browser/upgrade.ts). Requires Chromium; the arguments go to Playwright
#   test-upgrade.sh site [OLD NEW]      an installed site (test-site-upgrade.sh), with these two .deb files or with packages that it builds
# It builds that release from the git history, unless MESHPAY_RELEASED_HOME names a checkout of it, or for phones an installation.
set -euo pipefail
if [ "${1:-}" = site ] && [ $# -gt 1 ]; then
  exec "$(dirname "$0")/test-site-upgrade.sh" "${@:2}"
fi
cd "$(dirname "$0")/../.."

if [ -z "${MESHPAY_RELEASED_HOME:-}" ]; then
  # Outside the checkout, where Maven and the linters would find its files.
  MESHPAY_RELEASED_HOME=$(mktemp -d)
  trap 'rm -rf "$MESHPAY_RELEASED_HOME"' EXIT
  git archive 896dc53d | tar --extract --directory "$MESHPAY_RELEASED_HOME"
fi
MESHPAY_RELEASED_HOME=$(realpath "$MESHPAY_RELEASED_HOME")
export MESHPAY_RELEASED_HOME

if [ "${1:-}" = site ]; then
  for checkout in "$MESHPAY_RELEASED_HOME" .; do
    (cd "$checkout" && MESHPAY_COMPRESSION=fast mvn -B -Ppackages package -DskipTests)
  done
  cli/packages/test-site-upgrade.sh "$MESHPAY_RELEASED_HOME"/cli/target/packages/*.deb cli/target/packages/*.deb </dev/null | cat
  exit
fi

# A launcher builds its checkout if necessary, which would exceed the test's timeouts.
"$MESHPAY_RELEASED_HOME/meshpay" --version
"${MESHPAY_LAUNCHER:-./meshpay}" --version
cd system-tests
npx playwright test -c browser/scripts.config.ts upgrade "$@"
