/** `crm cluster`: sets up a cluster, controls the daemon, and changes membership and quorum options at run time. */

import { quorumLines } from "../../../status/text/quorum-lines.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { removeNodes } from "../../operations/node-removal.js";
import { reportDeclined } from "../../operations/session.js";
import { BACKUP } from "../backup/backup.js";
import { RESTORE } from "../backup/restore.js";
import type { Commands, Invocation } from "../command.js";
import { CRASH_TEST } from "./crash-test.js";
import { DAEMON_COMMANDS } from "./daemon-commands.js";
import { DRILL } from "./drill.js";
import { ETCD } from "./etcd.js";
import { INIT } from "./init.js";
import { JOIN } from "./join.js";
import { addNodeEdit, checkQuorumOption, membershipChangeRequest, parseQuorumSettings } from "./membership-requests.js";
import { REMOTE_COMMANDS } from "./remote-commands.js";
import { RENAME } from "./rename.js";
import { ROTATE_KEY } from "./rotate-key.js";
import { TIMING } from "./timing.js";
import { TOKEN } from "./token.js";
import { removeWitness } from "./witness.js";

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
    arguments: "[show|set|unset|cancel-wait] [settings...]",
    summary: "Show or change the quorum options: set NAME VALUE..., unset NAME..., or cancel-wait to end wait_for_all.",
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

async function quorumCommand({ args, session, line }: Invocation): Promise<number> {
  const [action = "show", ...rest] = args;
  switch (action) {
    case "show":
      if (rest.length > 0) throw usageError(`unexpected argument '${rest[0]}' after show`);
      session.print(quorumLines(await session.state()));
      return ExitCode.ok;
    case "set":
      return changeQuorumOptions({ set: parseQuorumSettings(rest), remove: [] });
    case "unset":
      if (rest.length === 0) throw usageError("specify the options to reset: crm cluster quorum unset NAME...");
      return changeQuorumOptions({ set: {}, remove: rest.map(checkQuorumOption) });
    case "cancel-wait":
      return cancelWait();
    default:
      throw usageError(`unknown action '${action}': use show, set, unset or cancel-wait`);
  }

  async function changeQuorumOptions(options: { set: Readonly<Record<string, string>>; remove: readonly string[] }) {
    const message = await session.request(
      membershipChangeRequest({ kind: "quorum", ...options }, line, session.options.force),
    );
    if (message) session.info(message);
    return ExitCode.ok;
  }

  async function cancelWait() {
    const warning = "If one of the missing nodes is running, two partitions may start resources at the same time.";
    if (!(await session.confirm("Do you confirm that all missing nodes are powered off", [warning])))
      return reportDeclined(session);
    session.info(await session.request({ kind: "cancel-wait-for-all" }));
    return ExitCode.ok;
  }
}

async function addNode({ args, session, line }: Invocation): Promise<number> {
  const message = await session.request(membershipChangeRequest(addNodeEdit(args), line, session.options.force));
  if (message) session.info(message);
  session.info(
    `added ${args[0]} to the cluster; give it the current key file and a quorate.yaml that lists all nodes, then run \`crm cluster start\` there`,
  );
  return ExitCode.ok;
}
