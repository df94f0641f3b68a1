/** Prints a new `quorate.yaml` without default values, or updates the membership in an existing one. */

import { Document, isMap, isSeq, parseDocument, Scalar, visit } from "yaml";
import { DEFAULT_QUORUM, type MembershipConfig, nodesById } from "../../core/cib/membership/membership-config.js";
import { quorumValues } from "../../core/cib/options/quorum-options.js";
import { allowsTwoNode } from "../../core/cluster/quorum/membership-validation.js";
import { formatDuration } from "../../core/model/duration.js";
import { LINE_END } from "../../core/model/text.js";
import { isNullWord } from "../common/yaml-null.js";
import { DEFAULT_PORT, DEFAULT_TOKEN_MS, type QuorateConfig } from "./quorate-config.js";

export type PrintedConfig = Pick<
  QuorateConfig,
  "cluster" | "tokenMs" | "port" | "linkMode" | "membership" | "watchdog"
>;

const HEADER = " quorated keeps `nodes` and `quorum` in sync with the cluster. Change them with `crm cluster`.";

export function printQuorateYaml({ cluster, tokenMs, port, linkMode, membership, watchdog }: PrintedConfig): string {
  const document = createDocument({
    cluster,
    ...(tokenMs === DEFAULT_TOKEN_MS ? {} : { token: formatDuration(tokenMs) }),
    ...(port === DEFAULT_PORT ? {} : { port }),
    ...(linkMode === "passive" ? {} : { link_mode: linkMode }),
    ...(watchdog ? { watchdog: { device: watchdog.device } } : {}),
    ...membershipKeys(membership),
  });
  document.commentBefore = HEADER;
  return document.toString({ lineWidth: 0 });
}

/** Replaces `nodes` and `quorum`. Other settings and comments are preserved. */
export function withMembership(text: string, membership: MembershipConfig): string {
  const document = parseVerbatim(text.replace(LINE_END, "\n"));
  const replacement = parseVerbatim(createDocument(membershipKeys(membership)).toString({ lineWidth: 0 }));
  for (const key of ["nodes", "quorum"]) {
    if (replacement.has(key)) document.set(key, replacement.get(key));
    else document.delete(key);
  }
  return document.toString({ lineWidth: 0 });
}

/** Keeps every scalar as text. YAML's default schema would print the mode 0644 as 644, and the password 1e3 as 1e+3. */
function parseVerbatim(text: string): Document {
  return parseDocument(text, { schema: "failsafe" });
}

function createDocument(settings: object): Document {
  const document = new Document(settings, { aliasDuplicateObjects: false });
  const nodes = document.get("nodes");
  if (isSeq(nodes)) for (const item of nodes.items) if (isMap(item)) item.flow = true;
  visit(document, {
    Scalar(_, scalar) {
      if (isNullWord(String(scalar.value))) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document;
}

function membershipKeys(membership: MembershipConfig): object {
  const nodes = nodesById(membership).map((name) => nodeEntry(name, membership));
  const quorum = nonDefaultQuorumValues(membership);
  return Object.keys(quorum).length > 0 ? { nodes, quorum } : { nodes };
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
