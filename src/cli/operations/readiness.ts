/** Refuses planned work that would hand a running service to a node that is not ready for it. */

import { NO_CONDITIONS } from "../../core/cib/conditions.js";
import type { Values } from "../../core/cib/configuration.js";
import { preventsStart } from "../../core/cib/readiness.js";
import type { OneShotRequest } from "../../core/cib/status.js";
import type { NodeName } from "../../core/model/names.js";
import { mapValues } from "../../core/model/records.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type ScheduleInput, withStatus } from "../../core/scheduler/input.js";
import type { TakeoverProblem } from "../../status/readiness.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "./session.js";

export interface PlannedWork {
  readonly move?: Extract<OneShotRequest, { kind: "move" }>;
  /** The nodes that are to give up all their resources. */
  readonly evacuate?: readonly NodeName[];
}

/** Has all nodes repeat their checks, and returns the state. If that fails, the state has the earlier results. */
export async function stateWithFreshReadiness(session: Session): Promise<ClusterState> {
  const state = await session.state();
  if (state.dc === undefined) return state;
  try {
    const warning = await session.requestLive({ kind: "check-readiness" });
    if (warning) session.warn(warning);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
  }
  return session.state();
}

/** Throws CommandError if the work would start a running resource on a node that is not ready, unless it is forced. */
export async function requireReadyTargets(session: Session, work: PlannedWork): Promise<void> {
  if (session.options.force || !session.isLive) return;
  const state = await stateWithFreshReadiness(session);
  if (!Object.values(state.status.nodes).some(({ conditions }) => Object.keys(conditions?.readiness ?? {}).length > 0))
    return;
  const obstacles = await findObstacles(state, work);
  if (obstacles.length === 0) return;
  throw new CommandError(
    ExitCode.unsafe,
    `${obstacles.join("; ")}. Repair that, or run the command with \`crm --force\``,
  );
}

async function findObstacles(state: ClusterState, work: PlannedWork): Promise<string[]> {
  // Loaded on demand, so that other commands start faster.
  const [{ runScheduler }, { currentView }, { buildSchedulerInput }, readiness] = await Promise.all([
    import("../../core/scheduler/pipeline.js"),
    import("../../core/scheduler/current.js"),
    import("../../client/scheduler-input.js"),
    import("../../status/readiness.js"),
  ]);
  const input = buildSchedulerInput(state, Date.now());
  const problems = readiness.takeoverProblems(currentView(input)).filter((problem) => preventsStart(problem));
  const { observation, solution } = runScheduler(withWork(input, work, problems));
  const isObstacle = ({ node, resource }: TakeoverProblem) =>
    (observation.instancesOf.get(resource) ?? []).some(({ index, active }) => {
      const target = solution.placement[index]?.node;
      const isArriving = active.length > 0 && !active.some((activity) => activity.node === target);
      return isArriving && observation.nodes[target ?? -1]?.name === node;
    });
  return problems.filter(isObstacle).map(readiness.describeTakeoverProblem);
}

/** Blocks are lifted, so that the scheduler shows which node a resource would need instead of stopping it. */
function withWork(input: ScheduleInput, { move, evacuate }: PlannedWork, problems: TakeoverProblem[]): ScheduleInput {
  const nodes = mapValues(input.status.nodes, (status, name) => {
    const unblocked = problems
      .filter(({ node }) => node === name)
      .map(({ resource, since, reason }) => [resource, { state: "unready", since, reason }] as const);
    const standby: Values = evacuate?.includes(name) ? { standby: "on" } : {};
    const { conditions = NO_CONDITIONS } = status;
    const readiness = { ...conditions.readiness, ...Object.fromEntries(unblocked) };
    return { ...status, attributes: { ...status.attributes, ...standby }, conditions: { ...conditions, readiness } };
  });
  return withStatus(input, { nodes, oneShotRequests: [...input.status.oneShotRequests, ...(move ? [move] : [])] });
}
