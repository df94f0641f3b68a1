#!/bin/sh
# test.sh fast|full|nightly|vm|release [FILE...]: installs missing packages, builds, and runs the suite or only the given test files.
set -eu
cd "$(dirname "$0")/.."
case $1 in
  full | nightly) scripts/setup.sh --test ;;
  vm | release) scripts/setup.sh "--$1" ;;
  *) scripts/setup.sh ;;
esac
[ "$1" != nightly ] || scripts/setup.sh --kubernetes
# Checking the types would take most of the build's time. npm run check does it.
npm run --silent build:unchecked
# An ordinary user's PATH lacks the directories of haproxy and nft.
PATH=$PATH:/usr/sbin:/sbin
# A larger young generation saves a tenth of the CPU time of the simulator.
exec node --min-semi-space-size=16 --import ./dist/test/every-file.js dist/test/runner/main.js "$@"
