/**
 * `delete`, `rename` and `erase`. These commands check for references and running resources before changing anything.
 */
import { EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { removeObjects, sectionIds } from "../../../core/cib/editing/removal.js";
import { renameObject } from "../../../core/cib/editing/renaming.js";
import { expandResourceName } from "../../../core/cib/setups/resource-names.js";
import { findSetup } from "../../../core/cib/setups/setups.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { alreadyExists, unsafe, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { objectIds, unknownObject } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";

export async function deleteObjects(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const { configuration, notes } = planRemoval(args, state, session.options.force);
  const exitCode = await validateAndStage(call, state, configuration);
  for (const note of notes) session.info(note);
  return exitCode;
}

/** Deletes all of `ids`, or throws. Returns the new configuration, and notes on other affected objects. */
export function planRemoval(ids: readonly string[], state: ClusterState, force: boolean) {
  const { configuration } = state.revision;
  const knownIds = objectIds(configuration);
  for (const id of ids) checkDeletion(id, [...knownIds, ...sectionIds(configuration)], state);
  const { emptied, referring, configuration: afterRemoval } = removeObjects(configuration, ids);
  if (referring.length > 0 && !force) {
    const reason = `still used by ${referring.join(", ")}`;
    throw unsafe(`${ids.join(" ")}: ${reason}; delete those as well, or add --force`);
  }
  const remainingIds = objectIds(afterRemoval);
  return {
    configuration: afterRemoval,
    notes: [
      ...emptied.map((id) => `also deleted ${id}, which became empty`),
      ...referring.map(
        (referrer) =>
          `also ${remainingIds.includes(referrer.split(" ").at(-1) ?? "") ? "changed" : "deleted"} ${referrer}, which referred to it`,
      ),
    ],
  };
}

function checkDeletion(id: string, knownIds: readonly string[], { membership, revision }: ClusterState): void {
  if (knownIds.includes(id)) return;
  if (Object.hasOwn(membership.nodes, id))
    throw usageError(`${id} is a node; to remove it, run: crm node delete ${shellQuote(id)}`);
  if (findSetup(revision.configuration, id))
    throw usageError(`${id} is a set-up; to remove it, run: crm setup remove ${shellQuote(id)}`);
  // The resource may have other addresses too.
  const [owner] = expandResourceName(revision.configuration, id, "address");
  if (owner !== id) throw usageError(`${id} is an address of ${owner}; to delete that resource, specify its id`);
  throw unknownObject(id, knownIds);
}

/**
 * Renames an object. The cluster treats a renamed resource as a new one, so renaming a running resource restarts it.
 */
export async function rename(call: Invocation): Promise<number> {
  const { args, session } = call;
  const [oldId = "", newId = ""] = args;
  const state = await session.pendingChanges.state();
  const { configuration } = state.revision;
  const knownIds = objectIds(configuration);
  if (!knownIds.includes(oldId) && findSetup(configuration, oldId))
    throw usageError(
      `${oldId} is a set-up, which cannot be renamed; to see its parts, run: crm configure show ${shellQuote(oldId)}`,
    );
  if (!knownIds.includes(oldId)) throw unknownObject(oldId, knownIds);
  if (knownIds.includes(newId)) throw alreadyExists(`${newId} already exists; choose another id`);
  const nodes = findActiveNodes(oldId, state, Date.now());
  if (nodes.length > 0 && !session.options.force) {
    const reason = `${oldId} is running on ${nodes.join(" ")} and would be restarted as ${newId}`;
    throw unsafe(`${reason}; stop it first, or add --force`);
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
