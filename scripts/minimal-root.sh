#!/bin/bash
# minimal-root.sh COMMAND...: runs a command in a copy of the working tree, on a Debian 12 that has only Node.js, npm and
# git. Needs root. The copy has no ignored files, so the command installs and builds as it would for a newcomer.
#
# Node.js and npm are the host's, as are the Debian mirror, the npm registry and the trusted certificates. The command
# shares the host's network and kernel, so this finds undeclared dependencies but is not a sandbox. Nothing is kept,
# except the empty system (debian-image.sh).
set -euo pipefail
cd "$(dirname "$0")/.."

if [ $# = 0 ]; then
  echo "usage: minimal-root.sh COMMAND..." >&2
  exit 64
fi
if [ "$(id -u)" != 0 ]; then
  echo "minimal-root.sh: run this as root: it creates a Debian system and mounts it" >&2
  exit 77
fi

copy_nodejs() {
  local npm_script
  npm_script=$(realpath "$(command -v npm)")
  install "$(node --print process.execPath)" "$root/usr/local/bin/node"
  mkdir -p "$root/usr/local/lib/node_modules"
  cp -RL "${npm_script%/bin/*}" "$root/usr/local/lib/node_modules/npm"
  for program in npm npx; do ln -s "../lib/node_modules/npm/bin/$program-cli.js" "$root/usr/local/bin/$program"; done
}

copy_network_settings() {
  local file
  for file in /etc/hosts /etc/resolv.conf "$certificates"; do
    [ ! -e "$file" ] || install -m 644 "$file" "$root$file"
  done
  apt-config dump Acquire 2>/dev/null | grep -i '::proxy' >"$root/etc/apt/apt.conf.d/proxy" || true
}

copy_working_tree() {
  mkdir "$root$project"
  # git still lists a file whose deletion has not been staged.
  git ls-files -z --cached --others --exclude-standard |
    tar --create --null --files-from - --ignore-failed-read --warning=no-failed-read |
    tar --extract --no-same-owner --directory "$root$project"
  git -C "$root$project" init --quiet --initial-branch main
  git -C "$root$project" add --all --force
  git -C "$root$project" -c user.name=nobody -c user.email=nobody@localhost -c commit.gpgsign=false \
    commit --quiet --no-verify --message 'The working tree'
}

# Runs as process 1 of the new namespaces. chroot would be simpler, but the labs could not create user namespaces in it.
enter_root() {
  local root=$1 project=$2 directory
  shift 2
  mount --bind "$root" "$root"
  for directory in dev sys; do mount --rbind "/$directory" "$root/$directory"; done
  mount -t proc proc "$root/proc"
  pivot_root "$root" "$root/media"
  cd "$project"
  umount --lazy /media
  # Not the last command, which bash would execute in its own place: process 1 has to reap orphans.
  "$@" || exit
}

certificates=/etc/ssl/certs/ca-certificates.crt
project=/usr/src/quorate
scripts/setup.sh --image
image=$(scripts/debian-image.sh bare)
root=$(mktemp --directory --tmpdir quorate-root-XXXXXX)
trap 'rm -rf --one-file-system "$root"' EXIT
cp -a "$image/." "$root"
copy_nodejs
copy_network_settings
copy_working_tree

environment=(
  HOME=/root
  PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  NODE_EXTRA_CA_CERTS="$certificates"
  npm_config_registry="$(npm config get registry)"
  npm_config_update_notifier=false
)
for name in CI TERM TEST_SEED TEST_FAIL_ON_FLAKY {http,https,no}_proxy {HTTP,HTTPS,NO}_PROXY; do
  [ -z "${!name-}" ] || environment+=("$name=${!name}")
done
# All processes of the command end with it, and with this script.
setpriv --pdeathsig KILL unshare --mount --pid --fork --kill-child env --ignore-environment "${environment[@]}" \
  bash -euc "$(declare -f enter_root); enter_root \"\$@\"" bash "$root" "$project" "$@"
