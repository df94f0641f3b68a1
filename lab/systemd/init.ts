/**
 * Boots systemd as PID 1 of a lab machine, following systemd's "Container Interface". The root file system is an
 * overlay of the base image on the machine's disk, so it survives reboots and power cuts.
 *
 * Never: the machine changes the host. Its only real device is the lab's shared disk, /sys and /proc/sys are read-only
 * except for its own network settings, and it cannot set the clock or load modules.
 */
import { mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Init, Machine } from "../namespaces/machine.js";
import { systemdHost } from "./host.js";

/** Where the nodes see the lab's shared directory and the power switch. */
export const SHARED_DIRECTORY = "/lab";
export const POWER_DIRECTORY = "/run/power";

/** The stable name of the shared disk on every node. */
export const SHARED_DISK = "/dev/disk/by-id/wwn-0x6001405d1c0a7e21";

/** The lab's paths of what all nodes share. */
export interface SharedPaths {
  readonly shared: string;
  readonly power: string;
  /** The `directory` of a `SharedDisk`. */
  readonly disk?: string | undefined;
}

export const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Makes an overlay of $LAB_IMAGE the machine's root file system, and reports that the machine is up. */
export const ENTER_ROOT_SCRIPT = `
set -e
cd "$LAB_DISK"
mkdir -p root work mount
mount -t overlay overlay -o "lowerdir=$LAB_IMAGE,upperdir=root,workdir=work" mount
cd mount

mount --rbind /proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount --bind -o ro /sys sys
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
if [ -n "$LAB_SHARED_DISK" ]; then
  # A loop device has no serial number, so only the same device file shows that the nodes share it. We bind its
  # directory, because the agent Filesystem would take a bound file for a mount of the disk, and unmount it.
  mkdir -p dev/lab .${dirname(SHARED_DISK)}
  mount --bind -o ro,dev "$LAB_SHARED_DISK" dev/lab
  ln -s "../../lab/$(ls dev/lab)" .${SHARED_DISK}
  cp -a dev/lab/* dev
fi
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t tmpfs -o mode=755 tmpfs run
cat /proc/sys/kernel/random/uuid >run/boot-id
mount --bind -o ro run/boot-id proc/sys/kernel/random/boot_id
mkdir -p .${SHARED_DIRECTORY} .${POWER_DIRECTORY}
mount --bind "$LAB_SHARED" .${SHARED_DIRECTORY}
mount --bind "$LAB_POWER" .${POWER_DIRECTORY}

pivot_root . .
umount -l .
cd /
mount --make-rshared /
echo up
exec </dev/null >&2
`;

/** The addresses are removed again, so that ifupdown brings the network up and down as on a real host. */
const BOOT_SCRIPT = `
for link in /sys/class/net/eth*; do ip address flush dev "\${link##*/}"; done
${ENTER_ROOT_SCRIPT}
exec unshare --cgroup sh -ec '
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  exec setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read \\
    env -i container=quorate-lab /usr/lib/systemd/systemd'
`;

/**
 * Returns the init that boots the machine with systemd. Files below `root` on the machine's disk appear in its root file
 * system.
 */
export function systemdInit(machine: Machine, paths: SharedPaths): Init {
  const { image, cgroup } = systemdHost();
  return {
    script: BOOT_SCRIPT,
    env: {
      PATH,
      LAB_DISK: machine.disk,
      LAB_IMAGE: image,
      LAB_SHARED: paths.shared,
      LAB_POWER: paths.power,
      LAB_SHARED_DISK: paths.disk ?? "",
    },
    // A new cgroup for every boot, because a power cut leaves the units' cgroups behind.
    prepare: (pid) => writeFileSync(join(mkdtempSync(join(cgroup, `${machine.name}-`)), "cgroup.procs"), `${pid}\n`),
  };
}
