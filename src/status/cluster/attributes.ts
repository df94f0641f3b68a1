/** Selects the node attributes that status displays show. */

import type { Values } from "../../core/cib/configuration.js";
import { failureAttributeResource } from "../../core/cib/operations/failure-attributes.js";
import type { NodeName } from "../../core/model/names.js";
import type { BaseStatusModel } from "../model.js";

const INTERNAL_ATTRIBUTE =
  /^(#|servers-(backup|disabled|unused|changed|interval)\.|resumable-stop\.|standby(-comment)?$|shutdown$|terminate$|probe_complete$)/;

/** Returns the attributes to list for users, omitting internal ones such as `standby` and fail counts. */
export function userAttributes(node: NodeName, model: BaseStatusModel): Values {
  const isListed = (name: string) => !INTERNAL_ATTRIBUTE.test(name) && failureAttributeResource(name) === undefined;
  return Object.fromEntries(Object.entries(nodeAttributes(node, model)).filter(([name]) => isListed(name)));
}

/** Returns a node's transient and permanent attributes, omitting built-in ones such as `#uname`. */
export function nodeAttributes(node: NodeName, { view }: BaseStatusModel): Values {
  const attributes = view.settings.nodesByName.get(node)?.attributes ?? {};
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => !name.startsWith("#")));
}
