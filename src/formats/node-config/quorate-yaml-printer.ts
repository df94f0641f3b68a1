/** Prints a new `quorate.yaml` without default values, or updates the membership in an existing one. */
import { Document, isMap, isSeq, parseDocument } from "yaml";
import { DEFAULT_QUORUM, type MembershipConfig, nodesById } from "../../core/cib/membership-config.js";
import { quorumValues } from "../../core/cib/options/quorum-options.js";
import { formatDuration } from "../../core/model/duration.js";
import { type QuorateConfig, STANDARD_PORT, STANDARD_TOKEN_MS } from "./quorate-config.js";

export type PrintedConfig = Pick<QuorateConfig, "cluster" | "tokenMs" | "port" | "linkMode" | "layout" | "watchdog">;

const HEAD = " The daemon keeps nodes and quorum as the cluster has them: change them with `crm cluster`.";

export function printQuorateYaml({ cluster, tokenMs, port, linkMode, layout, watchdog }: PrintedConfig): string {
  const document = new Document({
    cluster,
    ...(tokenMs === STANDARD_TOKEN_MS ? {} : { token: formatDuration(tokenMs) }),
    ...(port === STANDARD_PORT ? {} : { port }),
    ...(linkMode === "passive" ? {} : { link_mode: linkMode }),
    ...(watchdog ? { watchdog: { device: watchdog.device } } : {}),
  });
  document.commentBefore = HEAD;
  return printWithMembership(document, layout);
}

/** Replaces `nodes` and `quorum`. Other settings and comments are preserved. */
export function withMembership(text: string, layout: MembershipConfig): string {
  return printWithMembership(parseDocument(text), layout);
}

function printWithMembership(document: Document, layout: MembershipConfig): string {
  const nodes = document.createNode(nodesById(layout).map((name) => nodeEntry(name, layout)));
  if (isSeq(nodes)) for (const item of nodes.items) if (isMap(item)) item.flow = true;
  document.set("nodes", nodes);
  const quorum = ownQuorumValues(layout);
  if (Object.keys(quorum).length > 0) document.set("quorum", quorum);
  else document.delete("quorum");
  return document.toString({ lineWidth: 0 });
}

function nodeEntry(name: string, { nodes }: MembershipConfig): object {
  const { id, addresses = [], votes = 1 } = nodes[name] ?? {};
  const place = addresses.length === 1 ? { address: addresses[0] } : { addresses };
  return { name, id, ...place, ...(votes === 1 ? {} : { votes }) };
}

function ownQuorumValues({ quorum }: MembershipConfig): Readonly<Record<string, string>> {
  const standard = quorumValues(DEFAULT_QUORUM);
  return Object.fromEntries(Object.entries(quorumValues(quorum)).filter(([name, value]) => standard[name] !== value));
}
