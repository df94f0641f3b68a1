/** Reads what freeze-cluster.ts has saved of each release: lb1 held the unit, and lb3 knew that its key was retired. */
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { DiskState } from "../../src/core/protocol/host-io.js";
import { Store } from "../../src/daemon/store/store.js";
import { logLines } from "../unit/daemon/log-lines.js";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { fixturesOf, type Release } from "./releases.js";

export const FROZEN_CLUSTER = {
  /** Beside quorate.yaml on lb1: its version before the one that was applied last. */
  replacedNodeFile: "replaced.yaml",
  /** The most inputs of the scheduler that are kept. They are large and alike. */
  decisions: 5,
  nodeIds: { lb1: 1, lb2: 2, lb3: 3 },
} as const;

export function frozenPath(release: Release, path: string): string {
  return join(fixturesOf(release), "cluster", path);
}

export function readFrozen(release: Release, path: string): string {
  return readFileSync(frozenPath(release, path), "utf8");
}

export interface OpenedState {
  readonly disk: DiskState;
  /** The copy of the state directory. */
  readonly directory: string;
}

/** Opens a copy of a node's state directory as the daemon does. Fails if that logs anything. */
export async function openFrozenState(context: TestContext, release: Release, node: string): Promise<OpenedState> {
  const directory = temporaryDirectory(context);
  cpSync(frozenPath(release, `${node}/var/lib/quorate`), directory, { recursive: true });
  const { logger, lines } = logLines();
  const store = await Store.open(directory, { cluster: "web", node }, logger, Date.now());
  await store.close();
  assert.deepEqual(await lines.takeMany(lines.size), []);
  return { disk: store.disk, directory };
}
