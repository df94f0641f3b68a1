#!/bin/bash
# package.sh [--deb] [--rpm] [--sbom] [--pinned] [--fast] [DIRECTORY]: packages the last build into DIRECTORY (default:
# dist), and prints the path of each file. The default is --deb. --fast compresses less. Does not need root.
# `npm run package` builds first.
#
# The packages contain the Node.js executable $QUORATE_NODE (default: the one in PATH), and have its architecture.
# --pinned fetches and uses the one that releases contain. Any other major version makes a development build.
#
# The same sources, Node.js and packaging tools give the same bytes. Files get the time $SOURCE_DATE_EPOCH, by default
# that of the last commit.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/package/runtime.sh
export LC_ALL=C.UTF-8 TZ=UTC

fail() {
  echo "package.sh: $*" >&2
  exit 1
}

formats=() fast='' pinned='' output=dist
for argument; do
  case $argument in
    --deb | --rpm | --sbom) formats+=("${argument#--}") ;;
    --pinned) pinned=yes ;;
    --fast) fast=yes ;;
    -*) fail "unknown option $argument; usage: package.sh [--deb] [--rpm] [--sbom] [--pinned] [--fast] [DIRECTORY]" ;;
    *) output=$argument ;;
  esac
done
[ -d "$output" ] || fail "$output is not a directory"
output=$(realpath "$output")
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

if [ -n "$pinned" ]; then
  echo "package.sh: fetching and compressing the pinned Node.js, which takes a few minutes" >&2
  archive=$(scripts/release/runtimes.sh "$(node -p process.arch)")
  mkdir "$work/nodejs"
  tar -xf "$archive" -C "$work/nodejs" --strip-components=1 --no-same-owner
  node=$work/nodejs/bin/node
elif [[ ${QUORATE_NODE:-} == */* ]]; then
  node=$(realpath -e "$QUORATE_NODE")
else
  node=$("${QUORATE_NODE:-node}" -p process.execPath)
fi
scripts/package/check-node.sh "$node"
node_version=$(runtime_version "$node")
[ "${node_version%%.*}" -ge 20 ] || fail "$node is version $node_version, but Quorate needs Node.js 20 or newer"
node_architecture=$(runtime_architecture "$node")
case $node_architecture in
  x64) deb_architecture=amd64 rpm_architecture=x86_64 ;;
  arm64) deb_architecture=arm64 rpm_architecture=aarch64 ;;
esac

version=$(node -p 'require("./package.json").version')
supported_major=$(node -p 'require("./package.json").bundledNodejs.major')
runtime_note="This package contains its own copy of Node.js $node_version."
if [ "${node_version%%.*}" != "$supported_major" ]; then
  # A tilde sorts before the release, which therefore replaces this package.
  version+='~dev'
  runtime_note="This is a development build: it contains the unsupported Node.js $node_version."
  echo "package.sh: making a development build, because Node.js $node_version is not of the supported line" \
    "$supported_major; for production, add --pinned" >&2
fi

# dpkg-shlibdeps and rpm's generators would look at the host's libraries, which may be of another release or architecture.
debian_dependencies() {
  printf 'libc6 (>= %s)' "$(glibc_version "${binaries[@]}")"
  system_libraries "${binaries[@]}" |
    sed -n 's/^libatomic\..*/, libatomic1/p; s/^libgcc_s\..*/, libgcc-s1/p; s/^libstdc++\..*/, libstdc++6/p' | tr -d '\n'
}

rpm_dependencies() {
  printf 'libc.so.6(GLIBC_%s)(64bit)' "$(glibc_version "${binaries[@]}")"
  system_libraries "${binaries[@]}" | sed 's/.*/, &()(64bit)/' | tr -d '\n'
}

debian_changelog() {
  printf 'quorate (%s) unstable; urgency=medium\n\n  * The changes are listed in NEWS.gz.\n\n -- %s  %s\n' "$version" \
    "$(sed -n 's/^Maintainer: //p' deploy/debian/control)" "$(date -R -d "@$SOURCE_DATE_EPOCH")"
}

set_times() {
  find "$1" -exec touch --no-dereference -d "@$SOURCE_DATE_EPOCH" {} +
}

# In KiB, as deb-substvars(5) defines it. The sizes that du reports depend on the file system.
installed_size() {
  find "$1" -printf '%y %s\n' | awk '{ size += $1 == "d" ? 1 : int(($2 + 1023) / 1024) } END { print size }'
}

build_deb() {
  local root=$work/debian file=$output/quorate_${version}_$deb_architecture.deb
  cp -al "$work/root" "$root"
  install -D -m 644 deploy/debian/lintian-overrides "$root/usr/share/lintian/overrides/quorate"
  install -D -t "$root/DEBIAN" deploy/debian/{postinst,prerm,postrm}
  debian_changelog | gzip -9n >"$root/usr/share/doc/quorate/changelog.gz"
  (cd "$root" && find usr -type f -exec md5sum {} + | sort -k 2) >"$root/DEBIAN/md5sums"
  sed -e "s/@VERSION@/$version/; s/@RUNTIME_NOTE@/$runtime_note/; s/@ARCHITECTURE@/$deb_architecture/" \
    -e "s/@LIBRARIES@/$(debian_dependencies)/; s/@SIZE@/$(installed_size "$work/root")/" \
    deploy/debian/control >"$root/DEBIAN/control"
  set_times "$root"
  dpkg-deb --root-owner-group -Zxz ${fast:+-Zgzip -z1} --build "$root" "$work/package.deb" >/dev/null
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
  (rpm_file_list) | sort >"$work/files"
  # deb-systemd-invoke is systemctl with Debian's policy for starting services. In a spec file, % begins a macro.
  for script in postinst prerm postrm; do
    sed '1d; s/deb-systemd-invoke/systemctl/; s/%/%%/g' "deploy/debian/$script" >"$work/$script"
  done
  set_times "$work/root"
  rpmbuild -bb --quiet --target "$rpm_architecture-linux" \
    --define "_topdir $work/rpm" --define "_rpmdir $work/rpm" --define "_dbpath $work/rpm/db" \
    --define "work $work" --define "quorate_version $version" --define "node_version $node_version" \
    --define "runtime_note $runtime_note" --define "libraries $(rpm_dependencies)" \
    --define "_binary_payload $payload" deploy/rpm/quorate.spec >"$work/rpmbuild.log" 2>&1 ||
    fail "rpmbuild failed: $(cat "$work/rpmbuild.log")"
  for file in "$work"/rpm/*/*.rpm; do
    mv "$file" "$output"
    echo "$output/${file##*/}"
  done
}

build_sbom() {
  local file=$output/quorate_${version}_$deb_architecture.cdx.json
  cp "$work/root/usr/share/quorate/sbom.cdx.json" "$file"
  echo "$file"
}

scripts/package/stage.sh "$work/root" "$node" "$version"
mapfile -t binaries < <(find "$work/root/usr/lib/quorate" -type f \( -name node -o -name '*.so.*' -o -name '*.node' \))
for format in "${formats[@]:-deb}"; do "build_$format"; done
