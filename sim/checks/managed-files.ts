/** The invariants of managed files (docs/internals/managed-files.md), and the fuzzer's rollouts. */

import { allVersions, findFile, forNode, type ManagedFiles, NO_FILES } from "../../src/core/cib/files/managed-files.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { KEPT_ENTRIES } from "../../src/core/journal/entries.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import { fileData } from "../world/files.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";

/** Returns a request that registers the paths, which are the keys of `texts`, for the resources. */
export function rolloutRequest(
  id: string,
  resources: readonly ResourceId[],
  texts: Readonly<Record<string, string>>,
): Request {
  const settings = { owner: "root", group: "root", mode: 0o644, secret: false, resources };
  const files = Object.entries(texts).map(([path, text]) => ({ path, settings, data: fileData(text) }));
  return { kind: "roll-out-files", id, files, comment: `roll out ${id}` };
}

/**
 * Returns the problems with managed files. There are none if no rollout is in progress, the journal has the last
 * outcome, and every member uses the current files and has erased the replaced ones.
 */
export function fileProblems<State>(world: World<State>): readonly string[] {
  return dcStates(world).flatMap(({ self, view, revision: { files = NO_FILES } }) => {
    if (files.rollout) return [`the rollout ${files.rollout.id} has not finished`];
    const last = files.results.at(-1);
    const journal = world.journalOf(self);
    const isDropped = journal.length >= KEPT_ENTRIES && (last?.time ?? 0) <= (journal[0]?.time ?? 0);
    const isJournaled =
      isDropped ||
      journal.some(({ event }) => event.kind === "rollout" && event.id === last?.id && event.step === last.outcome);
    return [
      ...(last && !isJournaled ? [`the journal lacks the outcome of the rollout ${last.id}`] : []),
      ...memberNames(view).flatMap((node) => nodeProblems(world, files, node)),
    ];
  });
}

function nodeProblems<State>(world: World<State>, managed: ManagedFiles, node: NodeName): readonly string[] {
  const { current } = managed;
  const { files, active } = world.machine(node).resources;
  const problems = [...files.onDisk]
    .filter(
      ([path, { version }]) => version !== undefined && !findFile(current, path) && !world.pathsOnLostDisks.has(path),
    )
    .map(([path]) => `${node} has kept ${path} from a failed rollout`);
  const named = allVersions(managed).map(({ hash }) => hash);
  for (const { path, hash } of world.machine(node).disk.revisions.flatMap((each) => each.files?.current ?? []))
    if (files.contents.has(hash) && !named.includes(hash))
      problems.push(`${node} has not erased an old content of ${path}`);
  for (const file of current) {
    const { path, hash, resources } = file;
    const isCurrent = (text: string | undefined) => files.isResultOf(forNode(file, node), text);
    if (!files.contents.has(hash)) problems.push(`${node} has not stored the content of ${path}`);
    if (!isCurrent(files.onDisk.get(path)?.text)) problems.push(`${node} lacks the current ${path}`);
    for (const resource of resources)
      if (active.has(resource) && !isCurrent(files.loadedText(resource, path)))
        problems.push(`${resource} on ${node} has not loaded the current ${path}`);
  }
  return problems;
}
