#!/bin/bash
# docker-archive.sh DIRECTORY CGROUP: builds the container image from the last build with Debian's Docker, and saves it as
# DIRECTORY/quorate.tar. Docker runs below the cgroup directory CGROUP, which the caller removes. Needs root.
#
# The host needs neither Docker nor a registry: the engine and the base image come from debian-image.sh.
set -euo pipefail
output=$(realpath "${1:?usage: docker-archive.sh DIRECTORY CGROUP}")
if [ $$ != 1 ]; then
  echo $$ >"$(mktemp -d -p "${2:?usage: docker-archive.sh DIRECTORY CGROUP}")/cgroup.procs"
  exec unshare --mount --cgroup --pid --fork --kill-child --mount-proc "$0" "$@"
fi
cd "$(dirname "$0")/.."
engine_image=$(scripts/debian-image.sh host-tools)
base_image=$(scripts/debian-image.sh container)
root=$output/root

mkdir "$output"/{layer,work,root,shared}
mount -t overlay overlay -o "lowerdir=$engine_image,upperdir=$output/layer,workdir=$output/work" "$root"
for tree in proc sys dev; do mount --rbind "/$tree" "$root/$tree"; done
mount --bind -o ro /proc/sys "$root/proc/sys"
mount -t tmpfs tmpfs "$root/sys/fs"
mount --mkdir -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount --mkdir --bind "$output/shared" "$root$output/shared"
mount --mkdir --bind -o ro . "$root/project"
cp -L /etc/resolv.conf /etc/hosts "$root/etc"

export CONTAINER_ENGINE=$output/docker TMPDIR=$output/shared
cat >"$CONTAINER_ENGINE" <<END
#!/bin/sh
exec chroot "$root" env -i --chdir=/project HOME=/root PATH=/usr/bin docker "\$@"
END
chmod +x "$CONTAINER_ENGINE"

# The build needs the host's network for apt. Without CAP_NET_ADMIN, Docker cannot change that network.
setpriv --bounding-set=-net_admin chroot "$root" dockerd --data-root "$output/shared/docker" --log-level=error \
  --bridge=none --iptables=false --ip6tables=false --ip-forward=false --ip-masq=false \
  --exec-opt native.cgroupdriver=cgroupfs &
until "$CONTAINER_ENGINE" version &>/dev/null; do
  kill -0 $!
  sleep 0.5
done

tar -C "$base_image" -c . | "$CONTAINER_ENGINE" import - debian:13-slim
scripts/container-image.sh --network host
"$CONTAINER_ENGINE" save localhost/quorate >"$output/quorate.tar"
