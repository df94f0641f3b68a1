#!/bin/bash
# stage.sh ROOT VERSION ARCHITECTURE [NODE]: copies the last build and the Node.js executable NODE into ROOT, as both
# package formats install them. Without NODE, the programs run on /usr/bin/node.
#
# The programs go to /usr/lib/quorate, in the layout of this checkout. Only those whose names begin with
# "quorate" have a link in /usr/sbin. deploy/link-commands adds the others on a host without Pacemaker.
set -euo pipefail
cd "$(dirname "$0")/../.."
. scripts/package/runtime.sh

root=$1 version=$2 arch=$3 node=${4:-}
home=$root/usr/lib/quorate doc=$root/usr/share/doc/quorate units=$root/usr/lib/systemd/system
mkdir -p "$home" "$doc/licenses" "$units" "$root"/{etc/quorate,usr/sbin,var/lib/quorate}

copy_programs() {
  cp -a --parents package.json bin dist/{bundles,dashboard} resource-agents alert-agents provider-drivers "$home"
  # Installed files do not change, so commands can skip the check for a stale bundle.
  sed -i 's/"made":[0-9]*,"inputs":\[[^]]*\]/"made":0,"inputs":[]/' "$home"/dist/bundles/*.json
  # A code cache is valid only for the Node.js that wrote it, and is not reproducible. postinst writes new ones.
  rm "$home"/dist/bundles/*.cache
  rm "$home"/resource-agents/fence_lab
  find "$home/bin" -type f -exec sed -i '1s|^#!/usr/bin/env node$|#!/usr/lib/quorate/bin/node|' {} +
}

# koffi cannot be bundled, because it is native. Bundles load only its module for this architecture.
copy_koffi() {
  local module=node_modules/@koromix/koffi-linux-$arch
  [ -d "$module" ] || download_npm_package "$module"
  cp --parents "$module/linux_$arch/koffi.node" "$home"
}

# npm installs only the modules for the host's architecture. This adds another one, as package-lock.json pins it.
download_npm_package() {
  local directory=$1 locked="require('./package-lock.json').packages['$1']" archive digest
  archive=$root/$(npm pack --silent --pack-destination "$root" "${directory#node_modules/}@$(node -p "$locked.version")")
  digest=$(node -p "Buffer.from($locked.integrity.replace('sha512-', ''), 'base64').toString('hex')")
  sha512sum --check --quiet <<<"$digest  $archive" >&2
  mkdir -p "$directory"
  tar -xf "$archive" -C "$directory" --strip-components=1 --no-same-owner
  rm "$archive"
}

# The license is beside bin/ in a release archive, and among the documentation in NodeSource's packages.
copy_nodejs() {
  local prefix=${node%/*/*} license
  cp "$node" "$home/bin/node"
  runtime_files "$node" | tail -n +2 | xargs -r -d '\n' install -D -m 644 -t "$home/lib"
  for license in "${QUORATE_NODE_LICENSE:-}" "$prefix"/{,share/doc/nodejs/,share/doc/node/}LICENSE; do
    if grep -qs '^Node.js is licensed' "$license"; then
      cp "$license" "$doc/licenses/nodejs"
      return
    fi
  done
  echo "the license of $node was not found: set QUORATE_NODE_LICENSE to its LICENSE file" >&2
  exit 1
}

# The symbols are a quarter of the runtime. Those that native modules need are kept.
strip_nodejs() {
  local strip=strip
  [ "$arch" = "$(node -p process.arch)" ] || strip=$(sed 's/x64/x86_64/; s/arm64/aarch64/' <<<"$arch")-linux-gnu-strip
  if command -v "$strip" >/dev/null; then
    find "$home" -maxdepth 2 -type f \( -name node -o -name '*.so.*' \) -exec "$strip" {} +
  else
    echo "stage.sh: warning: $strip not found, so Node.js is packaged with its symbols" >&2
  fi
}

link_commands() {
  for file in bin/quorate*.js; do ln -s "../lib/quorate/$file" "$root/usr/sbin/$(basename "$file" .js)"; done
  ln -s ../lib/quorate/bin/quorate-certbot "$root/usr/sbin"
  cp deploy/link-commands "$home"
}

copy_units() {
  # postinst creates this copy. The daemon starts its workers with its own executable, so that must be the copy's too.
  local runtime=/usr/lib/quorate-runtime/current/bin
  cp systemd/*.{service,target,timer} "$units"
  sed -i "s|^ExecStart=quorated|ExecStart=$runtime/node $runtime/quorated.js|" "$units/quorated.service"
  install -D -t "$root/usr/lib/systemd/system-generators" systemd/quorate-generator
}

copy_documentation() {
  local runtime=()
  [ -z "$node" ] || runtime=("$(runtime_version "$node")" "${node%/*/*}")
  cp -r README.md ARCHITECTURE.md CONTRIBUTING.md SECURITY.md NOTICE benchmarks docs examples deploy/debian/copyright "$doc"
  gzip -9n <CHANGELOG.md >"$doc/NEWS.gz"
  node dist/scripts/package/main.js "$root" "$version" "$arch" "${runtime[@]}"
}

copy_programs
copy_koffi
if [ -n "$node" ]; then
  copy_nodejs
  strip_nodejs
else
  # Absolute, because postinst copies the link to another depth.
  ln -s /usr/bin/node "$home/bin/node"
fi
link_commands
copy_units
copy_documentation
install -D -m 644 -t "$root/usr/share/quorate" deploy/prometheus/quorate-alerts.yml deploy/grafana/quorate-dashboard.json
chmod -R u=rwX,go=rX "$root"
chmod 750 "$root/var/lib/quorate"
