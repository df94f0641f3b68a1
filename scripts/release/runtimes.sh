#!/bin/bash
# runtimes.sh [x64|arm64]: fetches the Node.js archives that deploy/nodejs/SHA256SUMS pins, or the one for this
# architecture, and prints their paths. They are verified, and kept in ~/.cache/quorate.
#
# An archive comes from conda-forge if deploy/nodejs has a list of packages with its name, otherwise from nodejs.org.
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() {
  echo "runtimes.sh: $*" >&2
  exit 1
}

cache=${XDG_CACHE_HOME:-$HOME/.cache}/quorate
pins=$(grep -e "-linux-${1:-}" deploy/nodejs/SHA256SUMS) ||
  fail "deploy/nodejs/SHA256SUMS pins no Node.js${1:+ for $1}; see \"Pin a runtime\" in docs/internals/release-build.md"
mkdir -p "$cache"
partial=$(mktemp "$cache/partial.XXXXXX")
trap 'rm -f "$partial"' EXIT

digest_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

while read -r digest name <&3; do
  if [ ! -f "$cache/$name" ] || [ "$(digest_of "$cache/$name")" != "$digest" ]; then
    list=deploy/nodejs/${name%.tar}.txt
    if [ -f "$list" ]; then
      scripts/release/conda-runtime.sh "$list" "$partial"
    else
      curl --fail --silent --show-error --location --output "$partial" "https://nodejs.org/dist/$(cut -d - -f 2 <<<"$name")/$name"
    fi
    [ "$(digest_of "$partial")" = "$digest" ] || fail "$name has the checksum $(digest_of "$partial"), but $digest is pinned"
    mv "$partial" "$cache/$name"
  fi
  echo "$cache/$name"
done 3<<<"$pins"
