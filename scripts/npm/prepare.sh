#!/bin/bash
# npm's `prepare` script: builds the files that package.json lists, for `npm pack` and for an installation from git.
# shellcheck disable=SC2154 # npm sets the variables npm_*
set -euo pipefail
cd "$(dirname "$0")/../.."
# Standard output belongs to `npm pack`, which prints the name of the tarball there.
exec >&2

is_temporary_clone() { [[ $PWD == */_cacache/tmp/git-clone* ]]; }

# For `npm install -g GIT-URL`, npm 10 and 11 run `npm install` in a temporary clone. That command inherits --global, and
# replaces the package's directory with a link to the clone. npm would unpack the package there, and delete the clone.
restore_package_directory() {
  local directory=${npm_config_global_prefix:-}/lib/node_modules/quorate
  is_temporary_clone && [[ -L $directory && $directory -ef . ]] || return 0
  rm "$directory"
  mkdir "$directory"
}

# npm also runs this script after every `npm install` in a checkout or clone. It names a source only when it packs one.
is_packing() {
  [[ ${npm_command:-} == pack || ${npm_package_resolved:-null} != null ]]
}

# `npm install -g .` links the checkout.
is_linking() { [ "${npm_config_global:-}" = true ] && ! is_temporary_clone; }

is_packing || is_linking || exit 0
restore_package_directory
# The commands below must not inherit the options of the one that packs.
unset npm_package_resolved npm_config_{global,location,dry_run,json,omit,pack_destination}
export npm_config_include=dev
scripts/setup.sh --build
# A tarball may be installed on another machine.
if [ "${npm_command:-}" = pack ]; then
  for architecture in x64 arm64; do
    scripts/package/koffi.sh $architecture >/dev/null ||
      echo "prepare.sh: warning: koffi's module for $architecture could not be downloaded, so the tarball will not run there"
  done
fi
npm run --silent build:unchecked
node dist/scripts/npm/main.js
