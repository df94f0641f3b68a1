/** Simulates nodes that fail, leave or join. */

import { evaluateQuorum, maxWitnessVotes } from "../../cluster/quorum/quorum.js";
import type { NodeName } from "../../model/names.js";
import type { ClusterState } from "../../protocol/client-api.js";
import { StatusEditor } from "../../resources/planner/status-editor.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";

/** Applied in the order up, down, fail. The caller has checked that the nodes exist. */
export interface NodeEvents {
  readonly up?: readonly NodeName[];
  readonly down?: readonly NodeName[];
  readonly fail?: readonly NodeName[];
}

/**
 * Returns whether the remaining nodes would have quorum. The witness is assumed to vote for them unless it is silent.
 */
export function hasQuorumAfter(state: ClusterState, { up = [], down = [], fail = [] }: NodeEvents): boolean {
  const { status, membership: config, witness, quorate } = state;
  // A CIB file does not contain the votes or the quorum options.
  if (status.imported) return quorate;
  const current = Object.keys(status.nodes).filter((name) => status.nodes[name]?.state === "member");
  const members = [...new Set([...current, ...up])].filter((name) => !down.includes(name) && !fail.includes(name));
  const canHaveQuorum = quorate || members.some((name) => !current.includes(name));
  const allSeen = quorate || Object.keys(config.nodes).every((name) => current.includes(name) || up.includes(name));
  const witnessVotes = witness?.contact === "silent" ? 0 : maxWitnessVotes(config);
  const laterBoots = [...(status.quorum?.laterBoots ?? []), ...up.filter((name) => !current.includes(name))];
  return (
    canHaveQuorum &&
    members.length > 0 &&
    evaluateQuorum({ members, laterBoots, config, allSeen, witnessVotes }).quorate
  );
}

/** Returns `input`, which was built from `state`, as it would be after the events. The leases of failed nodes have ended. */
export function applyNodeEvents(input: ScheduleInput, state: ClusterState, events: NodeEvents): ScheduleInput {
  const editor = new StatusEditor(input);
  for (const node of events.up ?? []) editor.setState(node, "member");
  for (const node of events.down ?? []) editor.setState(node, "left");
  for (const node of events.fail ?? []) editor.setState(node, "lost");
  const leases = input.leases && events.fail?.length ? ({ leases: "over" } as const) : {};
  return { ...editor.result(), ...leases, quorate: hasQuorumAfter(state, events) };
}
