/**
 * Gives a machine its own /etc, /var/lib and /var/log, stored on its disk. The host's entries in /etc and /var/lib
 * appear as read-only symbolic links.
 *
 * Uses bind mounts, because an overlay needs a suitable file system and privileges that a lab without root may lack.
 */
import type { Lab } from "../lab.js";
import type { Machine } from "./machine.js";

/** The directories that the examples write to. */
const WRITABLE_DIRECTORIES = [
  "etc/conntrackd",
  "etc/dnsmasq.d",
  "etc/haproxy",
  "etc/kubernetes",
  "etc/letsencrypt",
  "etc/nginx",
  "etc/patroni",
  "etc/quorate",
  "etc/rsyslog.d",
  "var/lib/nginx",
  "var/lib/pacemaker",
  "var/log/nginx",
];

const MOUNT_SCRIPT = `
disk=$0
ln -s "$1" /run/power || exit 1
shift
for directory; do mkdir -p "$disk/$directory"; done
for tree in etc var/lib; do
  own=$disk/$tree host=/run/host/$tree
  mkdir -p "$own" "$host" && mount --bind "/$tree" "$host" && mount -o remount,bind,ro "$host" || exit 1
  for file in "$host"/*; do
    [ -e "$own/\${file##*/}" ] || ln -sf "$file" "$own/" || exit 1
  done
  mount --bind "$own" "/$tree" || exit 1
done
mount --bind "$disk/var/log" /var/log
`;

/**
 * Gives the machine its own /etc, /var/lib and /var/log. Call first at every boot. Also links the power switch to
 * /run/power, where the examples expect it.
 */
export async function mountPrivateDirectories(machine: Machine, { powerDirectory }: Lab): Promise<void> {
  await machine.runOrFail(["sh", "-c", MOUNT_SCRIPT, machine.disk, powerDirectory, ...WRITABLE_DIRECTORIES]);
}
