/** What of the CIB a request writes: that is what its author must be allowed to write. */

import { subjectOf } from "../cib/acl-permission.js";
import type { Edit } from "../cib/edits.js";
import type { CibElement } from "../cib/xpath.js";
import { mapValues } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import type { Request } from "../protocol/client-api.js";
import { PRIVILEGED_ATTRIBUTES } from "./privileged.js";
import { isCoveredById } from "./rules.js";

/**
 * `look`: nothing is written. An edit stands for what leaves nothing in the configuration here, and does so elsewhere: who may pin a resource
 * may move it. `whole`: for who may write all of the CIB.
 */
export type Needed = "look" | "status" | "whole" | Edit;

type Judged = Exclude<Request, { readonly kind: "edit" | "replace-configuration" }>;

export function neededFor(request: Judged): Needed {
  switch (request.kind) {
    case "confirm-configuration":
    case "get-state":
    case "get-history":
    case "get-journal":
      return "look";
    case "move": {
      const { resource, to, from = "" } = request;
      return { kind: "pin", resource, node: to ?? from, score: to === undefined ? -INFINITY : INFINITY };
    }
    case "restart":
      return { kind: "resource-meta", resource: request.resource, set: { "target-role": ANOTHER }, remove: [] };
    case "change-secret":
      return { kind: "resource-params", resource: request.resource, set: { [request.name]: ANOTHER }, remove: [] };
    case "cleanup":
    case "refresh":
    case "fail":
    case "tidy-fencing":
    case "set-status-attributes":
      return "status";
    case "fence":
    case "ask-device":
    case "run-by-hand":
    case "confirm-off":
    case "change-layout":
    case "change-credentials":
    case "get-join-tokens":
    case "cancel-wait-for-all":
      return "whole";
  }
}

/** Is never there already: the permission is needed whatever the value is now. */
const ANOTHER = "\0";

/** What some requests need in addition to `neededFor`. */
export function alsoNeededFor(request: Judged): Needed {
  switch (request.kind) {
    case "change-secret":
      // Unstashing discloses the value.
      return request.change === "unstash" ? "whole" : "look";
    case "set-status-attributes":
      return PRIVILEGED_ATTRIBUTES.some((name) => name in request.set || request.remove.includes(name))
        ? "whole"
        : "look";
    case "run-by-hand":
      return neededFor({ kind: "restart", resource: request.resource });
    default:
      return "look";
  }
}

/** The same edit with values that differ from any stored ones, so that its verdict cannot confirm a guessed value. */
export function withOtherValues(edit: Edit): Edit {
  return "set" in edit ? { ...edit, set: mapValues(edit.set, () => ANOTHER) } : edit;
}

/** Words of a permission that would do for the last of these elements, as narrow as people write them. */
export function subjectFor(chain: readonly CibElement[], cib: CibElement): string {
  const [owner, set, element] = chain.slice(-3);
  const subject = subjectOf(xpathFor(chain, owner, set, element));
  if (!subject.startsWith("ref:") || isCoveredById(chain, cib)) return subject;
  return `xpath://${element?.tag}[@id='${element?.attributes.id}']`;
}

function xpathFor(chain: readonly CibElement[], owner?: CibElement, set?: CibElement, element?: CibElement): string {
  const { name, id, rsc, uname } = element?.attributes ?? {};
  if (element?.tag === "nvpair") {
    const last = `nvpair[@name='${name}']`;
    if (owner?.tag === "crm_config") return `//crm_config//${last}`;
    if (owner?.tag === "node") return `//nodes/node/${set?.tag}/${last}`;
    if (owner?.attributes.id) return `//*[@id='${owner.attributes.id}']/${set?.tag}/${last}`;
  }
  if (element?.tag === "rsc_location" && rsc !== undefined) return `//rsc_location[@rsc='${rsc}']`;
  if (uname !== undefined) return `//nodes/node[@uname='${uname}']`;
  return id === undefined ? `/${chain.map(({ tag }) => tag).join("/")}` : `//*[@id='${id}']`;
}
