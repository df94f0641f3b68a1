#!/bin/bash
# Prints the path of a Debian root file system, and creates it first if necessary. Needs root.
#
#   debian-image.sh systemd     Debian 13, which the systemd lab boots
#   debian-image.sh vm          the same, plus a kernel and the programs that the VM lab's tests use
#   debian-image.sh pacemaker   the same as systemd, plus Pacemaker, corosync and crmsh, which are not enabled
#   debian-image.sh services    the same as systemd, plus logrotate, and nginx, Apache, keepalived and PostgreSQL, which are
#                               not enabled. The packages of the three proxies are in apt's cache
#   debian-image.sh storage     the same as systemd, plus Debian's resource agents, and PostgreSQL, which is not enabled
#   debian-image.sh storage-pacemaker  the same as storage, plus Pacemaker and corosync, which are not enabled
#   debian-image.sh certbot     the same as systemd, plus certbot, and nginx, which is not enabled
#   debian-image.sh host-tools  the same as systemd, plus Docker, NetworkManager, firewalld and ufw, which are not enabled.
#                               apt has downloaded ifupdown2, which conflicts with ifupdown
#   debian-image.sh idle        the same as systemd, plus BIND, NetworkManager and nginx, which are not enabled
#   debian-image.sh mail        the same as systemd, plus Exim and ntfy, which are not enabled. apt has downloaded Postfix,
#                               which conflicts with Exim
#   debian-image.sh arm64       Debian 13 for arm64 with a kernel, only unpacked, for the VM lab
#   debian-image.sh container   Debian 13 with nothing added, in place of the base image from a registry
#   debian-image.sh minimal     Debian 12 with little more than the package's dependencies, to reveal undeclared ones
#   debian-image.sh minimal-12  Debian 12 with only enough to boot and configure the network. apt has its package
#                               lists, and has downloaded the packages that a load balancer needs
#   debian-image.sh minimal-13  the same for Debian 13
#   debian-image.sh ansible     minimal, plus systemd, HAProxy, sshd and Python. Debian 12's Ansible cannot manage Debian 13
#   debian-image.sh ansible-storage  the same as ansible, plus Debian's resource agents
#   debian-image.sh bare        Debian 12 with only git and what Node.js needs, for minimal-root.sh
#
# The image is shared by all checkouts. It is kept in $QUORATE_LAB_CACHE (default /var/cache/quorate-lab) under a name
# that depends on its contents. Delete that directory to get newer packages.
set -euo pipefail

base='' downloads='' disabled_units=()
case "$*" in
  systemd)
    suite=trixie
    packages=adduser,conntrack,curl,dbus,haproxy,ifupdown,iproute2,iputils-arping,iputils-ping,libatomic1,nftables,openssl
    packages+=,procps,socat,systemd,systemd-sysv
    ;;
  vm)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=auditd,cpio,drbd-utils,e2fsprogs,fence-agents-sbd,fence-agents-scsi,ipvsadm,keepalived,klibc-utils,kmod,ldirectord
    packages+=,linux-image-amd64,lvm2,nfs-kernel-server,open-iscsi,postgresql,psmisc,python3-minimal,resource-agents,sbd,sg3-utils
    packages+=,tcpdump,udev,xz-utils
    disabled_units=(audit-rules auditd blk-availability dm-event iscsid lvm2-lvmpolld lvm2-monitor nfs-blkmap nfs-server open-iscsi)
    disabled_units+=(postgresql)
    ;;
  storage)
    base=$("$0" systemd)
    suite=${base##*/}
    # The agent Filesystem refuses to run without modprobe.
    packages=e2fsprogs,kmod,postgresql,psmisc,resource-agents
    disabled_units=(postgresql)
    ;;
  storage-pacemaker)
    base=$("$0" storage)
    suite=${base##*/}
    packages=corosync,pacemaker,pacemaker-cli-utils
    disabled_units=(corosync pacemaker)
    ;;
  pacemaker)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=corosync,crmsh,pacemaker,pacemaker-cli-utils,psmisc,resource-agents
    disabled_units=(corosync pacemaker)
    ;;
  services)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=apache2,keepalived,logrotate,nginx,postgresql
    downloads=apache2,haproxy,nginx
    disabled_units=(apache2 apache-htcacheclean keepalived nginx postgresql)
    ;;
  certbot)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=certbot,nginx
    disabled_units=(nginx)
    ;;
  host-tools)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=busybox-static,containerd,dhcpcd-base,docker-buildx,docker-cli,docker-compose,docker.io,firewalld,iptables
    packages+=,linux-sysctl-defaults,network-manager,ufw
    downloads=ifupdown2
    disabled_units=(containerd docker firewalld NetworkManager NetworkManager-wait-online ufw)
    # Otherwise Docker and NetworkManager would start firewalld through D-Bus.
    disabled_units+=(dbus-org.fedoraproject.FirewallD1)
    ;;
  idle)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=bind9,network-manager,nginx
    disabled_units=(named NetworkManager NetworkManager-wait-online nginx)
    ;;
  mail)
    base=$("$0" systemd)
    suite=${base##*/}
    packages=exim4-daemon-light,ntfy
    downloads=postfix
    disabled_units=(exim4 ntfy)
    ;;
  ansible)
    base=$("$0" minimal)
    suite=${base##*/}
    packages=dbus,haproxy,ifupdown,iputils-ping,openssh-server,python3,python3-apt,systemd,systemd-sysv
    ;;
  ansible-storage)
    base=$("$0" ansible)
    suite=${base##*/}
    packages=e2fsprogs,kmod,psmisc,resource-agents
    ;;
  arm64)
    suite=trixie
    packages='base-files,base-passwd,bash,coreutils,dash,diffutils,dpkg,findutils,grep,iproute2,klibc-utils,kmod,libc-bin'
    packages+=,libatomic1,libstdc++6,linux-image-cloud-arm64,mount,nftables,passwd,perl-base,sed,socat,tar,util-linux
    ;;
  container) suite=trixie packages=apt ;;
  minimal) suite=bookworm packages=iproute2,libatomic1,nftables,openssl,procps ;;
  bare) suite=bookworm packages=ca-certificates,git,libatomic1 ;;
  minimal-12 | minimal-13)
    if [ "$1" = minimal-12 ]; then suite=bookworm; else suite=trixie; fi
    packages=ifupdown,systemd,systemd-sysv
    downloads=haproxy,iproute2,iputils-ping,libatomic1,nftables,passwd,procps
    ;;
  *)
    echo "usage: debian-image.sh systemd|vm|pacemaker|services|storage|storage-pacemaker|certbot|host-tools|idle|mail|ansible|ansible-storage|arm64|container|minimal|minimal-12|minimal-13|bare" >&2
    exit 64
    ;;
esac

cache=${QUORATE_LAB_CACHE:-/var/cache/quorate-lab}
image=$cache/$suite-$(sha256sum <<<"$packages$downloads" | cut -c 1-12)

# Prints nothing if the host does not run Debian. debootstrap then uses its default mirror.
debian_mirror() {
  # shellcheck disable=SC2016 # apt expands the field
  apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 2>/dev/null | sed -n 1p || true
}

create_image() {
  local mirror
  mirror=$(debian_mirror)
  echo "creating $image with debootstrap; this takes a few minutes, once" >&2
  rm -rf "$image.partial"
  # The namespaces end debootstrap's mounts and processes if it is interrupted.
  unshare --mount --pid --fork --kill-child --mount-proc \
    debootstrap --variant=minbase --include="$packages" "$suite" "$image.partial" ${mirror:+"$mirror"} \
    >"$image.log" 2>&1 || {
    echo "debootstrap failed: see $image.log" >&2
    exit 1
  }
  rm -f "$image.partial"/var/cache/apt/archives/*.deb
  [ -z "$downloads" ] || run_apt --download-only "$downloads"
  mv "$image.partial" "$image"
}

# No program of the image can run on this host, so its packages are not configured.
extract_image() {
  local mirror
  mirror=$(debian_mirror)
  echo "creating $image with mmdebstrap; this takes a few minutes, once" >&2
  rm -rf "$image.partial"
  mmdebstrap --variant=extract --architectures="$1" --include="$packages" --skip=check/qemu \
    "$suite" "$image.partial" ${mirror:+"$mirror"} >"$image.log" 2>&1 || {
    echo "mmdebstrap failed: see $image.log" >&2
    exit 1
  }
  mv "$image.partial" "$image"
}

extend_image() {
  local unit
  echo "creating $image with apt; this takes a few minutes, once" >&2
  rm -rf "$image.partial"
  cp -a "$base" "$image.partial"
  run_apt --no-install-recommends "$packages"
  for unit in "${disabled_units[@]}"; do rm -f "$image.partial"/etc/systemd/system/{,*.wants/}"$unit".{service,socket}; done
  # Tests install these again.
  find "$image.partial"/var/cache/apt/archives -name '*.deb' -regextype egrep \
    ! -regex '.*/(corosync|crmsh|pacemaker|pacemaker-cli-utils)_.*' -delete
  [ -z "$downloads" ] || run_apt '--download-only --reinstall' "$downloads"
  rm -r "$image.partial"/var/lib/apt/lists/*
  mv "$image.partial" "$image"
}

# run_apt OPTION PACKAGE,...: runs `apt-get install` in the unfinished image, without starting services.
run_apt() {
  cp -L /etc/resolv.conf /etc/hosts "$image.partial/etc"
  # shellcheck disable=SC2016 # the inner shell expands its arguments
  unshare --mount --pid --fork --kill-child chroot "$image.partial" sh -ec '
    mount -t proc proc /proc
    # In a new PID namespace, procps cannot detect the chroot, and would apply its kernel settings to the host.
    mount --bind -o ro /proc/sys /proc/sys
    printf "#!/bin/sh\nexit 101\n" >/usr/sbin/policy-rc.d
    chmod 755 /usr/sbin/policy-rc.d
    apt-get update -q
    # The VM lab makes its own initial RAM disk.
    INITRD=No DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Options::=--force-unsafe-io $0
    rm /usr/sbin/policy-rc.d' "$1 ${2//,/ }" >>"$image.log" 2>&1 || {
    echo "apt failed: see $image.log" >&2
    exit 1
  }
}

if [ ! -d "$image" ]; then
  mkdir -p "$cache"
  exec 9>"$image.lock"
  flock 9
fi
if [ ! -d "$image" ]; then
  if [ "$1" = arm64 ]; then
    extract_image arm64
  elif [ -n "$base" ]; then
    extend_image
  else
    create_image
  fi
fi
echo "$image"
