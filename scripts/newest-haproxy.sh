#!/bin/bash
# Prints the path of the newest HAProxy program in Debian's unstable and experimental suites, and downloads it first if
# necessary. It is kept in $QUORATE_LAB_CACHE (default /var/cache/quorate-lab). Delete it to get a newer one.
set -euo pipefail

cache=${QUORATE_LAB_CACHE:-/var/cache/quorate-lab}
program=$cache/newest-haproxy

download() {
  local mirror suite version
  # shellcheck disable=SC2016 # apt expands the field
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 2>/dev/null | sed -n 1p)
  # Other hosts get the mirror and the keys from the lab's image.
  local image
  image=$("$(dirname "$0")/debian-image.sh" systemd)
  [ -n "$mirror" ] || mirror=$(awk '$1 == "deb" { print $2; exit }' "$image/etc/apt/sources.list")
  mkdir -p "$cache"
  work=$(mktemp -d "$program.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  mkdir -p lists/partial
  for suite in unstable experimental; do
    echo "deb [signed-by=$image/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
  done >sources.list
  local options=(-o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work" -o Acquire::Languages=none -o APT::Sandbox::User=root)
  apt-get "${options[@]}" -qq update
  version=$(apt-cache "${options[@]}" madison haproxy | awk 'NR == 1 { print $3 }')
  apt-get "${options[@]}" -qq download "haproxy=$version"
  dpkg-deb --extract haproxy_*.deb files
  mv files/usr/sbin/haproxy "$program"
}

[ -x "$program" ] || download >&2
echo "$program"
