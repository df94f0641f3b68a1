/** `corosync-cmapctl`: shows the cluster's settings under corosync's keys. See corosync-cmapctl(8) and cmap_keys(7). */
import { nodesById } from "../../core/cib/membership/membership-config.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { commandFailed, usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import type { Session } from "../operations/session.js";
import { currentTiming } from "../operations/timing.js";
import { defineTool } from "../operations/tool.js";

const CHANGE_ADVICE = "use `crm corosync set` or `crm cluster quorum`";
const TRACK_ADVICE = "use `corosync-quorumtool -m`";

export const corosyncCmapctl = defineTool({
  name: "corosync-cmapctl",
  usage: "[PREFIX... | -g KEY...]",
  description: "Show the cluster's name, nodes, members and quorum options under corosync's keys.",
  hasOperands: true,
  options: {
    Options: [
      ["-g, --get", "Show exactly these keys, instead of all keys with these prefixes."],
      ["-q, --quiet", "With --get: print only the values."],
      ["--stable", "Number each node by its ID minus 1, so that a removal changes no other node's number."],
      ["-b, --binary", "Ignored: there are no binary values."],
      ["-h, --help", "Show this help."],
    ],
  },
  unsupported: [
    ["-s, --set", CHANGE_ADVICE],
    ["-d, --delete", CHANGE_ADVICE],
    ["-D, --delete-prefix", CHANGE_ADVICE],
    ["-p, --load <file>", CHANGE_ADVICE],
    ["-t, --track", TRACK_ADVICE],
    ["-T, --track-prefix", TRACK_ADVICE],
    ["-m, --map <map>", "use `quorate-web` for statistics"],
    ["-C, --clear-statistics", "use `quorate-web` for statistics"],
  ],
  run,
});

type Entry = readonly [type: "str" | "u8" | "u32", value: string | number];

async function run(options: ParsedOptions, session: Session): Promise<void> {
  const { operands } = options;
  const isExact = options.has("get");
  if (isExact && operands.length === 0) throw usageError("no key given: use -g KEY");
  const entries = cmapEntries(await session.state(), options.has("stable"));
  for (const operand of operands.length > 0 ? operands : [""]) {
    const keys = sortedKeys(entries).filter((key) => (isExact ? key === operand : key.startsWith(operand)));
    // pcs looks for corosync's name of the error.
    if (keys.length === 0) throw commandFailed(`no key ${operand} (Error CS_ERR_NOT_EXIST)`);
    for (const key of keys) {
      const [type, value] = entries[key] as Entry;
      session.print([isExact && options.has("quiet") ? String(value) : `${key} (${type}) = ${value}`]);
    }
  }
}

function cmapEntries(state: ClusterState, isStable: boolean): Record<string, Entry> {
  const { cluster, membership, self } = state;
  const numberOf = (node: NodeName) =>
    isStable ? (membership.nodes[node]?.id ?? 1) - 1 : nodesById(membership).indexOf(node);
  const { tokenMs } = currentTiming(state);
  return {
    ...nodeEntries(state, numberOf),
    "nodelist.local_node_pos": ["u32", numberOf(self)],
    "quorum.provider": ["str", "corosync_votequorum"],
    "quorum.two_node": ["u8", Number(membership.quorum.twoNode)],
    "quorum.wait_for_all": ["u8", Number(membership.quorum.waitForAll)],
    "runtime.config.totem.token": ["u32", tokenMs],
    "runtime.votequorum.this_node_id": ["u32", membership.nodes[self]?.id ?? 0],
    "runtime.votequorum.two_node": ["u8", Number(membership.quorum.twoNode)],
    "totem.cluster_name": ["str", cluster],
    "totem.token": ["u32", tokenMs],
  };
}

/** Returns the `nodelist` and `runtime.members` keys. */
function nodeEntries({ membership, view }: ClusterState, numberOf: (node: NodeName) => number): Record<string, Entry> {
  const entries: Record<string, Entry> = {};
  for (const name of nodesById(membership)) {
    const { id = 0, addresses = [], votes = 1 } = membership.nodes[name] ?? {};
    const prefix = `nodelist.node.${numberOf(name)}`;
    entries[`${prefix}.name`] = ["str", name];
    entries[`${prefix}.nodeid`] = ["u32", id];
    if (votes !== 1) entries[`${prefix}.quorum_votes`] = ["u32", votes];
    for (const [link, address] of addresses.entries()) entries[`${prefix}.ring${link}_addr`] = ["str", address];
    entries[`runtime.members.${id}.ip`] = ["str", addresses.map((each, link) => `r(${link}) ip(${each})`).join(" ")];
    entries[`runtime.members.${id}.status`] = ["str", memberNames(view).includes(name) ? "joined" : "left"];
  }
  return entries;
}
