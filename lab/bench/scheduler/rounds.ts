/** Runs several commands alternately, so that background load affects them equally. */
import { type Cost, measureCommand } from "./command-cost.js";

export interface Contender {
  readonly command: readonly string[];
  readonly timeoutMs: number;
}

/** No round starts later than this after the first. */
export const TIME_LIMIT_MS = 30_000;

/** Returns the costs of each contender, in order. A command that timed out or failed is not run again. */
export async function runRounds(
  contenders: readonly Contender[],
  maxRounds: number,
  signal: AbortSignal,
): Promise<readonly (readonly Cost[])[]> {
  const began = performance.now();
  const costs = contenders.map((): Cost[] => []);
  for (let round = 0; round < maxRounds && (round === 0 || performance.now() - began < TIME_LIMIT_MS); round++) {
    for (const [index, { command, timeoutMs }] of contenders.entries()) {
      const own = costs[index];
      if (own?.every(({ status }) => status.kind === "succeeded"))
        own.push(await measureCommand(command, timeoutMs, signal));
    }
  }
  return costs;
}
