#!/bin/bash
# package.sh [DIRECTORY]: packages the last build as quorate_VERSION_all.deb in DIRECTORY (default: dist). Does not need
# root. `npm run package` builds first.
#
# The programs go to /usr/lib/quorate, in the layout of this checkout, and are linked from /usr/sbin like Pacemaker's.
set -euo pipefail
cd "$(dirname "$0")/.."

version=$(node -p 'require("./package.json").version')
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
home=$root/usr/lib/quorate doc=$root/usr/share/doc/quorate
mkdir -p "$home" "$doc" "$root"/{DEBIAN,etc/quorate,etc/corosync/uidgid.d,usr/sbin,usr/lib/pacemaker,usr/lib/systemd/system,var/lib/quorate}

copy_programs() {
  cp -a --parents package.json bin dist/{src,bundles} proto/generated resource-agents alert-agents node_modules/.package-lock.json "$home"
  # Installed files do not change, so commands can skip the check for a stale bundle.
  sed -i 's/"inputs":\[[^]]*\]/"inputs":[]/' "$home"/dist/bundles/*.json
  production_packages | xargs cp -a --parents -t "$home"
  # The simulator and the lab fence agent are for developers.
  rm -rf "$home"/dist/src/sim "$home"/resource-agents/fence_lab "$home"/node_modules/*/.[a-z]*
  remove_stale_output
}

# tsc never deletes the output of a source file that was moved or removed.
remove_stale_output() {
  find dist/src -name '*.js' | while read -r file; do
    module=${file#dist/}
    [ -e "${module%.js}.ts" ] || rm -f "$home/$file" "$home/$file.map"
  done
  find "$home/dist" -type d -empty -delete
}

production_packages() {
  node -p 'Object.entries(require("./package-lock.json").packages).flatMap(([path, { dev }]) => (path && !dev ? path : [])).join("\n")'
}

link_commands() {
  node -p 'Object.entries(require("./package.json").bin).flat().join("\n")' |
    while read -r command && read -r file; do ln -s "../lib/quorate/$file" "$root/usr/sbin/$command"; done
  for file in bin/pacemaker/*; do ln -s "../quorate/$file" "$root/usr/lib/pacemaker"; done
}

copy_programs
link_commands
cp systemd/*.{service,target} "$root/usr/lib/systemd/system"
# postinst creates this copy of the programs.
sed -i 's|^ExecStart=quorated|ExecStart=/usr/lib/quorate-runtime/current/bin/quorated.js|' "$root/usr/lib/systemd/system/quorated.service"
install -D -t "$root/usr/lib/systemd/system-generators" systemd/quorate-generator
cp -r README.md ARCHITECTURE.md CONTRIBUTING.md SECURITY.md NOTICE benchmarks docs examples deploy/debian/copyright "$doc"
gzip -9n <CHANGELOG.md >"$doc/changelog.gz"
sed "s/@VERSION@/$version/" deploy/debian/control >"$root/DEBIAN/control"
install deploy/debian/{postinst,prerm,postrm} "$root/DEBIAN"
chmod -R u=rwX,go=rX "$root"
chmod 750 "$root/var/lib/quorate"
dpkg-deb --root-owner-group --build "$root" "${1:-dist}/quorate_${version}_all.deb"
