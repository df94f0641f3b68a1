/** `corosync-quorumtool`: how the votes are counted, and by whom (corosync-quorumtool(8)). Exit code 2: not quorate, as there. */
import { nodesById } from "../../core/cib/membership-config.js";
import { memberNames } from "../../core/membership/view.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { memberLines, quorumToolLines } from "../../status/text/quorum-lines.js";
import { notSupported } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";

const NOT_QUORATE = 2;

const QUORUMTOOL: Tool = {
  name: "corosync-quorumtool",
  usage: `usage: corosync-quorumtool [-s | -l | -m] [-p]
  -s    how the votes are counted (the default); exit code 2: this part is not quorate
  -l    the members
  -m    the first again and again, whenever it changes
  -p    with a column about the witness, as programs expect it`,
  options: {
    status: { type: "boolean", short: "s" },
    list: { type: "boolean", short: "l" },
    monitor: { type: "boolean", short: "m" },
    parsable: { type: "boolean", short: "p" },
    votes: { type: "string", short: "v" },
    expected: { type: "string", short: "e" },
    "node-id": { type: "string", short: "n" },
    unregister: { type: "boolean", short: "f" },
    help: { type: "boolean", short: "h" },
    version: { type: "boolean", short: "V" },
    verbose: { type: "boolean" },
  },
  run,
};

const INSTEAD: Readonly<Record<string, string>> = {
  votes: "`crm node votes NODE VOTES`",
  "node-id": "`crm node votes NODE VOTES`",
  expected: "`crm cluster quorum set expected_votes N`",
  unregister: "remove the witness from the configuration",
};

export function corosyncQuorumtool(argv: readonly string[]): Promise<number> {
  return runTool(QUORUMTOOL, argv);
}

async function run(given: Given, session: Session): Promise<number> {
  for (const [name, advice] of Object.entries(INSTEAD)) if (given.has(name)) throw notSupported(`--${name}`, advice);
  const command = onlyCommand(given, ["status", "list", "monitor"]);
  if (command === "monitor") return monitor(session);
  const state = await session.state();
  const forPrograms = given.has("parsable");
  session.print(command === "list" ? memberLines(state, forPrograms) : quorumToolLines(state, Date.now(), forPrograms));
  return command === "list" || state.quorate ? ExitCode.ok : NOT_QUORATE;
}

/** Until somebody ends it. */
async function monitor(session: Session): Promise<number> {
  let shown = "";
  for await (const state of session.states()) {
    const facts = factsOf(state);
    if (facts !== shown) session.print([...quorumToolLines(state, Date.now()), ""]);
    shown = facts;
  }
  return ExitCode.disconnected;
}

/** All that can change, but for the date. */
function factsOf({ view, quorate, quorumNote, layout }: ClusterState): string {
  return JSON.stringify([memberNames(view), quorate, quorumNote, nodesById(layout), layout]);
}
