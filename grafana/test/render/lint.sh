#!/usr/bin/env bash
# Checks types (through ESLint), style and formatting with the tools and configuration of browser/.
set -euo pipefail
cd "$(dirname "$0")"

browser=../../../browser
[ -d $browser/node_modules ] || (cd $browser && npm ci --loglevel error)
PATH=$browser/node_modules/.bin:$PATH

eslint --max-warnings 0 src
prettier --config $browser/.prettierrc.json --check --log-level warn src ./*.js
