/**
 * Gives a machine a private root file system, for installing packages and running third-party services. The root is an
 * overlay of the host's or a given tree; writes go to memory and are lost on a power cut.
 *
 * Never: a write reaches a host file, including /tmp and /root. Packages write and delete in arbitrary places.
 * Requires root, because overlays are unreliable in a user namespace.
 */
import type { Machine } from "./machine.js";

/** `pivot_root . .` stacks the old root on the new one, and unmounting it leaves no path back. */
const MOUNT_SCRIPT = `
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

/**
 * Gives the machine its own root file system, an in-memory overlay of `baseTree`. Call at boot, before starting
 * anything else on the machine.
 */
export async function mountPrivateRoot(machine: Machine, baseTree = "/"): Promise<void> {
  await machine.runOrFail(["sh", "-c", MOUNT_SCRIPT, baseTree]);
}
