#!/bin/bash
# vm-image.sh DIRECTORY: makes the VM lab's image from the last build. Needs root.
#
# Debian's packages come from the cached image of debian-image.sh. Only Quorate and lab/vm/guest are added here.
#
#   base, layer      the root file system of a native node, as two layers of an overlay
#   root.img         the same files as an ext4 disk, for an emulated node
#   vmlinuz, initrd  its kernel, and a RAM disk that only mounts root.img
#
# $QUORATE_LAB_KERNEL can name the file of another linux-image package, such as Debian 12's.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@"
output=$(realpath "${1:?usage: vm-image.sh DIRECTORY}")
cd "$(dirname "$0")/.."
base=$(scripts/debian-image.sh vm)
root=$output/root
kernel=$(basename "$base"/usr/lib/modules/*)

# These units are of no use without a console and a mirror, or would cost most of an emulated boot.
masked_units=(
  apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer
  getty-static.service getty@.service serial-getty@.service systemd-logind.service ldconfig.service
  haproxy.service ipvsadm.service keepalived.service ldirectord.service ifupdown-pre.service networking.service
  systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service
  systemd-hwdb-update.service systemd-journal-catalog-update.service systemd-firstboot.service
  systemd-sysusers.service systemd-binfmt.service modprobe@.service
)

install_quorate() {
  local unit
  mv "$(scripts/package.sh --fast "$output")" "$output/quorate.deb"
  cp "$output/quorate.deb" "$root/tmp"
  chroot "$root" dpkg --force-unsafe-io --install /tmp/quorate.deb >/dev/null
  rm "$root/tmp/quorate.deb" "$output/quorate.deb"
  cp -r lab/vm/guest/. "$root"
  cp resource-agents/fence_lab "$root/usr/sbin"
  for unit in "${masked_units[@]}"; do ln -sf /dev/null "$root/etc/systemd/system/$unit"; done
  chroot "$root" systemctl --quiet enable lab.service
  mkdir -p "$root/srv/data"
  rm -f "$root/etc/hostname"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  echo "127.0.0.1 localhost" >"$root/etc/hosts"
  : >"$root/etc/resolv.conf"
}

install_kernel() {
  local files=$root/tmp/kernel
  dpkg-deb --extract "$1" "$files"
  kernel=$(basename "$files"/boot/vmlinuz-*)
  kernel=${kernel#vmlinuz-}
  mv "$(find "$files" -type d -path "*/lib/modules/$kernel")" "$root/usr/lib/modules"
  cp --remove-destination "$files/boot/vmlinuz-$kernel" "$output/vmlinuz"
  rm -r "$files"
  chroot "$root" depmod "$kernel"
}

make_initrd() {
  local tree=$root/tmp/initrd module
  mkdir -p "$tree"/{bin,dev,root,usr/lib}
  ln -s usr/lib "$tree/lib"
  cp "$root"/usr/lib/klibc/bin/{sh,insmod,mount,run-init} "$tree/bin"
  cp "$root"/usr/lib/klibc-*.so "$tree/usr/lib"
  echo '#!/bin/sh' >"$tree/init"
  # The modules are decompressed here, where that is fast.
  chroot "$root" modprobe -S "$kernel" -a --show-depends virtio_pci virtio_blk virtio_net crc32c_generic ext4 i6300esb |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
    while read -r module; do
      xz -dcf "$root$module" >"$tree/$(basename "$module" .xz)"
      # shellcheck disable=SC2016 # a variable from the kernel's command line
      echo "insmod /$(basename "$module" .xz)$([[ $module != *i6300esb* ]] || echo ' heartbeat=$LAB_WATCHDOG')"
    done >>"$tree/init"
  cat >>"$tree/init" <<'END'
mount -t devtmpfs dev /dev
mount -t ext4 /dev/vda /root
mount -o move /dev /root/dev
exec run-init /root "$LAB_INIT"
END
  chmod +x "$tree/init"
  chroot "$root" sh -c 'cd /tmp/initrd && find . | cpio --quiet -o -H newc' >"$output/initrd"
  rm -r "$tree"
}

mkdir "$output"/{layer,work,root}
ln -s "$base" "$output/base"
ln -s "$base/boot/vmlinuz-$kernel" "$output/vmlinuz"
mount -t overlay overlay -o "lowerdir=$base,upperdir=$output/layer,workdir=$output/work" "$root"
mount -t proc proc "$root/proc"
install_quorate
[ -z "${QUORATE_LAB_KERNEL:-}" ] || install_kernel "$QUORATE_LAB_KERNEL"
umount "$root/proc"
make_initrd
mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$root" "$output/root.img" 3G >/dev/null
