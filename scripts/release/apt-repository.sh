#!/bin/bash
# apt-repository.sh DIRECTORY KEY [PACKAGE...]: adds packages to the apt repository in DIRECTORY, which is created if
# necessary, and signs it with this GnuPG key. Earlier versions stay available, so that a node can go back.
#
# The repository has the suite `stable`. Its component `main` has the package for the distribution's Node.js, and `bundled`
# the one with its own. Its public key is DIRECTORY/quorate.gpg.
#
# An existing repository comes back from a web server, so none of it is trusted, not even its public key. Nothing is
# changed unless each file in its pool is one of the PACKAGEs, or is covered by an earlier signature of KEY.
set -euo pipefail
export LC_ALL=C TZ=UTC

SUITE=dists/stable INDEXES=({main,bundled}/binary-{amd64,arm64}/Packages)

fail() {
  echo "apt-repository.sh: $*" >&2
  exit 1
}

digest_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

# Prints the paths of a package in the repository. quorate-pacemaker-compat is in both components.
pool_paths() {
  [[ ${1##*/} == *+bundled_* ]] || echo "pool/main/q/quorate/${1##*/}"
  [[ ${1##*/} != *+bundled_* && $1 != *_all.deb ]] || echo "pool/bundled/q/quorate/${1##*/}"
}

# Prints `DIGEST PATH` for each package that the repository's signature covers.
signed_packages() {
  local index
  [ -e "$directory/$SUITE/InRelease" ] || return 0
  gpgv --quiet --keyring "$work/quorate.gpg" --output "$work/signed" "$directory/$SUITE/InRelease" ||
    fail "$directory/$SUITE/InRelease is not signed with the key $fingerprint; restore the repository from a trusted copy"
  for index in "${INDEXES[@]}"; do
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
    digest=$(digest_of "$package")
    while IFS= read -r file; do
      [ "${trusted[$file]:-$digest}" = "$digest" ] || fail "$directory has another ${file##*/}; a published version must not change"
      trusted[$file]=$digest
    done < <(pool_paths "$package")
  done
  mkdir -p "$directory/pool"
  find "$directory/pool" -type f -printf 'pool/%P\0' >"$work/pool"
  while IFS= read -r -d '' file; do
    [ "${trusted[$file]:-}" = "$(digest_of "$directory/$file")" ] ||
      fail "no earlier signature covers ${file@Q} in $directory; find out who has put it there, and restore or remove it"
  done <"$work/pool"
}

write_suite() {
  local component binaries index field options=()
  for index in "${INDEXES[@]}"; do
    IFS=/ read -r component binaries _ <<<"$index"
    mkdir -p "$work/suite/${index%/*}" "$directory/pool/$component"
    (cd "$directory" && apt-ftparchive --arch "${binaries#binary-}" packages "pool/$component") >"$work/suite/$index"
    gzip -9nk "$work/suite/$index"
  done
  for field in Origin=Quorate Label=Quorate Suite=stable Codename=stable "Components=main bundled" "Architectures=amd64 arm64"; do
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
for package; do
  pool_paths "$package" | while IFS= read -r file; do install -D -m 644 "$package" "$directory/$file"; done
done
# The earlier signature stays until the new one exists, so that a run can be repeated after a failure.
write_suite
mkdir -p "$directory/dists"
rm -rf "${directory:?}/$SUITE"
mv "$work/suite" "$directory/$SUITE"
mv "$work/quorate.gpg" "$directory"
