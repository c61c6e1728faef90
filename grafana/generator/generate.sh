#!/usr/bin/env bash
# Writes grafana/dashboards. "check" instead fails if those files are out of date, and lints this directory.
set -euo pipefail
cd "$(dirname "$0")"
../../browser/build.sh install
PATH=$PWD/../../browser/node_modules/.bin:$PATH

generate_into() {
  tsc # Node.js strips the types without checking them.
  node main.ts "$1"
}

case $* in
  '') generate_into ../dashboards ;;
  check)
    expected=$(mktemp -d)
    trap 'rm -rf "$expected"' EXIT
    generate_into "$expected"
    diff --brief --recursive "$expected" ../dashboards || { echo 'the dashboards are out of date: run grafana/generator/generate.sh' >&2; exit 1; }
    eslint --max-warnings 0 .
    prettier --config ../../browser/.prettierrc.json --check --log-level warn ./*.ts dashboards
    ;;
  *) echo "unknown argument \"$*\": expected none, or check" >&2; exit 2 ;;
esac
