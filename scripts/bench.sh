#!/bin/bash
# npm run bench -- NAME [OPTION...]: installs missing packages, builds, and runs one benchmark of lab/bench.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ "${1:-}" = scheduler ]; then
  shift
  scripts/setup.sh --peer
  bench=scheduler/main.js
elif [[ ${1:-} =~ ^(etcd|routed|sites)$ ]]; then
  scripts/setup.sh --test
  bench=main.js
elif [ "${1:-}" = provider ]; then
  scripts/setup.sh --cloud
  bench=main.js
elif [ "${1:-}" = gate ]; then
  scripts/setup.sh --bench
  bench=main.js
elif [[ ${1:-} =~ ^(idle|unit)$ ]]; then
  scripts/setup.sh --systemd
  bench=main.js
elif [ "${1:-}" = peers ]; then
  shift
  scripts/setup.sh --bench
  bench=peers/main.js
else
  scripts/setup.sh
  bench=main.js
fi
npm run --silent build
# Exit if npm is killed.
exec setpriv --pdeathsig TERM node --enable-source-maps "dist/lab/bench/$bench" "$@"
