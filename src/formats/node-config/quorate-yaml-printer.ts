/** Prints a new `quorate.yaml` without default values, or updates the membership in an existing one. */

import { Document, isMap, isSeq, parseDocument } from "yaml";
import { DEFAULT_QUORUM, type MembershipConfig, nodesById } from "../../core/cib/membership/membership-config.js";
import { quorumValues } from "../../core/cib/options/quorum-options.js";
import { formatDuration } from "../../core/model/duration.js";
import { allowsTwoNode } from "../../core/quorum/membership-validation.js";
import { DEFAULT_PORT, DEFAULT_TOKEN_MS, type QuorateConfig } from "./quorate-config.js";

export type PrintedConfig = Pick<
  QuorateConfig,
  "cluster" | "tokenMs" | "port" | "linkMode" | "membership" | "watchdog"
>;

const HEADER = " quorated keeps `nodes` and `quorum` in sync with the cluster. Change them with `crm cluster`.";

export function printQuorateYaml({ cluster, tokenMs, port, linkMode, membership, watchdog }: PrintedConfig): string {
  const document = new Document({
    cluster,
    ...(tokenMs === DEFAULT_TOKEN_MS ? {} : { token: formatDuration(tokenMs) }),
    ...(port === DEFAULT_PORT ? {} : { port }),
    ...(linkMode === "passive" ? {} : { link_mode: linkMode }),
    ...(watchdog ? { watchdog: { device: watchdog.device } } : {}),
  });
  document.commentBefore = HEADER;
  return printWithMembership(document, membership);
}

/** Replaces `nodes` and `quorum`. Other settings and comments are preserved. */
export function withMembership(text: string, membership: MembershipConfig): string {
  return printWithMembership(parseDocument(text), membership);
}

function printWithMembership(document: Document, membership: MembershipConfig): string {
  const nodes = document.createNode(nodesById(membership).map((name) => nodeEntry(name, membership)));
  if (isSeq(nodes)) for (const item of nodes.items) if (isMap(item)) item.flow = true;
  document.set("nodes", nodes);
  const quorum = nonDefaultQuorumValues(membership);
  if (Object.keys(quorum).length > 0) document.set("quorum", quorum);
  else document.delete("quorum");
  return document.toString({ lineWidth: 0 });
}

function nodeEntry(name: string, { nodes }: MembershipConfig): object {
  const { id, addresses = [], votes = 1 } = nodes[name] ?? {};
  const addressKey = addresses.length === 1 ? { address: addresses[0] } : { addresses };
  return { name, id, ...addressKey, ...(votes === 1 ? {} : { votes }) };
}

function nonDefaultQuorumValues(membership: MembershipConfig): Readonly<Record<string, string>> {
  const { quorum } = membership;
  const defaults = { ...quorumValues({ ...DEFAULT_QUORUM, waitForAll: quorum.twoNode }) };
  // The default for a pair depends on the rest of the file.
  if (allowsTwoNode(membership)) delete defaults.two_node;
  return Object.fromEntries(Object.entries(quorumValues(quorum)).filter(([name, value]) => defaults[name] !== value));
}
