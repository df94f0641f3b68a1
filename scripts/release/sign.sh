#!/bin/bash
# sign.sh KEY FILES REPOSITORY: signs the directory FILES that scripts/release.sh has built with this GnuPG key, and adds
# its .deb packages to the apt repository in the directory REPOSITORY. Publishes nothing.
#
# Never: this runs npm, Node.js or anything that the build has made. Run it from a checkout in which nothing was built.
set -euo pipefail
export LC_ALL=C

fail() {
  echo "sign.sh: $*" >&2
  exit 1
}

[ $# -eq 3 ] || fail "usage: sign.sh KEY FILES REPOSITORY"
key=$1 files=$2 repository=$3
for tool in apt-ftparchive:apt-utils gpg:gnupg gpgv:gpgv; do
  command -v "${tool%:*}" >/dev/null || fail "${tool%:*} not found (as root: apt-get install ${tool#*:})"
done
(cd "$files" && sha256sum quorate* | sort -k 2 | cmp --silent - SHA256SUMS) ||
  fail "the files in $files differ from those in its SHA256SUMS; build the release again"

"$(dirname "$0")/apt-repository.sh" "$repository" "$key" "$files"/quorate*.deb
gpg --quiet --yes --local-user "$key" --armor --detach-sign "$files/SHA256SUMS"
cat "$files/SHA256SUMS"
