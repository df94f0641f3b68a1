#!/bin/bash
# Installs missing npm packages and, if run as root on a system with apt, missing Debian packages. A Debian package that
# cannot be installed only causes a warning; whatever needs it reports the error.
#
#   setup.sh           packages for the lab, the demo and `npm test`
#   setup.sh --test    those, plus the packages for `npm run test:full` and `npm run test:nightly`
#   setup.sh --systemd those of the lab, plus the packages that create the systemd lab's image
#   setup.sh --cloud   those of the lab, plus hcloud, curl and keepalived, for the lab's cloud
#   setup.sh --devices those of the lab, plus the fence agents and the IPMI simulator, for the lab's fence devices
#   setup.sh --vm      those of --systemd, plus QEMU, for `npm run test:vm`
#   setup.sh --release those of --systemd, plus the packages for `npm run release` and `npm run test:release`
#   setup.sh --check   only shellcheck
#   setup.sh --image   only debootstrap, for debian-image.sh
#   setup.sh --build   only the npm packages
#   setup.sh --package only binutils, to put Node.js into a package
#   setup.sh --peer    only Pacemaker, corosync and keepalived, for comparisons
#   setup.sh --bench   those of the lab and of --peer, plus curl, perl and wrk, for the benchmarks `peers` and `gate`
#   setup.sh --import  only keepalived, whose sample configurations test the importer
#   setup.sh --kubernetes  only Kubernetes, from conda-forge, for `npm run test:nightly`. Needs micromamba in PATH
set -euo pipefail
cd "$(dirname "$0")/.."

# Each entry is a package name, followed by a command or file that exists if the package is installed.
demo_packages=(
  "iproute2 ip"
  "haproxy haproxy"
  "nftables nft"
  "iputils-arping arping"
  "socat socat"
)
test_packages=(
  "resource-agents /usr/lib/ocf/resource.d/heartbeat/IPaddr2"
  "pacemaker-resource-agents /usr/lib/ocf/resource.d/pacemaker/Dummy"
  "fence-agents fence_ipmilan"
  "openipmi ipmi_sim"
  "ipmitool ipmitool"
  "sbd sbd"
  "cluster-glue /usr/sbin/stonith"
  "nginx-light nginx"
  "libnginx-mod-stream /usr/lib/nginx/modules/ngx_stream_module.so"
  "apache2 apache2"
  "keepalived keepalived"
  "libxml2-utils xmllint"
  "pacemaker-common /usr/share/pacemaker/api/api-result.rng"
  "pcs pcs"
  "procps ps"
  "kmod modprobe"
  "curl curl"
  "openssl openssl"
  "iputils-ping ping"
  "iptables iptables"
  "conntrackd conntrackd"
  "bird2 bird"
  "hcloud-cli hcloud"
  "etcd-server etcd"
  "etcd-client etcdctl"
  "redis-server redis-server"
  "mariadb-server mariadbd"
  "postgresql /usr/lib/postgresql"
  "resource-agents-paf /usr/lib/ocf/resource.d/heartbeat/pgsqlms"
  "patroni patroni"
  "python3-etcd /usr/lib/python3/dist-packages/etcd"
  "python3-aiosmtpd /usr/lib/python3/dist-packages/aiosmtpd"
  "dnsmasq-base dnsmasq"
  "certbot certbot"
  "pebble pebble"
  "shellcheck shellcheck"
  "tmux tmux"
  "chromium chromium"
  "prometheus promtool"
  "prometheus-hacluster-exporter ha_cluster_exporter"
  "dbus-daemon dbus-daemon"
  "systemd systemd-analyze"
  "rsyslog rsyslogd"
  "php-cgi php-cgi"
  "ansible-core ansible-playbook"
  "openssh-server sshd"
  "man-db man"
  "sudo sudo"
  "apt-utils apt-ftparchive"
  "gnupg gpg"
)
systemd_packages=("debootstrap debootstrap" "binutils readelf")
release_packages=(
  "ansible-core ansible-playbook"
  "apt-utils apt-ftparchive"
  "catatonit catatonit"
  "crun crun"
  "curl curl"
  "dnf dnf"
  "gnupg gpg"
  "lintian lintian"
  "openssl openssl"
  "podman podman"
  "procps pgrep"
  "rpm rpmbuild"
  "systemd systemd-analyze"
  "xz-utils xz"
)
vm_packages=(
  "cpio cpio"
  "e2fsprogs mke2fs"
  "kmod depmod"
  "mmdebstrap mmdebstrap"
  "qemu-system-arm qemu-system-aarch64"
  "qemu-system-x86 qemu-system-x86_64"
  "qemu-utils qemu-img"
  "xz-utils xz"
)
peer_packages=(
  "pacemaker-cli-utils /usr/sbin/crm_simulate"
  "pacemaker pacemakerd"
  "corosync corosync"
  "crmsh /usr/sbin/crm"
  "resource-agents /usr/lib/ocf/resource.d/heartbeat/IPaddr2"
  "keepalived keepalived"
  "procps pgrep"
)
import_packages=("keepalived /usr/share/doc/keepalived/samples")

log() { echo "setup: $*" >&2; }

missing_packages() {
  local package marker
  while read -r package marker; do
    [ -e "$marker" ] || PATH="$PATH:/usr/sbin:/sbin" command -v "$marker" >/dev/null || echo "$package"
  done < <(printf '%s\n' "$@")
}

install_packages() {
  local missing
  mapfile -t missing < <(missing_packages "$@")
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    log "installing ${missing[*]} with apt"
    scripts/apt-install.sh "${missing[@]}" || log "apt-get install ${missing[*]} failed"
    mapfile -t missing < <(missing_packages "$@")
  fi
  [ ${#missing[@]} -eq 0 ] || log "missing: ${missing[*]} (as root: apt-get install ${missing[*]})"
}

install_npm_packages() {
  [ node_modules/.package-lock.json -nt package-lock.json ] && return 0
  log "installing the npm packages"
  # Not `npm ci`: it also requires the optional packages of other platforms, which some mirrors lack.
  npm install --no-save --no-audit --no-fund --loglevel=error
  touch node_modules/.package-lock.json
}

# Debian packages only kubectl. lab/services/kubernetes.ts names the same directory.
install_kubernetes() {
  local version=1.34
  local prefix=${QUORATE_LAB_CACHE:-/var/cache/quorate-lab}/kubernetes-$version
  [ ! -e "$prefix/bin/kubelet" ] || return 0
  if ! command -v micromamba >/dev/null; then
    log "missing: Kubernetes (put micromamba in PATH, which installs it from conda-forge)"
    return 0
  fi
  log "installing Kubernetes $version with micromamba"
  micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge \
    kubernetes-{client,node,server}="$version" >&2 || log "micromamba failed to install Kubernetes in $prefix"
}

case "$*" in
  "") packages=("${demo_packages[@]}") ;;
  --test) packages=("${demo_packages[@]}" "${test_packages[@]}" "${peer_packages[@]}" "${systemd_packages[@]}") ;;
  --systemd) packages=("${demo_packages[@]}" "${systemd_packages[@]}") ;;
  --cloud) packages=("${demo_packages[@]}" "hcloud-cli hcloud" "curl curl" "keepalived keepalived") ;;
  --devices) packages=("${demo_packages[@]}" "fence-agents fence_ipmilan" "openipmi ipmi_sim" "ipmitool ipmitool" "openssl openssl") ;;
  --vm) packages=("${demo_packages[@]}" "${systemd_packages[@]}" "${vm_packages[@]}") ;;
  --release) packages=("${demo_packages[@]}" "${systemd_packages[@]}" "${release_packages[@]}") ;;
  --check) packages=("shellcheck shellcheck") ;;
  --image) packages=("debootstrap debootstrap") ;;
  --build) packages=() ;;
  --package) packages=("binutils readelf") ;;
  --peer) packages=("${peer_packages[@]}") ;;
  --bench) packages=("${demo_packages[@]}" "${peer_packages[@]}" "curl curl" "perl /usr/share/perl" "wrk wrk") ;;
  --import) packages=("${import_packages[@]}") ;;
  --kubernetes)
    install_kubernetes
    exit
    ;;
  *)
    echo "usage: setup.sh [--test | --systemd | --cloud | --devices | --vm | --release | --check | --image | --build | --peer | --bench | --import | --kubernetes]" >&2
    exit 64
    ;;
esac

[ ${#packages[@]} -eq 0 ] || install_packages "${packages[@]}"
[ "$*" = --image ] || install_npm_packages
