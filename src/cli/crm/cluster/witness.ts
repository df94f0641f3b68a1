/**
 * `crm cluster init qdevice --qnetd-hostname HOST`: a quorate-witness on another machine lends votes from now on.
 *
 * That machine is not reached from here: what is to be typed on it is printed, and the votes are asked for when somebody says that
 * it runs. `crm cluster remove --qdevice` ends it.
 */
import { execFile } from "node:child_process";
import { lookup } from "node:dns/promises";
import { promisify } from "node:util";
import { CommandError, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { QUORATED } from "../../common/installation.js";
import type { Call } from "../command.js";
import { membershipChangeRequest } from "../membership-requests.js";

/** Options of the crm shell, by the names that they have here. */
const SETTINGS = {
  qdevicePort: "witness_port",
  qdeviceAlgo: "witness_algorithm",
  qdeviceTieBreaker: "witness_tie_breaker",
} as const;

export async function addWitness({ options, session, line }: Call): Promise<number> {
  const host = options.qnetdHostname;
  if (typeof host !== "string") throw usageError("on which machine? --qnetd-hostname HOST");
  const { address } = await lookup(host).catch(() => {
    throw noSuchObject(`${host} has no address`);
  });
  const { cluster } = await session.state();
  session.info(`type this on ${host}, as root:`);
  session.print(linesFor(cluster, await witnessKey()));
  if (!(await session.confirm(`Does quorate-witness run on ${host} now`))) {
    session.info("no votes are asked for yet; type the same again when it runs");
    return ExitCode.error;
  }
  const given = Object.entries(SETTINGS).filter(([option]) => options[option] !== undefined);
  const settings = Object.fromEntries(given.map(([option, name]) => [name, String(options[option])]));
  // two_node is for two nodes without a third voice
  const set = { two_node: "false", wait_for_all: "false", witness: address, ...settings };
  const said = await session.request(
    membershipChangeRequest({ kind: "quorum", set, remove: [] }, line, session.options.force),
  );
  session.info(said || `${host} lends its votes; see them with: crm corosync status qdevice`);
  return ExitCode.ok;
}

export async function removeWitness({ session, line }: Call): Promise<number> {
  const change = { kind: "quorum", set: {}, remove: ["witness"] } as const;
  session.info(
    (await session.request(membershipChangeRequest(change, line, session.options.force))) ||
      "no witness is asked any longer",
  );
  return ExitCode.ok;
}

/** Nothing that is there is overwritten: the shell refuses it (`set -C`). */
function linesFor(cluster: string, key: string): readonly string[] {
  const file = `/etc/quorate/witness/${cluster}.key`;
  return [
    "umask 022; mkdir -p /etc/quorate/witness; set -C",
    `(umask 077; echo ${key} > ${file})`,
    `chown quorate-witness ${file}`,
    `echo 'clusters: [{ name: ${cluster}, key: ${file} }]' > /etc/quorate/witness.yaml`,
    "systemctl enable --now quorate-witness",
  ];
}

/** The daemon's program derives it, and nobody else. */
async function witnessKey(): Promise<string> {
  const asked = promisify(execFile)(process.execPath, [QUORATED, "--witness-key"]);
  return asked.then(
    ({ stdout }) => stdout.trim(),
    ({ stderr }: { readonly stderr: string }) => {
      throw new CommandError(ExitCode.error, stderr.trim());
    },
  );
}
