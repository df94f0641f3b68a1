/** The warning about acknowledged changes that the configuration has lost. */

import { unmergedVersions } from "../../core/cib/revisions/unmerged-revisions.js";
import { shellQuote } from "../../core/model/shell.js";
import type { StatusModel } from "../model.js";

/** Returns one warning for each revision in the property `unmerged-revisions`. */
export function unmergedWarnings({ state }: StatusModel): string[] {
  return unmergedVersions(state.revision.configuration).map(
    (version) =>
      `changes were discarded when a node rejoined, and not merged (revision ${version}): ` +
      `compare with \`crm configure diff ${shellQuote(version)}\`, restore with \`crm configure rollback ${shellQuote(version)}\`, ` +
      "or dismiss this with `crm_attribute --name unmerged-revisions --delete`",
  );
}
