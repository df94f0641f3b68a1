#!/bin/bash
# npm run lab [-- [--systemd [--bare]] [-c COMMAND]]: installs missing packages, builds, and opens a shell with lab
# machines (lab/shell).
set -euo pipefail
cd "$(dirname "$0")/.."
if [ "${1:-}" = --systemd ]; then scripts/setup.sh --systemd; else scripts/setup.sh; fi
npm run --silent build
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/shell/main.js "$@"
