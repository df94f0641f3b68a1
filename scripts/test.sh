#!/bin/sh
# test.sh fast|full [FILE...]: installs missing packages, builds, and runs the suite or only the given test files.
set -eu
cd "$(dirname "$0")/.."
if [ "$1" = full ]; then scripts/setup.sh --test; else scripts/setup.sh; fi
npm run --silent build
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
exec node --import ./dist/test/every-file.js dist/test/runner/main.js "$@"
