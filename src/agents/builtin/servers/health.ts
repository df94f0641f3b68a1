/** Checks that a running server answers: in its own way, and at the URL in its parameters. */
import { failure } from "../agent.js";
import { type NoReply, requestUrl } from "./requests.js";
import type { Inspection, ServerHealth } from "./server.js";
import { areWorkersRunning } from "./worker-threads.js";

/** The values of OCF_CHECK_LEVEL from which a server must respond, and must respond without an error. */
export const RESPONSE_CHECK_LEVEL = 10;
export const FULL_CHECK_LEVEL = 20;

const TOO_MANY_REQUESTS = 429;

const URL_PROBLEMS: Readonly<Record<NoReply, string>> = {
  refused: "does not accept connections",
  timeout: "did not respond within 1 s",
  invalid: "gave no valid response",
};

const UNTRUSTED =
  "has a certificate that is untrusted, expired or for another name: replace it, add its authority to the system's, or use an http URL";

/** Throws an AgentFailure if the server does not work, and adds a warning if its backends do not. */
export async function checkHealth(inspection: Inspection): Promise<ServerHealth> {
  const { kind, settings, level } = inspection;
  const health = (await kind.check?.(inspection)) ?? { isResponsive: false, hasServed: async () => true };
  if (settings.url && level >= RESPONSE_CHECK_LEVEL) await checkUrl(inspection, settings.url, health);
  return health;
}

/**
 * Requests the URL, and throws if the server itself is at fault. Level 10 accepts any response; level 20 needs a status
 * below 400. A proxy is not to blame for its backends: restarting it would ban it from one node after another, and no
 * proxy would be running when the backends return.
 */
async function checkUrl(inspection: Inspection, url: string, health: ServerHealth): Promise<void> {
  const { call, main, level, warnings } = inspection;
  const response = await requestUrl(url, call);
  if (typeof response === "number" && (response < 400 || level < FULL_CHECK_LEVEL)) return;
  if (response === "untrusted") return void warnings.push(`${main.name} is working, but ${url} ${UNTRUSTED}`);
  // The listener may be the proxy itself, or any local user. A restart repairs neither.
  if (typeof response === "object")
    return void warnings.push(`${main.name} is running, but its url is not tested: ${response.reason}`);
  const problem = typeof response === "number" ? `returned status ${response}` : URL_PROBLEMS[response];
  if (await areBackendsAtFault(inspection, response, health))
    warnings.push(`${main.name} is working, but ${url} ${problem}: check the backends`);
  else if (await mayBeAtLimit(inspection, response))
    warnings.push(`${main.name} is working, but ${url} ${problem}: check its limits on connections and requests`);
  else throw failure(`${main.name} (pid ${main.pid}) is running, but ${url} ${problem}`);
}

/** Resolves with whether other clients can have caused the response. At its limit, nginx disconnects and the others wait. */
async function mayBeAtLimit(inspection: Inspection, response: number | NoReply): Promise<boolean> {
  if (response === "timeout" || response === "invalid") return areWorkersRunning(inspection);
  return response === TOO_MANY_REQUESTS;
}

async function areBackendsAtFault(
  { call, kind, settings, configuration }: Inspection,
  response: number | NoReply,
  health: ServerHealth,
): Promise<boolean> {
  if (response === 502 || response === 503 || response === 504) return true;
  if (response === "refused" || (configuration && kind.hasBackends?.(configuration) === false)) return false;
  if (response !== "timeout" || health.isResponsive) return true;
  // A proxy rejects this request by itself (RFC 9112, section 6.3), unless it hangs.
  const rejection = await requestUrl(settings.url ?? "", call, { "Content-Length": "invalid" });
  return rejection !== "timeout" && rejection !== "refused";
}
