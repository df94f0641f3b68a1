/** SSH between machines of the lab with a root of their own: one has a key, others let it in. */
import type { Machine } from "../../../lab/namespaces/machine.js";

/** What this machine's root has in its shell's start-up file is no part of a fresh system, and may take long. */
const SERVER = `
umask 077
mkdir -p /root/.ssh /run/sshd
: >/root/.bashrc
cat >/root/.ssh/authorized_keys
ssh-keygen -A
/usr/sbin/sshd -o PermitRootLogin=prohibit-password
`;
const KEY = `
rm -rf /root/.ssh
ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519 <&-
cat /root/.ssh/id_ed25519.pub
`;

/** Of its root; answers with the public half. */
export function makeKey(machine: Machine): Promise<string> {
  return machine.runOrFail(["sh", "-ec", KEY]);
}

/** Starts its sshd, too. */
export async function acceptKey(machine: Machine, key: string): Promise<void> {
  await machine.runOrFail(["sh", "-ec", SERVER], { input: key });
}
