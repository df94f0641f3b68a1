/** Journal events for links that fail and recover. */
import type { LinkStatus } from "../../cluster/links/links.js";
import { recordLocalEvent } from "./replication.js";
import type { StepContext } from "./state.js";
import { setJournalState } from "./writer.js";

/**
 * Records a link that fails while its peer is reachable on another link, and the recovery of that link. The loss of all
 * links to a peer is recorded as a view change instead.
 */
export function journalLinkChanges(
  context: StepContext,
  before: readonly LinkStatus[],
  links: readonly LinkStatus[],
): void {
  const knownDownLinks = context.state.journal.downLinks;
  const isReachable = (peer: string) => links.some((other) => other.peer === peer && other.up);
  const wasUp = (link: LinkStatus) => before.some((old) => linkKey(old) === linkKey(link) && old.up);
  const failed = links.filter(
    (link) => !link.up && wasUp(link) && isReachable(link.peer) && !knownDownLinks.includes(linkKey(link)),
  );
  const recovered = links.filter(
    (link) => link.up && (knownDownLinks.includes(linkKey(link)) || (!wasUp(link) && isDownInJournal(context, link))),
  );
  if (failed.length + recovered.length === 0) return;
  const downLinks = [...knownDownLinks, ...failed.map(linkKey)].filter(
    (name) => !recovered.some((link) => linkKey(link) === name),
  );
  setJournalState(context, { downLinks });
  for (const { peer, link, up } of [...failed, ...recovered])
    recordLocalEvent(context, { kind: "link", peer, link, up });
}

/**
 * Returns whether the link's last journal entry says that it is down. An earlier daemon may have recorded the failure.
 */
function isDownInJournal({ state, self }: StepContext, link: LinkStatus): boolean {
  const last = state.journal.entries.findLast(
    ({ node, event }) => node === self && event.kind === "link" && linkKey(event) === linkKey(link),
  )?.event;
  return last?.kind === "link" && !last.up;
}

function linkKey({ peer, link }: Pick<LinkStatus, "peer" | "link">): string {
  return `${link} ${peer}`;
}
