/** The contenders of the comparison. A contender is a stack with its settings. Plain data. */
import type { Millis } from "../../../src/core/model/duration.js";

export type CheckKind = "http" | "process";

/** The machines and networks of a contender. The default is three nodes on one network. */
export interface Layout {
  readonly isPair?: true;
  /** The backends and Quorate's heartbeats are on an inner network, and the clients on an outer one. */
  readonly hasInnerNetwork?: true;
  /** The number of addresses, each with its own check. Such a contender runs in the test bed of `services/`. */
  readonly services?: number;
}

export type Contender = { readonly name: string } & Layout &
  (
    | {
        readonly stack: "quorate";
        readonly timing: string;
        readonly hasManyAddresses?: true;
        /** Default 3. */
        readonly size?: number;
        /** Logs at the debug level, from which the phases of a failover are read. */
        readonly logsPhases?: true;
      }
    | { readonly stack: "quorate-checks"; readonly checks: readonly CheckKind[] }
    | { readonly stack: "quorate-services"; readonly services: number }
    | { readonly stack: "keepalived"; readonly advertSeconds: number; readonly hasHttpCheck?: true }
    | { readonly stack: "pacemaker" }
  );

export const QUORATE: Contender = { name: "Quorate", stack: "quorate", timing: "default" };
export const QUORATE_FAST: Contender = { name: "Quorate, fast profile", stack: "quorate", timing: "fast" };
export const QUORATE_PHASES: Contender = { ...QUORATE_FAST, name: "Quorate, 3 nodes, fast profile", logsPhases: true };
export const QUORATE_MANY: Contender = { ...QUORATE, name: "Quorate, 250 addresses", hasManyAddresses: true };
/** corosync's default for three nodes: `token` plus one `token_coefficient` (corosync.conf(5)). */
const COROSYNC_TOKEN_MS: Millis = 3650;
export const QUORATE_EQUAL_TOKEN = quorateWithToken(COROSYNC_TOKEN_MS);
export const PACEMAKER: Contender = { name: "Pacemaker", stack: "pacemaker" };
export const KEEPALIVED: Contender = { name: "keepalived", stack: "keepalived", advertSeconds: 1 };
export const KEEPALIVED_TUNED: Contender = { ...KEEPALIVED, name: "keepalived, 0.1 s adverts", advertSeconds: 0.1 };
export const KEEPALIVED_LIMIT: Contender = { ...KEEPALIVED, name: "keepalived, 0.01 s adverts", advertSeconds: 0.01 };
export const QUORATE_PAIR: Contender = { ...QUORATE, name: "Quorate, two nodes", isPair: true };
export const KEEPALIVED_PAIR: Contender = { ...KEEPALIVED, name: "keepalived, two nodes", isPair: true };
export const QUORATE_HTTP: Contender = { name: "Quorate, HTTP check", stack: "quorate-checks", checks: ["http"] };
export const QUORATE_PROCESS: Contender = { ...QUORATE_HTTP, name: "Quorate, process check", checks: ["process"] };
export const QUORATE_NO_CHECK: Contender = { ...QUORATE_HTTP, name: "Quorate, no check", checks: [] };
export const QUORATE_TEN_CHECKS: Contender = {
  ...QUORATE_HTTP,
  name: "Quorate, 10 HTTP checks",
  checks: Array.from({ length: 10 }, () => "http"),
};
export const KEEPALIVED_HTTP: Contender = { ...KEEPALIVED, name: "keepalived, curl", hasHttpCheck: true };
export const KEEPALIVED_TUNED_HTTP: Contender = {
  ...KEEPALIVED_TUNED,
  name: "keepalived, curl, 0.1 s adverts",
  hasHttpCheck: true,
};
export const QUORATE_TWO_NETWORKS = onTwoNetworks(QUORATE);
export const QUORATE_HTTP_TWO_NETWORKS = onTwoNetworks(QUORATE_HTTP);
export const KEEPALIVED_TWO_NETWORKS = onTwoNetworks(KEEPALIVED_HTTP);

function onTwoNetworks(contender: Contender): Contender {
  return { ...contender, name: `${contender.name}, two networks`, isPair: true, hasInnerNetwork: true };
}

export function quorateWithToken(tokenMs: Millis): Contender {
  return { name: `Quorate, ${tokenMs} ms token`, stack: "quorate", timing: `${tokenMs}ms` };
}

export function quorateWithServices(services: number): Contender {
  return { name: `Quorate, ${countServices(services)}`, stack: "quorate-services", services };
}

export function keepalivedWithServices(services: number): Contender {
  return { ...KEEPALIVED_HTTP, name: `keepalived, ${countServices(services)}`, services };
}

function countServices(count: number): string {
  return count === 1 ? "1 service" : `${count} services`;
}

export function quorateWithNodes(size: number): Contender {
  return { name: `Quorate, ${size} nodes`, stack: "quorate", timing: "default", size, logsPhases: true };
}
