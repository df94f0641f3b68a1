/** Sets up SSH keys between lab machines that have private root file systems. */
import type { Machine } from "../../../lab/namespaces/machine.js";

/** Installs the key and starts sshd. Also empties .bashrc, because the host's copy may slow down every login. */
const START_SSHD = `
umask 077
mkdir -p /root/.ssh /run/sshd
: >/root/.bashrc
cat >/root/.ssh/authorized_keys
ssh-keygen -A
/usr/sbin/sshd -o PermitRootLogin=prohibit-password
`;
const GENERATE_KEY = `
rm -rf /root/.ssh
ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519 <&-
cat /root/.ssh/id_ed25519.pub
`;

/** Creates a key for root and returns the public key. */
export function makeKey(machine: Machine): Promise<string> {
  return machine.runOrFail(["sh", "-ec", GENERATE_KEY]);
}

/** Authorises the key for root and starts sshd. */
export async function acceptKey(machine: Machine, key: string): Promise<void> {
  await machine.runOrFail(["sh", "-ec", START_SSHD], { input: key });
}
