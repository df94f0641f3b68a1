/** Merges the revisions of a pair so that the result is valid, and stops nothing on the node that serves the clients. */

import { isAddressAgent } from "../../cib/agent-traits.js";
import { primitivesOf } from "../../cib/configuration.js";
import {
  type MergedRevision,
  type MergeInput,
  type MergeSides,
  mergeRevisions,
} from "../../cib/revisions/revision-merge.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { addressesIn } from "../../cib/setups/setups.js";
import { limitIssues } from "../../cib/validation/limits.js";
import { isError, validateChange } from "../../cib/validation/validate.js";
import { at } from "../../model/collections.js";
import { unlessThrown } from "../../model/invariant.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { checkedView, sharedResources } from "../scheduler/checked-view.js";
import type { ScheduleInput } from "../scheduler/input.js";
import { schedule } from "../scheduler/schedule.js";

/** The join waits for the trials, so there are fewer in a large configuration. */
const MAX_TRIALS = 32;
const MAX_SCHEDULED_PRIMITIVES = 400;

/**
 * Returns a merge of two revisions that is valid and keeps the services of the preferred side running. `input`
 * describes the preferred side alone. Unless that side `isServing`, the merge only has to be valid.
 */
export function mergeChecked(sides: MergeSides, input: ScheduleInput, isServing: boolean): MergedRevision {
  const both = [sides.preferred, sides.other];
  const nodes = [...new Set(both.flatMap(({ membership }) => Object.keys(membership?.nodes ?? input.nodeIds)))];
  const size = both.flatMap(({ configuration }) => configuration.resources.flatMap(primitivesOf)).length;
  const isAcceptable: MergeInput["isAcceptable"] = (merged) => {
    const configuration = withSecretValues(merged);
    if (limitIssues(configuration, nodes.length).length > 0) return false;
    if (validateChange(sides.preferred.configuration, merged.configuration, { nodes }).some(isError)) return false;
    // If the scheduler throws, the DC could not schedule this configuration either.
    return !isServing || (unlessThrown(() => keepsServing(input, { ...input, configuration })) ?? false);
  };
  return mergeRevisions({ ...sides, isAcceptable, maxTrials: Math.min(MAX_TRIALS, MAX_SCHEDULED_PRIMITIVES / size) });
}

function keepsServing(before: ScheduleInput, after: ScheduleInput): boolean {
  const served = sharedResources(before).map(({ id }) => id);
  const stops = plannedStops(after).filter((id) => served.includes(id));
  const expected = stops.length > 0 ? plannedStops(before) : [];
  return stops.every((id) => expected.includes(id)) && keepsAddresses(before, after);
}

/** Returns whether each running address resource keeps all its addresses. A reload can remove one without a stop. */
function keepsAddresses(before: ScheduleInput, after: ScheduleInput): boolean {
  const kept = activeAddresses(after);
  return activeAddresses(before).every((address) => kept.includes(address));
}

/** Returns `RESOURCE ADDRESS` for each address of an active resource that both nodes may run. */
function activeAddresses(input: ScheduleInput): string[] {
  const { observation, settings } = checkedView(input);
  return observation.instances
    .filter(({ resource }) => resource.availability && !resource.orphan && isAddressAgent(resource.agent))
    .flatMap(({ resource, active }) => {
      const addresses = active.flatMap(({ node }) => addressesIn(resource.parametersOn(at(settings.nodes, node))));
      return addresses.map((address) => `${resource.id} ${address}`);
    });
}

function plannedStops(input: ScheduleInput): readonly ResourceId[] {
  return schedule(input).graph.actions.flatMap((action) =>
    action.kind === "resource" && action.operation === "stop" ? primitiveId(action.instance) : [],
  );
}
