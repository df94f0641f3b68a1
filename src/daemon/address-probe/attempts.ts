/** Tries the ports of services that another node holds, as a client would. */

import { createChecker } from "../../agents/builtin/checks/check-agent.js";
import { type Checker, runAttempt } from "../../agents/builtin/checks/checker.js";
import { Network } from "../../agents/builtin/vip/network.js";
import type { CheckTarget } from "../../core/cib/health/check-settings.js";
import { ATTEMPT_TIMEOUT_MS, type PortAttempt, type PortRequest } from "../../core/health/probe/tasks.js";
import { publicText } from "../../core/model/public-text.js";
import { pick } from "../../core/model/records.js";
import { sourceAddress, tryHandshake } from "../../linux/half-open.js";
import { findIsolated } from "./isolation.js";

type AttemptOutcome = Pick<PortAttempt, "outcome" | "reason">;

const HANDSHAKES = {
  accepted: { outcome: "passed", reason: publicText`accepted` },
  refused: { outcome: "failed", reason: publicText`connection refused` },
  unanswered: { outcome: "failed", reason: publicText`no answer` },
} as const;

const MAX_CACHED_CHECKS = 512;
/** By their target. An HTTPS check would otherwise load its authorities in every round. */
const checks = new Map<string, Checker>();

/** Resolves with one attempt for each request, within about `ATTEMPT_TIMEOUT_MS`. */
export async function tryPorts(requests: readonly PortRequest[]): Promise<PortAttempt[]> {
  const network = new Network();
  const attempts = await Promise.all(
    requests.map(async (request) => {
      const verdict = await tryPort(request, network).catch(
        (): AttemptOutcome => ({ outcome: "untried", reason: publicText`it cannot send to the address` }),
      );
      return { ...pick(request, "service", "address", "port", "protocol", "method"), ...verdict };
    }),
  );
  const failing = attempts.flatMap(({ outcome, address }) => (outcome === "failed" ? address : []));
  const isolated = await findIsolated(failing, network).catch((): string[] => []);
  return attempts.map((each) => ({ ...each, isIsolated: isolated.includes(each.address) }));
}

async function tryPort({ address, port, method, check }: PortRequest, network: Network): Promise<AttemptOutcome> {
  if (network.isLocal(address)) return { outcome: "untried", reason: publicText`it has the address itself` };
  const source = sourceAddress(address);
  if (method === "handshake") return HANDSHAKES[await tryHandshake(source, { address, port }, ATTEMPT_TIMEOUT_MS)];
  if (check?.target.kind !== "http" && check?.target.kind !== "dns")
    return { outcome: "untried", reason: publicText`it has no such check` };
  const { hasPassed, hasTimedOut, reason } = await runAttempt(checkOf(check.target), ATTEMPT_TIMEOUT_MS, []);
  if (hasPassed) return { outcome: "passed", reason };
  // One slow service must not hold up the round, but its own timeout says when it has failed.
  return { outcome: hasTimedOut && check.timeoutMs > ATTEMPT_TIMEOUT_MS ? "untried" : "failed", reason };
}

function checkOf(target: CheckTarget): Checker {
  const key = JSON.stringify(target);
  const check =
    checks.get(key) ??
    createChecker(target, { timeoutMs: ATTEMPT_TIMEOUT_MS, environment: {}, changed: () => undefined });
  if (checks.size >= MAX_CACHED_CHECKS) checks.clear();
  checks.set(key, check);
  return check;
}
