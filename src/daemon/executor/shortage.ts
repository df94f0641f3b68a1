/** Keeps a shortage in the executor from passing for a fact about a resource. See docs/internals/shortages.md. */
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { findShortage, shortageOf } from "../../agents/shortage.js";
import { describeNotRun, type Shortage } from "../../core/model/shortage.js";

const TEST_TIMEOUT_MS = 5000;

/** Returns the result of an operation that cannot begin now, or undefined if it can. */
export function refuseInShortage(): AgentResult | undefined {
  const shortage = findShortage();
  return shortage && { kind: "not-run", code: "", reason: describeNotRun(shortage), shortage };
}

/** Returns the shortage that keeps the executor from opening files or from starting a program, if any. */
export async function testShortage(): Promise<Shortage | undefined> {
  const run = { path: "/bin/sh", args: ["-c", ":"], environment: {}, input: "", timeoutMs: TEST_TIMEOUT_MS };
  const result = refuseInShortage() ?? (await runAgent({ ...run, reportsShortage: true }));
  return result.kind === "not-run" ? result.shortage : undefined;
}

/**
 * Returns what `observe` has found. Rejects during a shortage, because an observer takes a file or a socket that it
 * cannot open for a service that is absent.
 */
export async function observeUnlessShort<T>(observe: () => Promise<T>): Promise<T> {
  throwInShortage();
  const observation = await observe();
  throwInShortage();
  return observation;
}

function throwInShortage(): void {
  const shortage = findShortage();
  if (shortage) throw new Error(describeNotRun(shortage));
}

/** The writes of small files that a shortage has prevented. An operation must not begin without them. */
export class DeferredWrites {
  private readonly writes = new Map<string, () => void>();

  /** Runs `write`, which replaces any earlier one with this key. Throws every error other than a shortage. */
  run(key: string, write: () => void): void {
    this.writes.delete(key);
    try {
      write();
    } catch (error) {
      if (!shortageOf(error)) throw error;
      this.writes.set(key, write);
    }
  }

  repeat(): void {
    for (const [key, write] of [...this.writes]) this.run(key, write);
  }
}
