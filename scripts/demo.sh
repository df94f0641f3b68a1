#!/bin/bash
# npm run demo [-- --tour] [--json FILE] [--keep-logs]: installs missing packages, builds, and runs lab/demo.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh
npm run --silent build:unchecked
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/demo/main.js "$@"
