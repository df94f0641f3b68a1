#!/bin/bash
# package.sh [--deb] [--rpm] [--fast] [DIRECTORY]: packages the last build into DIRECTORY (default: dist), and prints
# the path of each package. The default is --deb. --fast compresses less. Does not need root. `npm run package` builds
# first.
#
# The packages contain the Node.js executable $QUORATE_NODE (default: the one in PATH), and have its architecture.
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
  echo "package.sh: $*" >&2
  exit 1
}

formats=() fast='' output=dist
for argument; do
  case $argument in
    --deb | --rpm) formats+=("${argument#--}") ;;
    --fast) fast=yes ;;
    -*) fail "unknown option $argument; usage: package.sh [--deb] [--rpm] [--fast] [DIRECTORY]" ;;
    *) output=$argument ;;
  esac
done
[ -d "$output" ] || fail "$output is not a directory"
output=$(realpath "$output")
version=$(node -p 'require("./package.json").version')
node=$("${QUORATE_NODE:-node}" -p process.execPath)
node_version=$("$node" -p process.versions.node)
[ "${node_version%%.*}" -ge 20 ] || fail "$node is version $node_version, but Quorate needs Node.js 20 or newer"
scripts/package/check-node.sh "$node"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

# Prints the Debian packages, with minimum versions, of the libraries that Node.js needs.
library_dependencies() {
  touch "$work/debian/control"
  (cd "$work" && dpkg-shlibdeps --warnings=0 -O debian/quorate/usr/lib/quorate/bin/node) | sed -n 's/^shlibs:Depends=//p'
}

debian_changelog() {
  printf 'quorate (%s) unstable; urgency=medium\n\n  * The changes are listed in NEWS.gz.\n\n -- %s  %s\n' "$version" \
    "$(sed -n 's/^Maintainer: //p' deploy/debian/control)" "$(date -R -r CHANGELOG.md)"
}

build_deb() {
  command -v dpkg-shlibdeps >/dev/null || fail "dpkg-shlibdeps not found (as root: apt-get install dpkg-dev)"
  local root=$work/debian/quorate architecture libraries file
  architecture=$(dpkg --print-architecture)
  file=$output/quorate_${version}_$architecture.deb
  mkdir "$work/debian"
  cp -al "$work/root" "$root"
  install -D -m 644 deploy/debian/lintian-overrides "$root/usr/share/lintian/overrides/quorate"
  install -D -t "$root/DEBIAN" deploy/debian/{postinst,prerm,postrm}
  debian_changelog | gzip -9n >"$root/usr/share/doc/quorate/changelog.gz"
  libraries=$(library_dependencies)
  (cd "$root" && find usr -type f -exec md5sum {} + | sort -k 2) >"$root/DEBIAN/md5sums"
  sed -e "s/@VERSION@/$version/; s/@NODE@/$node_version/; s/@ARCHITECTURE@/$architecture/; s/@LIBRARIES@/$libraries/" \
    -e "s/@SIZE@/$(du -sk --apparent-size "$root" | cut -f 1)/" deploy/debian/control >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group ${fast:+-Zgzip -z1} --build "$root" "$work/package.deb" >/dev/null
  # Compression is slow. An interrupted build must not leave a truncated package, or destroy the previous one.
  mv "$work/package.deb" "$file"
  echo "$file"
}

# Lists the staged files, and the directories that belong to no other package.
rpm_file_list() {
  cd "$work/root"
  find . -type d \( -path '*/quorate*' -o -path './etc/*' -o -name pacemaker \) -printf '%%dir "/%P"\n'
  find . ! -type d \( -path '*/licenses/*' -printf '%%license ' -o -true \) -printf '"/%P"\n'
}

build_rpm() {
  command -v rpmbuild >/dev/null || fail "rpmbuild not found (as root: apt-get install rpm, or dnf install rpm-build)"
  local payload=w6.xzdio script
  [ -z "$fast" ] || payload=w1.zstdio
  (rpm_file_list) >"$work/files"
  # deb-systemd-invoke is systemctl with Debian's policy for starting services. In a spec file, % begins a macro.
  for script in postinst prerm postrm; do
    sed '1d; s/deb-systemd-invoke/systemctl/; s/%/%%/g' "deploy/debian/$script" >"$work/$script"
  done
  rpmbuild -bb --quiet --define "_topdir $work/rpm" --define "_rpmdir $work/rpm" --define "_dbpath $work/rpm/db" \
    --define "work $work" --define "quorate_version $version" --define "node_version $node_version" \
    --define "_binary_payload $payload" deploy/rpm/quorate.spec >&2
  for file in "$work"/rpm/*/*.rpm; do
    mv "$file" "$output"
    echo "$output/${file##*/}"
  done
}

scripts/package/stage.sh "$work/root" "$node"
for format in "${formats[@]:-deb}"; do "build_$format"; done
