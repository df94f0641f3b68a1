/**
 * A whole file system of a machine's own, for what installs packages or starts programs of others as a system does. It looks like the host's,
 * or like the tree that is named, and what is written anywhere in it is in memory and ends with the machine's power.
 *
 * Never: a file of the host is within reach of a write, /tmp and /root included. Packages write wherever they like, and some clean up.
 * Only as root: an overlay in a user namespace cannot be relied upon.
 */
import type { Machine } from "./machine.js";

/** The old root is stacked on the new one for a moment, and taken away: nothing leads back to it. */
const OWN_ROOT = `
set -e
own=/run/own-root
mkdir -p "$own"
mount -t tmpfs tmpfs "$own"
mkdir "$own/written" "$own/work" "$own/root"
mount -t overlay overlay -o "lowerdir=$0,upperdir=$own/written,workdir=$own/work" "$own/root"
cd "$own/root"
for tree in proc sys dev; do mount --rbind "/$tree" "$tree"; done
mount -t tmpfs -o mode=755 tmpfs run
pivot_root . .
umount -l .
`;

/** At boot, before anything else is started there. */
export async function giveOwnRoot(machine: Machine, likeTree = "/"): Promise<void> {
  await machine.runOrFail(["sh", "-c", OWN_ROOT, likeTree]);
}
