#!/bin/bash
# npm run chaos -- [--minutes N] [--seed N]: installs missing packages, builds, and runs lab/chaos.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh
npm run --silent build
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/chaos/main.js "$@"
