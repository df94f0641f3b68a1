#!/bin/bash
# npm run lab [-- -c COMMAND]: installs missing packages, builds, and opens a shell with lab machines (lab/shell).
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh
npm run --silent build
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/shell/main.js "$@"
