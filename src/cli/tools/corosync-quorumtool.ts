/** `corosync-quorumtool`: shows the votes and members. See corosync-quorumtool(8). */
import { nodesById } from "../../core/cib/membership/membership-config.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { memberLines, quorumToolLines } from "../../status/text/quorum-lines.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { withoutProgress } from "../common/terminal.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

const NOT_QUORATE_EXIT_CODE = 2;

export const corosyncQuorumtool = defineTool({
  name: "corosync-quorumtool",
  usage: "[-s | -l | -m] [-p]",
  description: "Show the quorum status and the members of the cluster.",
  options: {
    Commands: [
      ["-s, --status", "Show the quorum status (default). Exits with 2 if this partition has no quorum."],
      ["-l, --list", "List the members."],
      ["-m, --monitor", "Show the quorum status whenever it changes."],
      ["-V, --version", "Show the version."],
      ["-h, --help", "Show this help."],
    ],
    Options: [
      ["-p, --parsable", "Always include the Qdevice column, which describes the witness."],
      ["--verbose", "Ignored."],
    ],
  },
  unsupported: [
    ["-v, --votes <votes>", "use `crm node votes NODE VOTES`"],
    ["-n, --node-id <id>", "use `crm node votes NODE VOTES`"],
    ["-e, --expected <votes>", "use `crm cluster quorum set expected_votes N`"],
    ["-f, --unregister", "remove the witness from the configuration"],
  ],
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<number> {
  session.refuseFile();
  const command = selectCommand(options, ["status", "list", "monitor"]);
  if (command === "monitor") return withoutProgress(() => monitor(session));
  const state = await session.state();
  const parsable = options.has("parsable");
  session.print(command === "list" ? memberLines(state, parsable) : quorumToolLines(state, Date.now(), parsable));
  return command === "list" || state.quorate ? ExitCode.ok : NOT_QUORATE_EXIT_CODE;
}

/** Prints the quorum status whenever it changes, until the connection is lost. */
async function monitor(session: Session): Promise<number> {
  let lastFingerprint = "";
  for await (const state of session.states()) {
    const fingerprint = statusFingerprint(state);
    if (fingerprint !== lastFingerprint) session.print([...quorumToolLines(state, Date.now()), ""]);
    lastFingerprint = fingerprint;
  }
  return ExitCode.disconnected;
}

/** Returns a key that changes whenever the output would, apart from its date. */
function statusFingerprint({ view, quorate, quorumNote, membership }: ClusterState): string {
  return JSON.stringify([memberNames(view), quorate, quorumNote, nodesById(membership), membership]);
}
