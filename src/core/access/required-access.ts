/** The permissions that each kind of request requires. */

import { xpathToSubject } from "../cib/acl/permission.js";
import type { CibElement } from "../cib/acl/xpath.js";
import type { Edit } from "../cib/editing/edits.js";
import { mapValues } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import type { Request } from "../protocol/client-api.js";
import { isCoveredById, isCoveredByLocation, RESOURCE_TAGS } from "./rules.js";

/**
 * `read`: the request writes nothing. `status`: write access to the status section. `cib`: write access to the whole
 * CIB. An `Edit`: the request leaves the configuration unchanged, but needs the same access as this edit; for example,
 * a user who may add a location constraint for a resource may move it.
 */
export type RequiredAccess = "read" | "status" | "cib" | Edit;

type NonEditRequest = Exclude<Request, { readonly kind: "edit" | "replace-configuration" }>;

export function requiredAccess(request: NonEditRequest): RequiredAccess {
  switch (request.kind) {
    case "confirm-configuration":
    case "get-state":
    case "get-activity":
    case "get-history":
    case "get-journal":
    case "get-traffic":
    case "check-readiness":
    case "compare-standbys":
      return "read";
    case "move": {
      const { resource, to, from = "" } = request;
      return { kind: "add-location", resource, node: to ?? from, score: to === undefined ? -INFINITY : INFINITY };
    }
    case "reload":
    case "restart":
      return {
        kind: "resource-meta",
        resource: request.resource,
        set: { "target-role": IMPOSSIBLE_VALUE },
        remove: [],
      };
    case "change-secret":
      return {
        kind: "resource-params",
        resource: request.resource,
        set: { [request.name]: IMPOSSIBLE_VALUE },
        remove: [],
      };
    case "cleanup":
    case "refresh":
    case "clear-fencing-history":
    case "change-ticket":
    case "set-status-attributes":
      return "status";
    // With on-fail=fence, a failure fences the node.
    case "fail":
    case "fence":
    case "query-device":
    case "check-resource":
    case "force-operation":
    case "confirm-fenced":
    case "restore-backup":
    case "change-membership":
    case "change-credentials":
    case "roll-out-files":
    case "unregister-files":
    case "record-refused-renewal":
    case "store-contents":
    case "read-contents":
    case "inspect-host":
    case "change-host":
    case "read-node-file":
    case "get-join-tokens":
    case "switch-ticket":
    case "force-quorum":
    case "cancel-wait-for-all":
    case "stop-nodes":
    case "withdraw-stop":
      return "cib";
  }
}

/** Differs from every stored value, so that the permission is required whatever the current value is. */
const IMPOSSIBLE_VALUE = "\0";

/** Returns the access that some requests need in addition to `requiredAccess`. */
export function additionalAccess(request: NonEditRequest): RequiredAccess {
  switch (request.kind) {
    case "change-secret":
      // Unstashing discloses the value.
      return request.change === "unstash" ? "cib" : "read";
    case "change-ticket": {
      // A revocation can fence nodes, a grant can start a service at two sites, and booth relies on the attributes.
      const names = [...Object.keys(request.set), ...request.remove];
      return !request.cleanup && names.every((name) => name === "standby") ? "read" : "cib";
    }
    case "force-operation":
      return requiredAccess({ kind: "restart", resource: request.resource });
    default:
      return "read";
  }
}

/** Replaces an edit's values with ones that cannot be stored, so that the access check cannot confirm a guess. */
export function withImpossibleValues(edit: Edit): Edit {
  return "set" in edit ? { ...edit, set: mapValues(edit.set, () => IMPOSSIBLE_VALUE) } : edit;
}

/** Suggests a narrow permission subject, such as `meta:vip:target-role`, that covers the last element of `chain`. */
export function suggestSubject(chain: readonly CibElement[], cib: CibElement): string {
  const [, , element] = chain.slice(-3);
  if (element?.tag === "rsc_location" && element.attributes.rsc !== undefined && isCoveredByLocation(element, cib))
    return xpathToSubject(`//rsc_location[@rsc='${element.attributes.rsc}']`);
  const subject = xpathToSubject(suggestXPath(chain));
  if (!subject.startsWith("ref:") || isCoveredById(chain, cib)) return subject;
  return `xpath://${element?.tag}[@id='${element?.attributes.id}']`;
}

function suggestXPath(chain: readonly CibElement[]): string {
  const [owner, set, element] = chain.slice(-3);
  const { name, id, uname } = element?.attributes ?? {};
  if (element?.tag === "nvpair") {
    const nvpairStep = `nvpair[@name='${name}']`;
    if (owner?.tag === "crm_config") return `//crm_config//${nvpairStep}`;
    if (owner?.tag === "node") return `//nodes/node/${set?.tag}/${nvpairStep}`;
    const tag = RESOURCE_TAGS.includes(owner?.tag ?? "") ? "*" : owner?.tag;
    const predicate = owner?.attributes.id ? `[@id='${owner.attributes.id}']` : "";
    return `//${tag}${predicate}/${set?.tag}/${nvpairStep}`;
  }
  if (uname !== undefined) return `//nodes/node[@uname='${uname}']`;
  return id === undefined ? `/${chain.map(({ tag }) => tag).join("/")}` : `//*[@id='${id}']`;
}
