#!/bin/bash
# koffi.sh x64|arm64: prints the path of koffi's native module for this architecture. npm installs only the module for the
# host, so this downloads another one first, as package-lock.json pins it.
set -euo pipefail
cd "$(dirname "$0")/../.."

directory=node_modules/@koromix/koffi-linux-$1
if [ ! -d "$directory" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  locked="require('./package-lock.json').packages['$directory']"
  archive=$work/$(npm pack --loglevel=error --pack-destination "$work" "${directory#node_modules/}@$(node -p "$locked.version")")
  digest=$(node -p "Buffer.from($locked.integrity.replace('sha512-', ''), 'base64').toString('hex')")
  sha512sum --check --quiet <<<"$digest  $archive" >&2
  mkdir -p "$directory"
  tar -xf "$archive" -C "$directory" --strip-components=1 --no-same-owner
fi
echo "$directory/linux_$1/koffi.node"
