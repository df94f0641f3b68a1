/** Queries about a node: its condition, its attributes, and the comment on its standby. */

import type { Values } from "../../core/cib/configuration.js";
import { failureAttributeResource } from "../../core/cib/operations/failure-attributes.js";
import { OBSCURED } from "../../core/cib/secrets/passwords.js";
import { hasStandby, STANDBY_COMMENT } from "../../core/cib/standby.js";
import type { NodeName } from "../../core/model/names.js";
import { memoize } from "../../core/model/records.js";
import type { NodeView } from "../../core/resources/scheduler/current.js";
import type { BaseStatusModel } from "../model.js";

const INTERNAL_ATTRIBUTE =
  /^(#|servers-(backup|disabled|unused|changed|interval)\.|resumable-stop\.|standby(-comment)?$|shutdown$|terminate$|probe_complete$)/;

/** Returns `online` or `offline`, or undefined if there is more to say about the node, such as standby. */
export function plainPresence(node: NodeView): "online" | "offline" | undefined {
  if (node.unclean !== undefined || node.pending || node.standby || node.maintenance) return undefined;
  if (!node.online) return "offline";
  return node.standbyOnFail ? undefined : "online";
}

export function nodeTone(node: NodeView): "good" | "warning" | "bad" {
  if (plainPresence(node) === "online") return "good";
  return node.unclean === undefined && (node.online || node.pending) ? "warning" : "bad";
}

/** Returns the attributes to list for users, omitting internal ones such as `standby` and fail counts. */
export function userAttributes(node: NodeName, model: BaseStatusModel): Values {
  const isListed = (name: string) => !INTERNAL_ATTRIBUTE.test(name) && failureAttributeResource(name) === undefined;
  return Object.fromEntries(Object.entries(nodeAttributes(node, model)).filter(([name]) => isListed(name)));
}

/** Returns a node's transient and permanent attributes, omitting built-in ones such as `#uname`. */
export function nodeAttributes(node: NodeName, { view }: BaseStatusModel): Values {
  return withoutBuiltIns(view.settings.nodesByName.get(node)?.attributes ?? {});
}

/** Each backend and server asks for the attributes, and their parsers cache by identity. */
const withoutBuiltIns = memoize(
  (attributes: Values): Values =>
    Object.fromEntries(Object.entries(attributes).filter(([name]) => !name.startsWith("#"))),
);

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
