#!/bin/bash
# npm run example -- NAME: installs missing packages, builds, and runs examples/NAME in a lab (lab/examples).
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh --test
[ "$*" != kubernetes ] || scripts/setup.sh --kubernetes
npm run --silent build
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/examples/main.js "$@"
