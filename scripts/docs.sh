#!/bin/sh
# npm run docs [-- --serve]: builds the documentation site in dist/docs, and fails on a broken link. With --serve, it
# then serves the site on localhost. DOCS_BASE is the path under which the site will be published (default: /).
set -eu
cd "$(dirname "$0")/.."
case $* in
  "" | --serve) ;;
  *)
    echo "usage: npm run docs [-- --serve]" >&2
    exit 64
    ;;
esac

# VitePress checks that pages exist. This test also checks anchors, and links to other files.
scripts/setup.sh --build
npm run --silent compile
node --test --test-reporter=spec dist/test/unit/project/markdown-links.test.js

site=scripts/docs
npm install --prefix "$site" --no-save --loglevel=error
rm -rf "$site/dist"
mkdir "$site/dist"
find ./*.md docs examples benchmarks deploy \( -name '*.md' -o -name '*.svg' -o -name '*.png' \) \
  -exec cp --parents -t "$site/dist" {} +
"$site/node_modules/.bin/vitepress" build "$site"
echo "The site is in dist/docs."
[ $# -eq 0 ] || exec "$site/node_modules/.bin/vitepress" preview "$site" --host 127.0.0.1
