/** Requests at a steady rate, from a machine of the lab (programs/load.ts). */
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import type { Machine } from "../namespaces/machine.js";

const PROGRAM = fileURLToPath(new URL("../programs/load.js", import.meta.url));

/** What became of all requests of the load program. */
export interface LoadResult {
  readonly sent: number;
  readonly good: number;
  readonly failed: number;
  /** Empty when none failed. */
  readonly firstError: string;
  readonly seconds: number;
  /** How long after it was due a request was sent, at the worst: a load that was not run itself says nothing of the server. */
  readonly lateMs: Millis;
  /** Of the good ones: how long after it was sent the slowest was answered. */
  readonly worstMs: Millis;
}

export interface LoadSettings {
  readonly machine: Machine;
  readonly host: string;
  readonly port: number;
  /** Requests a second. */
  readonly rate: number;
  /** Connections that are kept open between requests; 0: one for each. */
  readonly kept: number;
}

/** Begins at once; the function ends it. */
export function startLoad({ machine, host, port, rate, kept }: LoadSettings): () => Promise<LoadResult> {
  const args = [host, port, rate, kept].map(String);
  const load = machine.spawn([process.execPath, PROGRAM, ...args], ["pipe", "pipe", "inherit"]);
  let text = "";
  load.stdout?.on("data", (part) => {
    text += part;
  });
  return async () => {
    load.stdin?.end();
    await once(load, "close");
    return JSON.parse(text) as LoadResult;
  };
}
