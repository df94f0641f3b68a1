#!/bin/bash
# apt-repository.sh DIRECTORY KEY [PACKAGE...]: adds packages to the apt repository in DIRECTORY, which is created if
# necessary, and signs it with this GnuPG key. Earlier versions stay available, so that a node can go back.
#
# The repository has the suite `stable` with the component `main`. Its public key is DIRECTORY/quorate.gpg.
#
# An existing repository comes back from a web server, so none of it is trusted, not even its public key. Nothing is
# changed unless each file in its pool is one of the PACKAGEs, or is covered by an earlier signature of KEY.
set -euo pipefail
export LC_ALL=C TZ=UTC

SUITE=dists/stable POOL=pool/main/q/quorate ARCHITECTURES=(amd64 arm64)

fail() {
  echo "apt-repository.sh: $*" >&2
  exit 1
}

digest_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

# Prints `DIGEST PATH` for each package that the repository's signature covers.
signed_packages() {
  local architecture index
  [ -e "$directory/$SUITE/InRelease" ] || return 0
  gpgv --quiet --keyring "$work/quorate.gpg" --output "$work/signed" "$directory/$SUITE/InRelease" ||
    fail "$directory/$SUITE/InRelease is not signed with the key $fingerprint; restore the repository from a trusted copy"
  for architecture in "${ARCHITECTURES[@]}"; do
    index=main/binary-$architecture/Packages
    grep -qxE " $(digest_of "$directory/$SUITE/$index") +[0-9]+ $index" "$work/signed" ||
      fail "$directory/$SUITE/$index has changed since it was signed; restore the repository from a trusted copy"
    awk '/^Filename: / { file = $2 } /^SHA256: / { digest = $2 } /^$/ { print digest, file }' "$directory/$SUITE/$index"
  done
}

verify_repository() {
  local file package digest
  local -A trusted=()
  file=$(find "$directory/" ! -type f ! -type d -print -quit)
  [ -z "$file" ] || fail "${file@Q} is neither a file nor a directory; find out who has put it there, and remove it"
  signed_packages >"$work/packages"
  while read -r digest file; do trusted[$file]=$digest; done <"$work/packages"
  for package; do
    file=$POOL/${package##*/} digest=$(digest_of "$package")
    [ "${trusted[$file]:-$digest}" = "$digest" ] || fail "$directory has another ${file##*/}; a published version must not change"
    trusted[$file]=$digest
  done
  mkdir -p "$directory/pool"
  find "$directory/pool" -type f -printf 'pool/%P\0' >"$work/pool"
  while IFS= read -r -d '' file; do
    [ "${trusted[$file]:-}" = "$(digest_of "$directory/$file")" ] ||
      fail "no earlier signature covers ${file@Q} in $directory; find out who has put it there, and restore or remove it"
  done <"$work/pool"
}

write_suite() {
  local architecture index field options=()
  for architecture in "${ARCHITECTURES[@]}"; do
    index=$work/suite/main/binary-$architecture/Packages
    mkdir -p "${index%/*}"
    (cd "$directory" && apt-ftparchive --arch "$architecture" packages pool) >"$index"
    gzip -9nk "$index"
  done
  for field in Origin=Quorate Label=Quorate Suite=stable Codename=stable Components=main "Architectures=${ARCHITECTURES[*]}"; do
    options+=(-o "APT::FTPArchive::Release::$field")
  done
  apt-ftparchive "${options[@]}" release "$work/suite" >"$work/Release"
  gpg --quiet --local-user "$fingerprint" --digest-algo SHA512 --clearsign --output "$work/suite/InRelease" "$work/Release"
  mv "$work/Release" "$work/suite"
}

directory=$1 key=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# A name could also match somebody else's public key.
fingerprint=$(gpg --list-secret-keys --with-colons "$key" | awk -F : '$1 == "fpr" && !seen++ { print $10 }') ||
  fail "GnuPG has no secret key '$key'; see gpg --list-secret-keys"
gpg --export --export-options export-minimal "$fingerprint" >"$work/quorate.gpg"

mkdir -p "$directory"
verify_repository "$@"
for package; do install -D -m 644 -t "$directory/$POOL" "$package"; done
# The earlier signature stays until the new one exists, so that a run can be repeated after a failure.
write_suite
mkdir -p "$directory/dists"
rm -rf "${directory:?}/$SUITE"
mv "$work/suite" "$directory/$SUITE"
mv "$work/quorate.gpg" "$directory"
