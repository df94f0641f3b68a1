/**
 * Tells inert trials from those that run something of the client's choice. A preview runs only the former, and the DC
 * journals the latter. See "Previews" in docs/internals/security.md.
 *
 * Never: an agent, a parameter or a kind of check counts as inert without being listed here.
 */
import { formatAgent, isSameAgent, primitivesOf, type Values } from "../cib/configuration.js";
import { type CheckTarget, checkAgentType, parseCheck } from "../cib/health/check-settings.js";
import { CHECK_USER } from "../cib/health/check-users.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import { readProposal } from "../cib/operations/proposal.js";
import { primitiveValues } from "../cib/options/attribute-sets.js";
import type { Revision } from "../cib/revisions/revision.js";
import { isSecretName, OBSCURED } from "../cib/secrets/passwords.js";
import { primitiveId } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { CREDENTIAL_NAME, credentialMask } from "./secret-masking.js";

const PROXY_TUNING = ["server_states", "backend_wait", "max_old_workers"];

/** By agent, the parameters that select no program, file or socket. `NAME=VALUE` permits only that value. */
const INERT_PARAMETERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["ocf:quorate:vip", ["ip", "cidr_netmask", "nic", "label", "conflict_wait", "announce_interval", "drain_timeout"]],
  ["ocf:quorate:routed-vip", ["ip", "bfd", "convergence_time"]],
  ["ocf:quorate:route", ["destination", "gateway", "device", "source", "table", "metric", "type", "onlink", "first"]],
  ["ocf:quorate:haproxy", [...PROXY_TUNING, "conf=/etc/haproxy/haproxy.cfg"]],
  ["ocf:quorate:nginx", [...PROXY_TUNING, "conf=/etc/nginx/nginx.conf"]],
  ["ocf:quorate:httpd", PROXY_TUNING],
  ["ocf:quorate:lvs", PROXY_TUNING],
]);

const LOOPBACK_HOST = /^(127(\.\d+){3}|\[::1\]|localhost)$/;

/** Returns whether a trial runs no code, and sends no secret, that its parameters select. `revision` is the committed one. */
export function isInertTrial(operation: OperationSpec, revision: Revision): boolean {
  const { agent } = operation;
  // The trial of a unit only reads its properties.
  if (agent.class === "systemd") return true;
  if (secretNamesOf(operation).length > 0) return false;
  const target = checkTargetOf(operation);
  if (target) return isInertCheck(target);
  const permitted = INERT_PARAMETERS.get(formatAgent(agent));
  if (!permitted) return false;
  const committed = committedParameters(operation, revision);
  return agentParameters(operation).every(([name, value]) => {
    const isPermitted = (entry: string) => entry === (entry.includes("=") ? `${name}=${value}` : name);
    return permitted.some(isPermitted) || getOwn(committed, name) === value;
  });
}

function isInertCheck(target: CheckTarget): boolean {
  switch (target.kind) {
    case "command":
      return false;
    case "http": {
      // Another host may act on a request because it trusts the node's address.
      const { hostname, username, password } = new URL(target.url);
      return LOOPBACK_HOST.test(hostname) && !username && !password && !target.caFile;
    }
    case "tcp":
    case "dns":
    case "ping":
    case "systemd":
    case "process":
    case "interface":
      return true;
  }
}

/** Returns what a trial runs and as whom, without secrets: `web-check as app: /usr/local/bin/healthy`. */
export function describeTrial(operation: OperationSpec, revision: Revision): string {
  const secretNames = secretNamesOf(operation);
  const isSecret = (name: string) => secretNames.includes(name) || isSecretName(name) || CREDENTIAL_NAME.test(name);
  const mask = credentialMask(revision);
  const target = checkTargetOf(operation);
  if (target?.kind === "command") {
    const user = isSecret("user") ? OBSCURED : (target.user ?? CHECK_USER);
    const command = isSecret("command") || isSecret("target") ? OBSCURED : target.command;
    return `${operation.resource} as ${user}: ${obscureAssignments(mask(command))}`;
  }
  const words = agentParameters(operation).map(([name, value]) => `${name}=${isSecret(name) ? OBSCURED : mask(value)}`);
  return [`${operation.resource} as root:`, formatAgent(operation.agent), ...words].join(" ");
}

/** Returns the command without the values in words such as `PGPASSWORD=abc`. Shell syntax stays visible. */
function obscureAssignments(command: string): string {
  return command.replace(/\b(\w+)=(['"]?)[\w.,:@%+/-]+/g, (word, name: string, quote: string) =>
    CREDENTIAL_NAME.test(name) ? `${name}=${quote}${OBSCURED}` : word,
  );
}

function checkTargetOf({ agent, resource, params }: OperationSpec): CheckTarget | undefined {
  const owner = checkAgentType(agent);
  const parsed = owner && parseCheck(owner, primitiveId(resource), params);
  return parsed?.ok ? parsed.settings.target : undefined;
}

function secretNamesOf({ params }: OperationSpec): readonly string[] {
  return readProposal((name) => params[name]).secretNames;
}

function agentParameters({ params }: OperationSpec): [string, string][] {
  return Object.entries(params).filter(([name]) => !name.startsWith("CRM_meta_"));
}

/** Returns the parameters with which the cluster already runs this resource and agent. */
function committedParameters({ resource, agent }: OperationSpec, { configuration }: Revision): Values {
  const primitive = configuration.resources.flatMap(primitivesOf).find(({ id }) => id === primitiveId(resource));
  return primitive && isSameAgent(primitive.agent, agent) ? primitiveValues(primitive, configuration).params : {};
}
