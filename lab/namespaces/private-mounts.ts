/**
 * An /etc, a /var/lib and a /var/log of a machine's own, for machines on which somebody installs things where they belong. What is written there
 * is on the machine's disk, and stays without power. What the host has in the first two is there as links, and cannot be written.
 *
 * Not an overlay: that needs a file system of the right kind below, and rights that a lab without root may not have.
 */
import type { Lab } from "../lab.js";
import type { Machine } from "./machine.js";

/** What examples want to write. */
const OWN = ["etc/haproxy", "etc/nginx", "etc/quorate", "etc/rsyslog.d", "var/lib/nginx", "var/log/nginx"];

const OWN_TREES = `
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

/** At each boot, before anything else that it starts. The lab's power switch is at /run/power then, where the examples look for it. */
export async function giveOwnFiles(machine: Machine, { powerDirectory }: Lab): Promise<void> {
  await machine.runOrFail(["sh", "-c", OWN_TREES, machine.disk, powerDirectory, ...OWN]);
}
