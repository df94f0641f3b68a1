/** `crm cluster`: sets up a cluster, controls the daemon, and changes membership and quorum options at run time. */

import { clusterProperty } from "../../../core/cib/options/registry.js";
import { claimExpiredAt, gatedClaimMs, leaseExpiredAt } from "../../../core/cluster/lease/timing.js";
import { HEARTBEATS_PER_TOKEN } from "../../../core/cluster/membership/state.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import { formatDuration } from "../../../core/model/duration.js";
import { sortedKeys } from "../../../core/model/names.js";
import { TIMING_PROFILES } from "../../../core/model/timing.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { watchdogTimeout } from "../../../core/resources/fencing/watchdog.js";
import { quorumLines } from "../../../status/text/quorum-lines.js";
import { CommandEnded, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { waitForRotation } from "../../operations/key-rotation.js";
import { removeNodes } from "../../operations/node-removal.js";
import { reportDeclined } from "../../operations/session.js";
import { currentTiming, describeTimingChange, setTiming } from "../../operations/timing.js";
import { BACKUP } from "../backup/backup.js";
import { RESTORE } from "../backup/restore.js";
import type { Command, Commands, Invocation } from "../command.js";
import { CRASH_TEST } from "./crash-test.js";
import { DAEMON_COMMANDS } from "./daemon-commands.js";
import { DRILL } from "./drill.js";
import { ETCD } from "./etcd.js";
import { INIT } from "./init.js";
import { JOIN } from "./join.js";
import { addNodeEdit, changeMembership, checkQuorumOption, parseQuorumSettings } from "./membership-requests.js";
import { REMOTE_COMMANDS } from "./remote-commands.js";
import { RENAME } from "./rename.js";
import { TOKEN } from "./token.js";
import { removeWitness } from "./witness.js";

const PROFILES = Object.entries(TIMING_PROFILES);

/** `crm cluster timing`: shows or changes the token, the failure detection timeout. */
const TIMING: Command = {
  arguments: "[profile|duration]",
  summary: `Show or change the token timeout, after which a silent node is lost: ${PROFILES.map(([name, ms]) => `${name} (${formatDuration(ms)})`).join(", ")}, or a duration.`,
  run: async (call) => {
    const { args, session } = call;
    if (args[0] !== undefined) await setTiming(call, args[0]);
    session.print(timingLines(await session.state()));
  },
};

/** `crm cluster rotate-key`. The DC performs the rotation (core/node/config/key-rotation.ts); the command waits. */
const ROTATE_KEY: Command = {
  summary: "Replace the cluster key on all nodes and the witness without downtime, and revoke all join tokens.",
  options: [
    {
      flags: "--exclude-offline",
      summary: "Skip offline nodes and an offline witness. Copy the new key to them manually.",
    },
  ],
  run: rotateKey,
};

export const CLUSTER: Commands = {
  init: INIT,
  join: JOIN,
  token: TOKEN,
  timing: TIMING,
  etcd: ETCD,
  "rotate-key": ROTATE_KEY,
  ...DAEMON_COMMANDS,
  ...REMOTE_COMMANDS,
  drill: DRILL,
  crash_test: CRASH_TEST,
  rename: RENAME,
  backup: BACKUP,
  restore: RESTORE,
  quorum: {
    arguments: "[show|set|unset|force|cancel-wait] [settings...]",
    summary:
      "Show or change the quorum options: set NAME VALUE..., unset NAME...; force serves without the nodes that are powered off, until they rejoin or the present nodes have rebooted; cancel-wait ends wait_for_all.",
    run: quorumCommand,
  },
  add: {
    arguments: "<node> <addresses> [id] [votes]",
    summary: "Add a node, with one address per link (A,B). Its vote counts once it has joined.",
    run: addNode,
  },
  remove: {
    arguments: "[nodes...]",
    summary: "Remove stopped nodes from the cluster and rotate the cluster key. Asks for confirmation.",
    options: [{ flags: "--qdevice", summary: "Stop using the witness." }],
    run: async (call) => {
      const { args, options } = call;
      if (options.qdevice !== true && args.length === 0) throw usageError("specify the nodes to remove, or --qdevice");
      return options.qdevice === true ? await removeWitness(call) : await removeNodes(call, args);
    },
  },
};

async function quorumCommand(call: Invocation): Promise<void> {
  const [action = "show", ...rest] = call.args;
  const { session } = call;
  switch (action) {
    case "show":
      if (rest.length > 0) throw usageError(`unexpected argument '${rest[0]}' after show`);
      return session.print(quorumLines(await session.state()));
    case "set":
      return changeMembership(call, { kind: "quorum", set: parseQuorumSettings(rest), remove: [] });
    case "unset":
      if (rest.length === 0) throw usageError("specify the options to reset: crm cluster quorum unset NAME...");
      return changeMembership(call, { kind: "quorum", set: {}, remove: rest.map(checkQuorumOption) });
    case "force":
      if (rest.length > 0) throw usageError(`unexpected argument '${rest[0]}' after force`);
      return forceQuorum(call);
    case "cancel-wait": {
      const warning = "If one of the missing nodes is running, two partitions may start resources at the same time.";
      if (!(await session.confirm("Do you confirm that all missing nodes are powered off", [warning])))
        throw new CommandEnded(reportDeclined(session));
      return session.info(await session.request({ kind: "cancel-wait-for-all" }));
    }
    default:
      throw usageError(`unknown action '${action}': use show, set, unset, force or cancel-wait`);
  }
}

async function forceQuorum({ session, line }: Invocation): Promise<void> {
  const { membership, view, self, quorate } = await session.state();
  const nodes = sortedKeys(membership.nodes).filter((node) => node !== self && !memberNames(view).includes(node));
  // There is nothing to confirm, and the DC's refusal says why.
  if (quorate || nodes.length === 0)
    return session.info(await session.request({ kind: "force-quorum", nodes: [], comment: line }));
  const question = `Do you confirm that these nodes are powered off: ${nodes.join(", ")}`;
  const notice = [
    `If a missing node is running, or boots while it cannot reach ${self}, services may run twice and corrupt their data.`,
    "Configuration changes that only the missing nodes have are discarded.",
    "Forced quorum ends when every node that is online now has rebooted.",
  ];
  session.info(await session.request({ kind: "force-quorum", nodes, comment: line }, { question, notice }));
}

async function addNode(call: Invocation): Promise<void> {
  const { membership } = await call.session.state();
  await changeMembership(call, addNodeEdit(call.args));
  if (membership.quorum.twoNode && !call.session.options.force)
    return call.session.info(`${call.args[0]} is joining, and is removed again if that fails; see \`crm status\``);
  call.session.info(
    `added ${call.args[0]} to the cluster; give it the current key file and a quorate.yaml that lists all nodes, then run \`crm cluster start\` there`,
  );
}

async function rotateKey({ options, session, line }: Invocation): Promise<number> {
  const excludeOffline = options.excludeOffline === true;
  await session.request({ kind: "change-credentials", change: { kind: "rotate-key", excludeOffline }, comment: line });
  if (!(await waitForRotation(session))) return ExitCode.timeout;
  if (excludeOffline) {
    session.warn(
      "copy the key file to each offline node before you start it; for an offline witness, copy the output of: quorated --witness-key",
    );
  }
  return ExitCode.ok;
}

function timingLines(state: ClusterState): readonly string[] {
  const { minMs, tokenMs, maxMs } = currentTiming(state);
  const { configuration } = state.revision;
  const settingMs = clusterProperty(configuration, "timing");
  const name = PROFILES.find(([, ms]) => ms === (settingMs ?? tokenMs))?.[0] ?? formatDuration(settingMs ?? tokenMs);
  const origin = settingMs === undefined && tokenMs !== TIMING_PROFILES.default ? " (from quorate.yaml)" : "";
  const change = describeTimingChange(state);
  const deviceMs = Math.max(0, ...Object.values(state.status.nodes).map(({ watchdogMs = 0 }) => watchdogMs));
  const watchdogMs = deviceMs && watchdogTimeout(configuration, deviceMs, maxMs);
  const ms = (value: number) => formatDuration(Math.round(value));
  return [
    `Timing:     ${name}${origin}${change ? `; ${change}` : ""}`,
    `Timeout:    a node is lost after ${ms(tokenMs)} without a heartbeat (the token timeout)`,
    `Heartbeats: every ${ms(minMs / HEARTBEATS_PER_TOKEN)}`,
    `Leases:     a lost node's address is free after ${ms(claimExpiredAt(0, gatedClaimMs(tokenMs)))}, or ${ms(leaseExpiredAt(0, tokenMs))} without nftables`,
    ...(watchdogMs > 0 ? [`Watchdog:   a lost node counts as fenced after another ${ms(watchdogMs)}`] : []),
  ];
}
