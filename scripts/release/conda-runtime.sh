#!/bin/bash
# conda-runtime.sh LIST ARCHIVE: assembles a Node.js for x86-64 from the conda-forge packages in LIST, one
# NAME=VERSION=BUILD per line. The same list always gives the same archive. Needs micromamba.
#
# The archive is laid out like those of nodejs.org, plus the shared libraries in lib/ and the list PACKAGES.
set -euo pipefail
export LC_ALL=C

list=$1 archive=$2
if ! command -v micromamba >/dev/null; then
  echo "conda-runtime.sh: micromamba not found; it is needed to fetch Node.js from conda-forge" >&2
  exit 1
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
environment=$work/environment runtime=$work/node

# OpenSSL reads its configuration and modules from below the prefix, which must therefore belong to root on the nodes.
mapfile -t packages <"$list"
micromamba create --quiet --yes --prefix "$environment" --relocate-prefix /usr/lib/quorate --platform linux-64 \
  --override-channels --channel conda-forge --no-deps "${packages[@]}" >&2

# copy_libraries FILE: copies the libraries of the environment that an ELF file needs, directly or not.
copy_libraries() {
  local library
  for library in $(readelf --dynamic "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'); do
    if [ -e "$environment/lib/$library" ] && [ ! -e "$runtime/lib/$library" ]; then
      install -D -m 644 "$environment/lib/$library" "$runtime/lib/$library"
      copy_libraries "$runtime/lib/$library"
    fi
  done
}

# package_fields NAME FIELD...: prints fields of an installed package's record, separated by tabs.
package_fields() {
  node -p 'const [file, ...fields] = process.argv.slice(1); fields.map((field) => require(file)[field]).join("\t")' \
    "$environment/conda-meta/${1//=/-}.json" "${@:2}"
}

print_license() {
  local directory
  directory=$(package_fields "$1" extracted_package_dir)
  find "$directory"/{info,share} -path '*/licenses/*' -type f 2>/dev/null | sort | xargs -r -d '\n' cat || true
}

install -D "$environment/bin/node" "$runtime/bin/node"
install -D -m 644 {"$environment","$runtime"}/include/node/node_version.h
copy_libraries "$runtime/bin/node"
for package in "${packages[@]}"; do
  package_fields "$package" name version build license >>"$runtime/PACKAGES"
  printf '\n---- %s from conda-forge, under the license %s\n\n' "$package" "$(package_fields "$package" license)"
  print_license "$package"
done >"$runtime/LICENSE"
tar --create --file "$archive" --directory "$work" --format=ustar --sort=name --mtime=@0 --owner=0 --group=0 \
  --numeric-owner --mode=u=rwX,go=rX,a-s node
