#!/bin/bash
# apt-repository.sh DIRECTORY KEY [PACKAGE...]: adds packages to the apt repository in DIRECTORY, which is created if
# necessary, and signs it with this GnuPG key. Earlier versions stay available, so that a node can go back.
#
# The repository has the suite `stable` with the component `main`. Its public key is DIRECTORY/quorate.gpg.
set -euo pipefail
export LC_ALL=C TZ=UTC

directory=$1 key=$2
shift 2
pool=$directory/pool/main/q/quorate
for package; do
  if [ -e "$pool/${package##*/}" ] && ! cmp --silent "$package" "$pool/${package##*/}"; then
    echo "apt-repository.sh: $directory has another ${package##*/}; a published version must not change" >&2
    exit 1
  fi
done
for package; do install -D -m 644 -t "$pool" "$package"; done

cd "$directory"
suite=dists/stable
rm -rf "$suite"
for architecture in amd64 arm64; do
  index=$suite/main/binary-$architecture/Packages
  mkdir -p "${index%/*}"
  apt-ftparchive --arch "$architecture" packages pool >"$index"
  gzip -9nk "$index"
done
options=()
for field in Origin=Quorate Label=Quorate Suite=stable Codename=stable Components=main 'Architectures=amd64 arm64'; do
  options+=(-o "APT::FTPArchive::Release::$field")
done
release=$(apt-ftparchive "${options[@]}" release "$suite")
echo "$release" >"$suite/Release"
gpg --quiet --local-user "$key" --digest-algo SHA512 --clearsign --output "$suite/InRelease" "$suite/Release"
gpg --export --export-options export-minimal "$key" >quorate.gpg
