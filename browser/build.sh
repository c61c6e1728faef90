#!/usr/bin/env bash
# Runs the Node.js steps of the Maven build. Without Node.js it says what is left out and succeeds, so that the Java parts still build.
# Usage: build.sh install | pages OUTPUT_DIRECTORY | test | lint | browser-tests all|long [PLAYWRIGHT_OPTION]...
set -euo pipefail
cd "$(dirname "$0")"

# Usage: skip NAME REASON. The gate fails because of the record; see .ci/outcomes.sh.
skip() {
  echo "[WARNING] $2"
  printf 'skipped\t%s\t%s\n' "$1" "$2" >>"${MESHPAY_OUTCOME_LOG:-/dev/null}"
}

if ! command -v npm >/dev/null || ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null; then
  skip 'browser pages' "Node.js 26 or newer was not found, so the browser pages are neither built nor tested. Everything except \"meshpay web\" works."
  exit 0
fi

if [ ! node_modules/.package-lock.json -nt package-lock.json ]; then
  npm ci --loglevel error
fi

playwright() {
  if command -v chromium >/dev/null; then
    (cd ../system-tests && node_modules/.bin/playwright test "$@")
  else
    skip 'browser tests' 'Chromium was not found, so the browser tests are skipped.'
  fi
}

case $* in
  install) ;;
  pages\ *) npm run --silent build -- --outDir "$2" --logLevel warn ;;
  test | lint) npm run --silent "$1" ;;
  'browser-tests all'* | 'browser-tests long'*) playwright --project="$2" "${@:3}" ;;
  *)
    echo "browser/build.sh: unknown arguments \"$*\": expected install, pages DIRECTORY, test, lint, or browser-tests with all or long" >&2
    exit 2
    ;;
esac
