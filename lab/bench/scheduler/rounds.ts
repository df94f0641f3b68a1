/** Runs several commands alternately, so that background load affects them equally. */
import { type Cost, measureCommand } from "./command-cost.js";

export interface Contender {
  readonly command: readonly string[];
  readonly timeoutMs: number;
}

/** No new round starts once this much time has passed. */
export const TIME_LIMIT_MS = 30_000;

/** Returns the costs of each contender, in order. A command that timed out or failed is not run again. */
export async function runRounds(
  contenders: readonly Contender[],
  maxRounds: number,
  signal: AbortSignal,
): Promise<readonly (readonly Cost[])[]> {
  const startMs = performance.now();
  const costs = contenders.map((): Cost[] => []);
  for (let round = 0; round < maxRounds && (round === 0 || performance.now() - startMs < TIME_LIMIT_MS); round++) {
    for (const [index, { command, timeoutMs }] of contenders.entries()) {
      const previousCosts = costs[index];
      if (previousCosts?.every(({ status }) => status.kind === "succeeded"))
        previousCosts.push(await measureCommand(command, timeoutMs, signal));
    }
  }
  return costs;
}
