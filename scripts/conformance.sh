#!/bin/bash
# npm run conformance -- ocf [--life]: other people's agents under our executor (test/conformance/ocf); sets up what is missing first.
# npm run conformance -- contract: how much of what operators know is there, by command (test/conformance/contract).
# npm run conformance -- import [FILE...]: how much of keepalived's own samples the importer understands, line by line (test/conformance/import).
# npm run conformance -- scheduler [REGEX]: compares outcomes and orderings with Pacemaker's corpus (test/conformance/scheduler).
# npm run conformance -- pacemaker [REGEX]: compares outcomes with Pacemaker on mutated inputs (test/conformance/pacemaker).
set -euo pipefail
cd "$(dirname "$0")/.."
if [ "${1:-}" = pacemaker ]; then
  scripts/setup.sh --peer
  npm run --silent compile
  exec node --enable-source-maps dist/test/conformance/pacemaker/main.js "${@:2}"
fi
if [ "${1:-}" = scheduler ]; then
  scripts/setup.sh --build
  npm run --silent compile
  exec node --enable-source-maps dist/test/conformance/scheduler/main.js "${@:2}"
fi
if [ "${1:-}" = contract ]; then
  npm run --silent build
  exec node --enable-source-maps dist/test/conformance/contract/main.js
fi
if [ "${1:-}" = import ]; then
  scripts/setup.sh --import
  npm run --silent compile
  exec node --enable-source-maps dist/test/conformance/import/main.js "${@:2}"
fi
scripts/setup.sh --test
npm run --silent build
# npm may be killed without a word: this ends with it
exec setpriv --pdeathsig TERM node --enable-source-maps dist/test/conformance/ocf/main.js "$@"
