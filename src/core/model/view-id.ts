/** The identifier of a membership view, and its ordering. */
import { compareNames, type NodeName } from "./names.js";

export interface ViewId {
  /** Higher than every epoch that any member had promised. Written to disk before it is used. */
  readonly epoch: number;
  /** The view's coordinator, which is also its DC. */
  readonly node: NodeName;
  /**
   * The incarnation of the coordinator's daemon. A daemon proposes each epoch only once, but one that has lost its disk
   * may reuse epochs, so the id needs this to be unique.
   */
  readonly incarnation: number;
}

export function compareViewIds(a: ViewId, b: ViewId): number {
  return a.epoch - b.epoch || compareNames(a.node, b.node) || a.incarnation - b.incarnation;
}

export function sameViewId(a: ViewId | undefined, b: ViewId | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && compareViewIds(a, b) === 0);
}

/** Returns a string that is unique to the view. */
export function viewKey(id: ViewId): string {
  return `${formatViewId(id)}#${id.incarnation}`;
}

/** Formats the id for display. Unlike `viewKey`, it omits the incarnation. */
export function formatViewId(id: ViewId): string {
  return `${id.epoch}@${id.node}`;
}
