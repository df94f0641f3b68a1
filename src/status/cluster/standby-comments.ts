/** Says why nodes are in standby, in the administrator's words. */

import { OBSCURED } from "../../core/cib/secrets/passwords.js";
import { hasStandby, STANDBY_COMMENT } from "../../core/cib/standby.js";
import type { NodeName } from "../../core/model/names.js";
import type { BaseStatusModel } from "../model.js";
import { nodeAttributes } from "./attributes.js";

/** Returns the comment of the node's standby. Undefined if there is none, or if the reader may not see it. */
export function standbyComment(node: NodeName, model: BaseStatusModel): string | undefined {
  const attributes = nodeAttributes(node, model);
  const comment = attributes[STANDBY_COMMENT];
  return hasStandby(attributes) && comment && comment !== OBSCURED ? comment : undefined;
}

/** Returns a sentence for each node whose standby has a comment. */
export function standbyNotes(model: BaseStatusModel): string[] {
  return model.view.nodes.flatMap(({ name }) => {
    const comment = standbyComment(name, model);
    return comment ? `${name} is in standby: ${comment}` : [];
  });
}
