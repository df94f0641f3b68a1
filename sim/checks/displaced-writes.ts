/** Forced quorum may discard acknowledged writes, but the status must then name a revision that has them. */

import { versionKey } from "../../src/core/cib/revisions/revision.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { valuesOf } from "./documented-rules.js";
import { marksIn } from "./invariants.js";

/** Returns one problem for each discarded write that no revision in the property `unmerged-revisions` has. */
export function unreportedLosses<State>(world: World<State>): readonly string[] {
  const { invariants } = world;
  return dcStates(world).flatMap(({ self, revision }) => {
    const named = (valuesOf(revision.configuration.properties)["unmerged-revisions"] ?? "").split(" ");
    const reported = world.machine(self).disk.revisions.filter(({ version }) => named.includes(versionKey(version)));
    return invariants.acknowledgedMarks
      .filter((mark) => invariants.isDiscarded(mark, revision.version))
      .filter((mark) => !reported.some(({ configuration }) => marksIn(configuration).has(mark)))
      .map((mark) => `the status does not report the loss of ${mark}`);
  });
}
