#!/bin/bash
# npm run example -- NAME: one of the setups of examples/, played in a lab (lab/examples); sets up what is missing first.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh --test
npm run --silent build
# npm may be killed without a word: this ends with it
exec setpriv --pdeathsig TERM node --enable-source-maps dist/lab/examples/main.js "$@"
