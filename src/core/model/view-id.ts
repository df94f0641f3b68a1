/** The identifier of a membership view, and its ordering. */
import { compareNames, type NodeName } from "./names.js";

export interface ViewId {
  /** Above every epoch that any of its members had promised; on disk before it is used. */
  readonly epoch: number;
  /** Its coordinator, who is its DC. */
  readonly node: NodeName;
  /**
   * Of its coordinator's daemon. Makes the id unique: a daemon proposes an epoch once, while one that has lost its disk
   * may begin with epochs that it used before.
   */
  readonly incarnation: number;
}

export function compareViewIds(a: ViewId, b: ViewId): number {
  return a.epoch - b.epoch || compareNames(a.node, b.node) || a.incarnation - b.incarnation;
}

export function sameViewId(a: ViewId | undefined, b: ViewId | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && compareViewIds(a, b) === 0);
}

/** Tells any two views apart. */
export function viewKey(id: ViewId): string {
  return `${formatViewId(id)}#${id.incarnation}`;
}

/** For people. */
export function formatViewId(id: ViewId): string {
  return `${id.epoch}@${id.node}`;
}
