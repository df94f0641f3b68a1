/**
 * Resolves the combinations of quorum options that corosync starts with, but quorate.yaml refuses. The behaviour of
 * corosync was observed with version 3.1.7. Combinations that corosync refuses too are left for validation.
 */
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { parseBoolean } from "../../core/model/boolean.js";
import type { KeyNote } from "./keys.js";
import type { CorosyncEntry } from "./sections.js";

type Entries = ReadonlyMap<string, CorosyncEntry>;

/** Returns the options without the conflicting ones, and reports each one that is left out. */
export function resolveQuorumConflicts(
  entries: Entries,
  nodes: MembershipConfig["nodes"],
  addNote: (note: KeyNote) => void,
): Entries {
  const options = new Map(entries);
  const isOn = (name: string) => parseBoolean(options.get(name)?.value ?? "") === true;
  const omit = (name: string, kind: KeyNote["kind"], message: string) => {
    const entry = options.get(name);
    if (entry) addNote({ kind, at: entry.at, subject: name, message });
    options.delete(name);
  };
  const votes = Object.values(nodes).map((node) => node.votes);
  const totalVotes = votes.reduce((sum, each) => sum + each, 0);
  const hasWeightedVotes = votes.some((each) => each !== 1);
  const expectedVotes = Number(options.get("expected_votes")?.value);

  const twoNode = options.get("two_node");
  if (twoNode && isOn("two_node") && !options.has("witness")) {
    if (isOn("auto_tie_breaker")) omit("two_node", "ineffective", "ignored, as in corosync: auto_tie_breaker is set");
    else if (votes.length !== 2 || hasWeightedVotes) {
      const difference = `corosync may be quorate with one vote; Quorate needs a majority of the ${totalVotes} votes`;
      omit("two_node", "unsupported", `${difference}, because the cluster is not two nodes with a vote each`);
    } else {
      if (isOn("last_man_standing")) omit("last_man_standing", "unneeded", "not needed: two_node is set");
      if (expectedVotes > 2)
        omit(
          "expected_votes",
          "unsupported",
          `corosync expects ${expectedVotes} votes; with two_node, Quorate expects 2`,
        );
    }
    // corosync keeps the implied wait_for_all even if it disables two_node.
    if (!options.has("two_node") && !options.has("wait_for_all")) options.set("wait_for_all", twoNode);
  }
  if (expectedVotes < totalVotes) {
    const difference = `corosync starts by expecting ${expectedVotes} of the nodes' ${totalVotes} votes`;
    omit("expected_votes", "unsupported", `${difference}; Quorate expects all, so that only one partition has quorum`);
  }
  if (isOn("last_man_standing") && hasWeightedVotes)
    omit("last_man_standing", "ineffective", "ignored, as in corosync: not every node has exactly one vote");
  if (!isOn("auto_tie_breaker"))
    omit("auto_tie_breaker_node", "ineffective", "ignored, as in corosync: auto_tie_breaker is not set");
  return options;
}
