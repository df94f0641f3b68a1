/** `crm corosync`: shows and changes link and quorum settings in corosync's terms. quorated provides the data. */

import { nearestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { corosyncValues, parseCorosyncChange, printCorosyncConf } from "../../formats/corosync/paths.js";
import { ringStatusLines } from "../../status/text/link-lines.js";
import { quorumToolLines } from "../../status/text/quorum-lines.js";
import { qdeviceLines } from "../../status/text/witness-lines.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { membershipChangeRequest } from "./cluster/membership-requests.js";
import type { Commands } from "./command.js";
import { matchWord } from "./command-line/abbreviations.js";

const WITNESS = "use `crm corosync status qdevice` here, or `journalctl -u quorate-witness` on the witness host";

export const COROSYNC: Commands = {
  status: {
    arguments: "[ring|quorum|qdevice]",
    summary: "Show the status of the links (ring, the default), of quorum, or of the witness (qdevice).",
    run: async ({ words, session }) => {
      const what = readWord(words[0] ?? "ring");
      if (what === "qnetd") throw notSupported("`crm corosync status qnetd`", WITNESS);
      const state = await session.state();
      session.print(statusLines(what, state));
      return what !== "quorum" || state.quorate ? ExitCode.ok : ExitCode.noQuorum;
    },
  },
  show: {
    arguments: "",
    summary: "Show the nodes and quorum options in corosync.conf format.",
    run: async ({ session }) => {
      const { cluster, layout } = await session.state();
      session.print(printCorosyncConf(cluster, layout));
      return ExitCode.ok;
    },
  },
  get: {
    arguments: "<path>",
    summary: "Show one corosync.conf value, such as quorum.two_node.",
    run: async ({ words, session }) => {
      const { cluster, layout } = await session.state();
      const values = corosyncValues(cluster, layout);
      const path = words[0] ?? "";
      const value = values.get(path);
      if (value === undefined) throw noSuchObject(`unknown path ${path}${nearest(path, [...values.keys()])}`);
      session.print([value]);
      return ExitCode.ok;
    },
  },
  set: {
    arguments: "<path> <value>",
    summary: "Set a value on all nodes: quorum.OPTION, nodelist.node.N.quorum_votes or nodelist.node.N.ringN_addr.",
    run: async ({ words, session, line }) => {
      const { layout } = await session.state();
      const change = parseCorosyncChange(layout, words[0] ?? "", words[1] ?? "");
      if (change.kind === "refused") throw usageError(change.reason);
      const said = await session.request(membershipChangeRequest(change.edit, line, session.options.force));
      if (said) session.info(said);
      return ExitCode.ok;
    },
  },
  reload: {
    arguments: "",
    summary: "Has no effect: changes apply to all nodes immediately.",
    run: async ({ session }) => {
      session.info("nothing to reload: changes apply to all nodes immediately");
      return ExitCode.ok;
    },
  },
};

function nearest(path: string, known: readonly string[]): string {
  const name = nearestName(path, known);
  return name === undefined ? "" : `, nearest: ${name}`;
}

function statusLines(what: string, state: ClusterState): readonly string[] {
  if (what === "ring") return ringStatusLines(state);
  return what === "quorum" ? quorumToolLines(state, Date.now()) : qdeviceLines(state);
}

function readWord(word: string): string {
  const known = ["ring", "quorum", "qdevice"];
  const match = matchWord(word, new Map([...known, "qnetd"].map((each) => [each, each])));
  if (match.kind === "unknown" || match.kind === "ambiguous") {
    throw usageError(`unknown argument '${word}', known: ${known.join(", ")}`);
  }
  return match.value;
}
