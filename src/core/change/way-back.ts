/** Finds the commands that return a service to the node from which a change has moved it. */

import { isUnreachable } from "../cib/health/probe-results.js";
import { formatVersion } from "../cib/revisions/revision.js";
import { nameInCommand, whyCommand } from "../cib/setups/resource-names.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { forecast } from "../health/forecast/forecast.js";
import { locateService } from "../health/forecast/service-location.js";
import { unlessThrown } from "../model/invariant.js";
import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import { shellLine } from "../model/shell.js";
import type { ClusterState } from "../protocol/client-api.js";
import { tryView } from "../resources/scheduler/checked-view.js";
import { withStatus } from "../resources/scheduler/input.js";
import { isAttributeSet } from "../resources/scheduler/observe/nodes.js";
import type { Change } from "./change.js";
import type { AddressMove } from "./moves.js";
import { applyChanges } from "./predict.js";

/** The arguments of `crm`, and what they request. */
interface Step {
  readonly words: readonly string[];
  readonly changes: readonly Change[];
}

/**
 * Returns a line for each service that is not on its former holder, with the commands that bring it back. `before` is
 * the cluster before `changes`, and `now` is in milliseconds since 1970.
 */
export function describeWaysBack(
  moves: readonly AddressMove[],
  changes: readonly Change[],
  before: ClusterState,
  after: ClusterState,
  now: number,
): string[] {
  const view = tryView(inputWithSecrets(after, now));
  return moves.flatMap((move) => {
    const { service, from } = move;
    if (view && locateService(service, view).nodes.includes(from)) return [];
    const former = getOwn(getOwn(before.status.nodes, from)?.conditions?.probes, service.id);
    // No client reached it there either.
    if (former && isUnreachable(former)) return [];
    const commands = unlessThrown(() => findWayBack(move, changes, before, after, now));
    return commands
      ? `to return ${service.id} to ${from}, run: ${commands.join("; ")}`
      : `for what keeps ${service.id} from returning to ${from}, run: ${whyCommand(after.revision.configuration, service.id, from)}`;
  });
}

/** Returns the command lines in order, or undefined if the scheduler finds no way. */
function findWayBack(
  { service, from }: AddressMove,
  changes: readonly Change[],
  before: ClusterState,
  after: ClusterState,
  now: number,
): string[] | undefined {
  const resource = service.id;
  const reversals = changes.flatMap((change) => reversalOf(change, from, before) ?? []).slice(0, 1);
  const name = nameInCommand(after.revision.configuration, resource, "leader");
  const move: Step = { words: ["resource", "move", name, from], changes: [{ kind: "move", resource, to: from }] };
  const pin: Step = {
    words: [...move.words, "--pin"],
    changes: [{ kind: "edit", edit: { kind: "add-location", resource, node: from, score: INFINITY }, comment: "" }],
  };
  const run = (state: ClusterState, step: Step) => forecast(applyChanges(state, step.changes, now), [], now).state;
  const leadsBack = (steps: readonly Step[]) => {
    // The last forecast shows whether the service stays once a request to move it is done.
    const { view } = forecast(steps.reduce(run, withEarlierFindings(after, before, from)), [], now);
    return locateService(service, view).nodes.includes(from);
  };
  const steps = [reversals, [...reversals, move], [...reversals, pin]].find(
    (each) => each.length > 0 && leadsBack(each),
  );
  // A later step needs the servers and the checks that an earlier one starts.
  return steps?.map(({ words }, index) =>
    shellLine(["crm", ...words, ...(index < steps.length - 1 ? ["--wait"] : [])]),
  );
}

/** Returns the step that takes the change back, if the change may keep the service off `node`. */
function reversalOf(change: Change, node: NodeName, { revision }: ClusterState): Step | undefined {
  const request = change.kind === "edit" ? change.edit : change;
  switch (request.kind) {
    case "node-attribute":
    case "set-status-attributes": {
      if (request.node !== node || !isAttributeSet(request.set.standby)) return undefined;
      const removal = { node, set: {}, remove: ["standby"] };
      const changes: Change[] = [
        { kind: "edit", edit: { kind: "node-attribute", ...removal }, comment: "" },
        { kind: "set-status-attributes", ...removal },
      ];
      return { words: ["node", "online", node], changes };
    }
    case "stop-nodes":
      if (!request.nodes.includes(node)) return undefined;
      return { words: ["cluster", "start", node], changes: [{ kind: "withdraw-stop", nodes: [node] }] };
    case "add-location": {
      const edit = { kind: "clear-locations", resource: request.resource, node: request.node } as const;
      const name = nameInCommand(revision.configuration, edit.resource, "leader");
      return { words: ["resource", "clear", name, edit.node], changes: [{ kind: "edit", edit, comment: "" }] };
    }
    case "replace-configuration":
      return {
        words: ["configure", "rollback", formatVersion(revision.version)],
        changes: [{ kind: "replace-configuration", configuration: revision.configuration, comment: "" }],
      };
    default:
      return undefined;
  }
}

/** Returns `state` with what the node's checks and proxies had reported `earlier`. They report nothing in standby. */
function withEarlierFindings(state: ClusterState, earlier: ClusterState, node: NodeName): ClusterState {
  const present = getOwn(state.status.nodes, node);
  const former = getOwn(earlier.status.nodes, node);
  if (!present || !former) return state;
  const attributes = { ...present.attributes, ...former.attributes };
  const restored = { ...present, attributes, conditions: former.conditions };
  return withStatus(state, { nodes: { ...state.status.nodes, [node]: restored } });
}
