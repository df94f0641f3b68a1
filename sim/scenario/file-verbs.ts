/** The steps of a scenario that concern managed files. verbs.ts lists them. */
import { fileState } from "../../src/core/cib/files/file-status.js";
import { NO_FILES } from "../../src/core/cib/files/managed-files.js";
import { storedText } from "../../src/core/model/trace.js";
import { dcStates } from "../checks/convergence.js";
import { fileProblems } from "../checks/managed-files.js";
import type { Scenario } from "./scenario.js";

export function changeFile<State>({ world }: Scenario<State>, [node = "", change = "", text]: readonly string[]): void {
  const { files } = world.machine(node).resources;
  if (change === "read-only" || change === "writable") files.isReadOnly = change === "read-only";
  else if (change === "store-full" || change === "store-free") files.isFull = change === "store-full";
  else if (text !== undefined) files.edit(change, text);
  else throw new RangeError("usage: file NODE PATH TEXT | file NODE read-only|writable|store-full|store-free");
}

/**
 * Returns the last rollout's outcome, each machine's files with the state that the DC shows, and what has not
 * converged.
 */
export function formatFiles<State>({ world, formatter }: Scenario<State>): readonly string[] {
  const [dc] = dcStates(world);
  if (!dc) return ["no DC"];
  const { files = NO_FILES } = dc.revision;
  const results = files.results
    .slice(-1)
    .map(({ id, outcome, reason }) => formatter.event(id, { outcome, because: storedText(reason) }));
  const machines = world.machines.map(({ name, resources }) => {
    const contents = [...resources.files.onDisk].map(([path, { text }]) => `${path}=${text}`);
    const states = new Set(files.current.map((file) => fileState(files, file, dc.status, name).state));
    return [`${name}:`, ...contents, ...states].join(" ");
  });
  return [...results, ...machines, ...fileProblems(world)];
}
