/** Carries the comments of a document over to a changed copy, for code that works on trees without comments. */
import { keyedChildren } from "../../core/access/cib-element.js";
import { COMMENT_TAG, type XmlElement } from "./element.js";

/**
 * Returns `changed` with the comments of `original`, which was read with the option `comments`. A comment stays in its
 * parent, before the next sibling that still exists. It is dropped only together with its parent.
 */
export function withCommentsOf(original: XmlElement, changed: XmlElement): XmlElement {
  const remaining = keyedChildren(changed.children);
  const replacements = new Map<XmlElement, readonly XmlElement[]>();
  let comments: XmlElement[] = [];
  for (const [key, child] of keyedChildren(original.children)) {
    const counterpart = remaining.get(key);
    if (child.tag === COMMENT_TAG) comments.push(child);
    else if (counterpart) {
      replacements.set(counterpart, [...comments, withCommentsOf(child, counterpart)]);
      comments = [];
    }
  }
  return {
    ...changed,
    children: [...changed.children.flatMap((child) => replacements.get(child) ?? child), ...comments],
  };
}
