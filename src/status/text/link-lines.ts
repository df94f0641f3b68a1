/** The state of the local node's links: the "Failed Links" section and the output of corosync-cfgtool. */

import { linkCount, nodesById } from "../../core/cib/membership/membership-config.js";
import type { LinkStatus } from "../../core/cluster/links/links.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { failedLinks, nodeId } from "../cluster/membership.js";
import type { DisplayOptions } from "../display-options.js";
import { isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { item, type Line, styled } from "./lines.js";

export function failedLinkItems(model: StatusModel, options: DisplayOptions): Line[] {
  const shown = failedLinks(model.state).filter(({ peer }) => isNodeShown(peer, model, options));
  return shown.map((link) => failedLinkLine(link, model.state));
}

function failedLinkLine({ peer, link, address, since }: LinkStatus, { self, links }: ClusterState): Line {
  const workingLinks = links.filter((other) => other.peer === peer && other.up).map((other) => other.link);
  const workingLinksText = `link ${workingLinks.join(", ")} ${workingLinks.length === 1 ? "is" : "are"} still up`;
  return item(
    1,
    `link ${link} from ${self} to ${peer} (${address}): `,
    styled("down", "bad"),
    ` since ${formatDate(since)}; ${workingLinksText}`,
  );
}

/** Renders the output of `corosync-cfgtool -s`: for each local link, which peers are connected. */
export function ringStatusLines(state: ClusterState): readonly string[] {
  const { membership, self, links } = state;
  const linkNumbers = Array.from({ length: linkCount(membership) }, (_, linkNumber) => linkNumber);
  const lines = linkNumbers.flatMap((linkNumber) => [
    `LINK ID ${linkNumber} udp`,
    `\taddr\t= ${membership.nodes[self]?.addresses[linkNumber] ?? ""}`,
    "\tstatus:",
    ...nodesById(membership).map((name) => {
      const status = links.find((link) => link.peer === name && link.link === linkNumber);
      return `\t\tnodeid: ${String(nodeId(name, membership)).padStart(10)}:\t${name === self ? "localhost" : connectionText(status)}`;
    }),
  ]);
  return [`Local node ID ${nodeId(self, membership)}, transport quorate`, ...lines];
}

function connectionText(status: LinkStatus | undefined): string {
  if (status?.up) return "connected";
  return status ? `disconnected since ${formatDate(status.since)}` : "disconnected";
}

/** Renders the output of `corosync-cfgtool -n`: the reachable nodes and the links to each. */
export function nodeStatusLines({ membership, self, links }: ClusterState): readonly string[] {
  const reachable = nodesById(membership).filter((node) => links.some(({ peer, up }) => peer === node && up));
  const lines = reachable.flatMap((node) => [
    `nodeid: ${membership.nodes[node]?.id} reachable`,
    ...links
      .filter(({ peer }) => peer === node)
      .map(({ link, address, up }) => {
        const endpoints = `(${membership.nodes[self]?.addresses[link] ?? ""}->${address})`;
        return `   LINK: ${link} ${endpoints} enabled${up ? " connected" : ""}`;
      }),
    "",
  ]);
  return [`Local node ID ${nodeId(self, membership)}, transport quorate`, ...lines];
}
