/** Presents a CIB document as the state that a daemon would report, so that commands need not know the difference. */

import { hostname } from "node:os";
import { withoutEmptyNodes } from "../../../core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../core/cib/membership/membership-config.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { idleStatus } from "../../../core/cib/status.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { publicText } from "../../../core/model/public-text.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { type CibDocument, EMPTY_DOCUMENT } from "../../../formats/cib-xml/reader.js";
import { defined } from "../../../formats/common/defined.js";
import { versionOf } from "./conversion.js";

export function documentState(document: CibDocument): ClusterState {
  const { attributes, configuration, status, quorate, dc } = document;
  const { nodes } = status.imported;
  const members = sortedKeys(status.nodes).filter((name) => status.nodes[name]?.state === "member");
  const properties = effectiveValues(configuration.properties);
  return {
    cluster: properties["cluster-name"] ?? "",
    self: nodes.find(({ name }) => name === hostname().split(".")[0])?.name ?? hostname(),
    version: properties["dc-version"] ?? "unknown",
    membership: {
      // Heartbeat clusters used UUIDs as node ids.
      nodes: Object.fromEntries(
        nodes.map(({ name, id }, index) => [name, { id: Number(id) || index + 1, addresses: [], votes: 1 }]),
      ),
      quorum: { ...DEFAULT_QUORUM, twoNode: status.imported.twoNode ?? false },
    },
    view: {
      id: { epoch: 0, node: dc ?? "", incarnation: 0 },
      members: members.map((node) => ({ node, incarnation: 0 })),
    },
    ...defined({ dc }),
    quorate,
    quorumNote: publicText`according to the CIB`,
    revision: {
      version: versionOf(attributes),
      author: attributes["update-user"] ?? "unknown",
      time: Date.parse(attributes["cib-last-written"] ?? "") || 0,
      comment: "",
      configuration: withoutEmptyNodes(configuration),
    },
    status,
    activity: "",
    links: [],
    stalls: [],
    peers: [],
  };
}

/** Returns a cluster with an empty configuration, in which these nodes are online. */
export function idleState(names: readonly NodeName[]): ClusterState {
  const nodes = names.map((name, index) => ({ name, id: String(index + 1) }));
  const status = { ...idleStatus(names), imported: { ...EMPTY_DOCUMENT.status.imported, nodes } };
  // Unlike a cluster that was imported from a CIB, this one has leases.
  return { ...documentState({ ...EMPTY_DOCUMENT, status, quorate: true }), status: idleStatus(names) };
}
