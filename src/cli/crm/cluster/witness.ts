/**
 * `crm cluster init qdevice` and `crm cluster remove --qdevice`: start or stop using a quorate-witness or etcd for
 * quorum.
 *
 * The command does not log in to the witness host. It prints the commands to run there, and changes the quorum options
 * once the administrator confirms that the witness is running.
 */

import { execFile } from "node:child_process";
import { lookup } from "node:dns/promises";
import { promisify } from "node:util";
import { ETCD_WITNESS } from "../../../core/cib/membership/membership-config.js";
import { shellQuote } from "../../../core/model/shell.js";
import { commandFailed, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { daemonCommand } from "../../common/installation.js";
import { withPairQuorum } from "../../operations/pair-quorum.js";
import type { Invocation } from "../command.js";
import { changeMembership } from "./membership-requests.js";

/** Maps crmsh's options to quorum options. */
const QUORUM_OPTION_NAMES = {
  qdevicePort: "witness_port",
  qdeviceAlgo: "witness_algorithm",
  qdeviceTieBreaker: "witness_tie_breaker",
} as const;

export async function addWitness(call: Invocation): Promise<number> {
  const { options, session } = call;
  const host = options.qnetdHostname;
  if (options.etcd === true) {
    if (host !== undefined) throw usageError("specify either --etcd or --qnetd-hostname");
    return setWitness(call, ETCD_WITNESS, "etcd is now the witness");
  }
  if (typeof host !== "string") throw usageError("specify the witness host with --qnetd-hostname HOST, or use --etcd");
  const { address } = await lookup(host).catch(() => {
    throw noSuchObject(`cannot resolve the host name ${host}; check its spelling, or specify an IP address`);
  });
  const { cluster } = await session.state();
  if (!session.options.dryRun) {
    session.info(`run these commands on ${host} as root:`);
    session.print(witnessSetupCommands(cluster, await fetchWitnessKey()));
  }
  if (!(await session.confirm(`Is quorate-witness now running on ${host}`))) {
    session.info("the witness was not added; run this command again once it is running");
    return ExitCode.error;
  }
  return setWitness(call, address, `added the witness on ${host}`);
}

async function setWitness(call: Invocation, address: string, summary: string): Promise<number> {
  const { options } = call;
  const givenOptions = Object.entries(QUORUM_OPTION_NAMES).filter(([option]) => options[option] !== undefined);
  const settings = Object.fromEntries(givenOptions.map(([option, name]) => [name, String(options[option])]));
  // two_node applies only to two nodes without a third vote.
  const quorumSettings = { two_node: "false", wait_for_all: "false", witness: address, ...settings };
  const edit = { kind: "quorum", set: quorumSettings, remove: [] } as const;
  await changeMembership(call, edit, `${summary}; to see its votes, run: crm corosync status qdevice`);
  return ExitCode.ok;
}

export async function removeWitness({ session, line }: Invocation): Promise<number> {
  const { edits, note } = withPairQuorum(await session.state(), [{ kind: "quorum", set: {}, remove: ["witness"] }]);
  await changeMembership({ session, line }, edits, "removed the witness");
  if (note) session.info(note);
  return ExitCode.ok;
}

/** Returns the shell commands that set up the witness host. `set -C` prevents them from overwriting existing files. */
function witnessSetupCommands(cluster: string, key: string): readonly string[] {
  const file = `/etc/quorate/witness/${cluster}.key`;
  const configuration = `clusters: [{ name: ${cluster}, key: ${file} }]`;
  return [
    "umask 022; mkdir -p /etc/quorate/witness; set -C",
    `(umask 077; echo ${shellQuote(key)} > ${shellQuote(file)})`,
    `chown quorate-witness ${shellQuote(file)}`,
    `echo ${shellQuote(configuration)} > /etc/quorate/witness.yaml`,
    "systemctl enable --now quorate-witness",
  ];
}

/** Asks quorated for the witness key, so that only the daemon knows how it is derived. */
async function fetchWitnessKey(): Promise<string> {
  const [node, script] = daemonCommand();
  const query = promisify(execFile)(node, [script, "--witness-key"]);
  const { stdout } = await query.catch(({ stderr }: { readonly stderr: string }) => {
    throw commandFailed(stderr.trim());
  });
  return stdout.trim();
}
