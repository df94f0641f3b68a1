/** Runs several commands alternately, so that background load affects them equally. */
import { type Cost, costOf } from "./command-cost.js";

export interface Contender {
  readonly command: readonly string[];
  readonly timeoutMs: number;
}

/** No round starts later than this after the first. */
export const TURNS_MS = 30_000;

/** Returns the costs of each contender, in order. A command that timed out or failed is not run again. */
export async function inTurns(
  contenders: readonly Contender[],
  most: number,
  signal: AbortSignal,
): Promise<readonly (readonly Cost[])[]> {
  const began = performance.now();
  const costs = contenders.map((): Cost[] => []);
  for (let turn = 0; turn < most && (turn === 0 || performance.now() - began < TURNS_MS); turn++) {
    for (const [index, { command, timeoutMs }] of contenders.entries()) {
      const own = costs[index];
      if (own?.every(({ end }) => end.kind === "well")) own.push(await costOf(command, timeoutMs, signal));
    }
  }
  return costs;
}
