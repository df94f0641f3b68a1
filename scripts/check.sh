#!/bin/sh
# npm run check: the static checks that every change must pass.
set -eu
cd "$(dirname "$0")/.."
scripts/setup.sh --check

npm run --silent compile
npx --no-install tsc -p src/web/dashboard
npx --no-install biome ci --colors=off --reporter=summary .
node scripts/check-advice.js
npm run --silent check:imports
npm run --silent check:unused
node dist/scripts/reference/main.js --check
if command -v shellcheck >/dev/null 2>&1; then
  git ls-files bin/quorate-certbot resource-agents alert-agents provider-drivers scripts deploy systemd examples/aws-driver lab/manual lab/programs .ci/run | while read -r file; do
    case $(head -n 1 "$file") in '#!/bin/sh' | '#!/bin/bash' | '# shellcheck shell='*) shellcheck -x "$file" ;; esac
  done
fi
perl -Mstrict -Mwarnings=FATAL,all -e 'eval join "", <> or die $@' bin/agent-call
if command -v actionlint >/dev/null 2>&1; then actionlint; fi

node --test dist/test/unit/project/purity.test.js
