/**
 * Reads the dispatched start and stop actions from the daemons' logs. Each action appears once, because only the DC
 * logs it. Monitors are ignored.
 *
 * Do not pass fence devices: their started state is kept in memory, so a restarted daemon starts them again.
 */
import { readFileSync } from "node:fs";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { LabNode } from "../cluster/node.js";

export interface DispatchedAction {
  /** The DC that dispatched the action. */
  readonly node: NodeName;
  /** For example `start vip on lb2`. */
  readonly text: string;
}

/** Returns the actions grouped by node, oldest first within each node. */
export function readDispatchedActions(
  resources: readonly ResourceId[],
  nodes: readonly LabNode[],
): readonly DispatchedAction[] {
  const pattern = new RegExp(`\\b(?:start|stop) (?:${resources.join("|")}) on [^"]*`);
  return nodes.flatMap(({ name, logFile }) =>
    readFileSync(logFile, "utf8")
      .split("\n")
      .filter((line) => line.includes('"event":"operation.dispatched"'))
      .flatMap((line) => pattern.exec(line)?.[0] ?? [])
      .map((text) => ({ node: name, text })),
  );
}
