#!/usr/bin/env bash
# Without an argument, builds the manual's static site in target/manual. "check" reports every broken link, anchor and image in the
# repository, and lints the site's configuration with the tools of browser/. "is-current" succeeds if no source is newer than the site.
set -euo pipefail
cd "$(dirname "$0")"

fail() {
  echo "docs/build.sh: $1" >&2
  exit 2
}

install_packages() {
  [ "$1/node_modules/.package-lock.json" -nt "$1/package-lock.json" ] || (cd "$1" && npm ci --loglevel error)
}

if [ "$*" = is-current ]; then
  # A directory counts too, because deleting a page changes its time.
  [ -d ../target/manual ] && [ -z "$(find . ../*.md ../pom.xml \( -name node_modules -o -path ./target \) -prune \
    -o -newer ../target/manual -print | head -n 1)" ]
  exit
fi

command -v npm >/dev/null || fail 'npm is not on the PATH. Install Node.js 26 or newer, or read the Markdown files in docs/.'
node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' ||
  fail "Node.js $(node --version) is too old. Install Node.js 26 or newer, or read the Markdown files in docs/."
install_packages .
PATH=$PWD/node_modules/.bin:$PWD/../browser/node_modules/.bin:$PATH

case $* in
  '')
    rm -rf target/pages target/site
    trap 'rm -rf target/pages' EXIT
    vitepress build
    # A failed build leaves the previous site in place.
    mkdir -p ../target
    rm -rf ../target/manual
    mv target/site ../target/manual
    touch ../target/manual # The launcher compares this time with the sources'.
    ;;
  check)
    node .vitepress/check.ts
    install_packages ../browser
    tsc
    eslint --max-warnings 0 .vitepress
    prettier --config ../browser/.prettierrc.json --check --log-level warn .vitepress
    ;;
  *) fail "unknown argument \"$*\": expected none, check or is-current" ;;
esac
