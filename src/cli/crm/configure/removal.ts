/**
 * `delete`, `rename` and `erase`. These commands check for references and running resources before changing anything.
 */
import { allResources, EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { removeObjects, sectionIds } from "../../../core/cib/editing/removal.js";
import { renameObject } from "../../../core/cib/editing/renaming.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { objectIds, unknownObject } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";

export async function deleteObjects(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const { configuration, notes, stopped } = planRemoval(args, state, session.options.force);
  if (!(await confirmStop(stopped, state, call))) return ExitCode.error;
  const exitCode = await validateAndStage(call, state, configuration);
  for (const note of notes) session.info(note);
  return exitCode;
}

/**
 * Deletes all of `ids`, or throws. Returns the new configuration, notes on other affected objects, and the removed
 * primitives.
 */
export function planRemoval(ids: readonly string[], state: ClusterState, force: boolean) {
  const { configuration } = state.revision;
  const knownIds = objectIds(configuration);
  for (const id of ids) checkDeletion(id, [...knownIds, ...sectionIds(configuration)], state);
  const { emptied, referring, configuration: afterRemoval } = removeObjects(configuration, ids);
  if (referring.length > 0 && !force) {
    const reason = `still used by ${referring.join(", ")}`;
    throw new CommandError(ExitCode.unsafe, `${ids.join(" ")}: ${reason}; delete those as well, or add --force`);
  }
  const remainingIds = objectIds(afterRemoval);
  const primitives = allResources(configuration).filter(({ kind }) => kind === "primitive");
  return {
    configuration: afterRemoval,
    notes: [
      ...emptied.map((id) => `also deleted ${id}, which became empty`),
      ...referring.map(
        (referrer) =>
          `also ${remainingIds.includes(referrer.split(" ").at(-1) ?? "") ? "changed" : "deleted"} ${referrer}, which referred to it`,
      ),
    ],
    stopped: primitives.flatMap(({ id }) => (remainingIds.includes(id) ? [] : [id])),
  };
}

function checkDeletion(id: string, knownIds: readonly string[], { membership }: ClusterState): void {
  if (knownIds.includes(id)) return;
  if (Object.hasOwn(membership.nodes, id))
    throw usageError(`${id} is a node; to remove it, run: crm node delete ${id}`);
  throw unknownObject(id, knownIds);
}

/** Asks for confirmation on a terminal. Otherwise only warns that the resources will stop. */
async function confirmStop(
  ids: readonly string[],
  state: ClusterState,
  { args, session }: Invocation,
): Promise<boolean> {
  const running = findRunning(ids, state).map(([id, nodes]) => `${id} is running on ${nodes.join(" ")}`);
  if (running.length === 0) return true;
  if (!session.terminal.isTty) {
    for (const line of running) session.warn(`${line} and will be stopped`);
    return true;
  }
  const confirmed = await session.confirm(`Do you want to stop and delete ${args.join(" ")}`, running);
  if (!confirmed) session.info("cancelled; nothing was changed");
  return confirmed;
}

function findRunning(ids: readonly string[], state: ClusterState): readonly (readonly [string, readonly string[]])[] {
  return ids.flatMap((id) => {
    const nodes = findActiveNodes(id, state, Date.now());
    return nodes.length > 0 ? [[id, nodes] as const] : [];
  });
}

/** The cluster treats a renamed resource as a new one, so renaming a running resource restarts it. */
export async function rename(call: Invocation): Promise<number> {
  const { args, session } = call;
  const [oldId = "", newId = ""] = args;
  const state = await session.pendingChanges.state();
  const { configuration } = state.revision;
  const knownIds = objectIds(configuration);
  if (!knownIds.includes(oldId)) throw unknownObject(oldId, knownIds);
  if (knownIds.includes(newId))
    throw new CommandError(ExitCode.alreadyExists, `${newId} already exists; choose another id`);
  const [running] = findRunning([oldId], state);
  if (running && !session.options.force) {
    const reason = `${oldId} is running on ${running[1].join(" ")} and would be restarted as ${newId}`;
    throw new CommandError(ExitCode.unsafe, `${reason}; stop it first, or add --force`);
  }
  return validateAndStage(call, state, renameObject(configuration, oldId, newId));
}

export async function erase(call: Invocation): Promise<number> {
  const { args, session } = call;
  const [scope] = args;
  if (scope !== undefined && scope !== "nodes") throw usageError(`expected: erase [nodes], not '${scope}'`);
  const question = "Do you want to delete all resources, constraints and options";
  if (!(await session.confirm(question))) {
    session.info("nothing was changed");
    return ExitCode.error;
  }
  const state = await session.pendingChanges.state();
  const { nodes } = state.revision.configuration;
  return validateAndStage(call, state, { ...EMPTY_CONFIGURATION, nodes: scope === "nodes" ? {} : nodes }, true);
}
