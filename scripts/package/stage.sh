#!/bin/bash
# stage.sh ROOT NODE: copies the last build and the Node.js executable NODE into ROOT, as both packages install them.
#
# The programs go to /usr/lib/quorate, in the layout of this checkout, and are linked from /usr/sbin like Pacemaker's.
set -euo pipefail
cd "$(dirname "$0")/../.."

root=$1 node=$2
home=$root/usr/lib/quorate doc=$root/usr/share/doc/quorate units=$root/usr/lib/systemd/system
mkdir -p "$home" "$doc/licenses" "$units" "$root"/{etc/quorate,etc/corosync/uidgid.d,usr/sbin,usr/lib/pacemaker,var/lib/quorate}

copy_programs() {
  cp -a --parents package.json bin dist/{bundles,dashboard} resource-agents alert-agents "$home"
  # Installed files do not change, so commands can skip the check for a stale bundle.
  sed -i 's/"inputs":\[[^]]*\]/"inputs":[]/' "$home"/dist/bundles/*.json
  # A code cache is valid only for the Node.js that wrote it.
  "$node" bin/code-cache.js "$home/dist/bundles"
  rm "$home"/resource-agents/fence_lab
  find "$home/bin" -type f -exec sed -i '1s|^#!/usr/bin/env node$|#!/usr/lib/quorate/bin/node|' {} +
}

# koffi cannot be bundled, because it is native. Only its loader and the module for this architecture are needed.
copy_koffi() {
  local arch
  arch=$("$node" -p process.arch)
  cp --parents node_modules/koffi/{package.json,index.cjs,src/koffi/index.cjs,src/koffi/src/static.cjs} \
    node_modules/@koromix/koffi-linux-"$arch"/{package.json,index.js,linux_"$arch"/koffi.node} "$home"
}

# The license is beside bin/ in a release archive, and among the documentation in NodeSource's packages.
copy_nodejs() {
  local prefix=${node%/*/*} license
  cp "$node" "$home/bin/node"
  for license in "${QUORATE_NODE_LICENSE:-}" "$prefix"/{,share/doc/nodejs/,share/doc/node/}LICENSE; do
    if grep -qs '^Node.js is licensed' "$license"; then
      cp "$license" "$doc/licenses/nodejs"
      return
    fi
  done
  echo "the license of $node was not found: set QUORATE_NODE_LICENSE to its LICENSE file" >&2
  exit 1
}

link_commands() {
  node -p 'Object.entries(require("./package.json").bin).flat().join("\n")' |
    while read -r command && read -r file; do ln -s "../lib/quorate/$file" "$root/usr/sbin/$command"; done
  for file in bin/pacemaker/*; do ln -s "../quorate/$file" "$root/usr/lib/pacemaker"; done
}

copy_units() {
  # postinst creates this copy. The daemon starts its workers with its own executable, so that must be the copy's too.
  local runtime=/usr/lib/quorate-runtime/current/bin
  cp systemd/*.{service,target} "$units"
  sed -i "s|^ExecStart=quorated|ExecStart=$runtime/node $runtime/quorated.js|" "$units/quorated.service"
  install -D -t "$root/usr/lib/systemd/system-generators" systemd/quorate-generator
}

copy_documentation() {
  cp -r README.md ARCHITECTURE.md CONTRIBUTING.md SECURITY.md NOTICE benchmarks docs examples deploy/debian/copyright "$doc"
  gzip -9n <CHANGELOG.md >"$doc/NEWS.gz"
  node dist/scripts/package/main.js "$root"
}

copy_programs
copy_koffi
copy_nodejs
link_commands
copy_units
copy_documentation
install -D -m 644 -t "$root/usr/share/quorate" deploy/prometheus/quorate-alerts.yml deploy/grafana/quorate-dashboard.json
chmod -R u=rwX,go=rX "$root"
chmod 750 "$root/var/lib/quorate"
