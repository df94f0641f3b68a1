/** Generates requests at a constant rate from a lab machine, using programs/load.ts. */
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import type { Machine } from "../namespaces/machine.js";

const PROGRAM = fileURLToPath(new URL("../programs/load.js", import.meta.url));

export interface LoadResult {
  readonly sent: number;
  readonly succeeded: number;
  readonly failed: number;
  /** Empty if no request failed. */
  readonly firstError: string;
  readonly seconds: number;
  /** The longest delay in sending a request. A large value means that the load generator itself stalled. */
  readonly lateMs: Millis;
  /** The slowest successful response time. */
  readonly worstMs: Millis;
}

export interface LoadSettings {
  readonly machine: Machine;
  readonly host: string;
  readonly port: number;
  /** Requests per second. */
  readonly rate: number;
  /** The number of keep-alive connections; 0 opens one per request. */
  readonly keepAlive: number;
  /** The time after which a request counts as failed; default 2000. */
  readonly timeoutMs?: Millis;
  /** Uses HTTPS, without verifying the certificate. Requests then wait for one of the keep-alive connections. */
  readonly tls?: boolean;
}

/** Starts the load and returns a function that stops it. */
export function startLoad(settings: LoadSettings): () => Promise<LoadResult> {
  const { machine, host, port, rate, keepAlive, timeoutMs = 2000 } = settings;
  const args = [host, port, rate, keepAlive, timeoutMs, ...(settings.tls ? ["tls"] : [])].map(String);
  const load = machine.spawn([process.execPath, PROGRAM, ...args], ["pipe", "pipe", "inherit"]);
  let text = "";
  load.stdout?.on("data", (chunk) => {
    text += chunk;
  });
  return async () => {
    load.stdin?.end();
    await once(load, "close");
    return JSON.parse(text) as LoadResult;
  };
}
