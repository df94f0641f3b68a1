/** Selects the node attributes that status displays show. */

import type { Values } from "../core/cib/configuration.js";
import { failureAttributeResource } from "../core/cib/failure-attributes.js";
import type { NodeName } from "../core/model/names.js";
import type { ViewPicture } from "./model.js";

const INTERNAL = /^(#|standby$|shutdown$|terminate$|probe_complete$)/;

/** Returns the attributes to list for users, omitting internal ones such as `standby` and fail counts. */
export function listedAttributes(node: NodeName, picture: ViewPicture): Values {
  const isListed = (name: string) => !INTERNAL.test(name) && failureAttributeResource(name) === undefined;
  return Object.fromEntries(Object.entries(shownAttributes(node, picture)).filter(([name]) => isListed(name)));
}

/** Returns a node's transient and permanent attributes, omitting built-in ones such as `#uname`. */
export function shownAttributes(node: NodeName, { view }: ViewPicture): Values {
  const attributes = view.settings.nodesByName.get(node)?.attributes ?? {};
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => !name.startsWith("#")));
}
