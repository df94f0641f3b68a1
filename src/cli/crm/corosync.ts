/** `crm corosync`: shows and changes link and quorum settings in corosync's terms. quorated provides the data. */

import { suggestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { corosyncValues, parseCorosyncChange, printCorosyncConf } from "../../formats/corosync/paths.js";
import { ringStatusLines } from "../../status/text/link-lines.js";
import { quorumToolLines } from "../../status/text/quorum-lines.js";
import { qdeviceLines } from "../../status/text/witness-lines.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { currentTiming, setTiming } from "../operations/timing.js";
import { changeMembership, linkEdits } from "./cluster/membership-requests.js";
import type { Commands } from "./command.js";
import { matchWord } from "./command-line/abbreviations.js";

const QNETD_ADVICE = "use `crm corosync status qdevice` here, or `journalctl -u quorate-witness` on the witness host";

export const COROSYNC: Commands = {
  status: {
    arguments: "[ring|quorum|qdevice]",
    summary: "Show the status of the links (ring, the default), of quorum, or of the witness (qdevice).",
    run: async ({ args, session }) => {
      const statusType = parseStatusType(args[0] ?? "ring");
      if (statusType === "qnetd") throw notSupported("`crm corosync status qnetd`", QNETD_ADVICE);
      const state = await session.state();
      session.print(formatStatus(statusType, state));
      return statusType !== "quorum" || state.quorate ? ExitCode.ok : ExitCode.noQuorum;
    },
  },
  show: {
    summary: "Show the nodes and quorum options in corosync.conf format.",
    run: async ({ session }) => {
      const state = await session.state();
      session.print(printCorosyncConf(state.cluster, state.membership, currentTiming(state).tokenMs));
    },
  },
  get: {
    arguments: "<path>",
    summary: "Show one corosync.conf value, such as quorum.two_node.",
    run: async ({ args, session }) => {
      const state = await session.state();
      const values = corosyncValues(state.cluster, state.membership, currentTiming(state).tokenMs);
      const path = args[0] ?? "";
      const value = values.get(path);
      if (value === undefined) throw noSuchObject(`unknown path ${path}${suggestName(path, [...values.keys()])}`);
      session.print([value]);
    },
  },
  set: {
    arguments: "<path> <value>",
    summary:
      "Set a value on all nodes: totem.token, quorum.OPTION, nodelist.node.N.quorum_votes or nodelist.node.N.ringN_addr.",
    run: async ({ args, session, line }) => {
      const { membership } = await session.state();
      const change = parseCorosyncChange(membership, args[0] ?? "", args[1] ?? "");
      if (change.kind === "refused") throw usageError(change.reason);
      if (change.kind === "timing") await setTiming({ session, line }, change.setting);
      else await changeMembership({ session, line }, change.edit);
    },
  },
  link: {
    arguments: "<add|remove> <argument...>",
    summary: "Add a link, given as NODE=ADDRESS for every node, or remove the last link, given by its number.",
    run: async (call) => changeMembership(call, linkEdits((await call.session.state()).membership, call.args)),
  },
  reload: {
    summary: "Has no effect: changes apply to all nodes immediately.",
    run: async ({ session }) => {
      session.info("nothing to reload: changes apply to all nodes immediately");
    },
  },
};

function formatStatus(statusType: string, state: ClusterState): readonly string[] {
  if (statusType === "ring") return ringStatusLines(state);
  return statusType === "quorum" ? quorumToolLines(state, Date.now()) : qdeviceLines(state);
}

function parseStatusType(word: string): string {
  const known = ["ring", "quorum", "qdevice"];
  const match = matchWord(word, new Map([...known, "qnetd"].map((each) => [each, each])));
  if (match.kind === "unknown" || match.kind === "ambiguous")
    throw usageError(`unknown argument '${word}', known: ${known.join(", ")}`);
  return match.value;
}
