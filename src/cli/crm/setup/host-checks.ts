/** Has every node run the readiness checks of a proposed set-up. See docs/internals/readiness.md. */

import { DEFAULT_CONFIGURATIONS } from "../../../agents/host-programs.js";
import { checkAgentType } from "../../../core/cib/check-settings.js";
import { allResources, type Primitive, type Values } from "../../../core/cib/configuration.js";
import { findFile } from "../../../core/cib/managed-files.js";
import { effectiveValues, optionsOf } from "../../../core/cib/options/attribute-sets.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { describeExitCode, OcfRc } from "../../../core/model/ocf.js";
import { mapValues } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { LVS_FILE } from "../../../formats/keepalived/lvs.js";
import { addressesOf, type SetupPlan } from "../../../formats/setups/configuration.js";
import { CommandError, RequestError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { printDifferences, readCopies } from "../../operations/changes/files.js";
import type { Session } from "../../operations/session.js";

const CHECK_TIMEOUT_MS = 15_000;

interface Finding {
  readonly node: NodeName;
  readonly severity: "FAILED" | "warning";
  readonly text: string;
  /** The health check that fails. One node that passes all health checks is enough. */
  readonly check?: Primitive;
}

/**
 * Prints the results, and returns the state with the attributes that the health checks will set. Throws CommandError if
 * a check fails, unless the command is forced.
 */
export async function checkHosts(session: Session, state: ClusterState, plan: SetupPlan): Promise<ClusterState> {
  const { vips, checks, server } = plan;
  const resources = [...vips, ...checks, ...(server ? [server] : [])].map((each) => withProposal(each, state, plan));
  const findings = await runHostChecks(session, state, () => resources);
  if (server?.agent.class === "ocf") await compareProxyFiles(session, state, proxyFile(server));
  const nodes = mapValues(state.status.nodes, (status, node) => {
    const fails = (id: string) => findings.some((each) => each.node === node && each.check?.id === id);
    const results = Object.fromEntries(checks.map(({ id }) => [id, fails(id) ? "0" : "1"]));
    return { ...status, attributes: { ...status.attributes, ...results } };
  });
  return { ...state, status: { ...state.status, nodes } };
}

export function proxyFile({ params, agent }: Primitive): string {
  const defaults: Values = { ...DEFAULT_CONFIGURATIONS, lvs: LVS_FILE };
  return effectiveValues(params).conf ?? defaults[agent.type] ?? "";
}

/** Like `checkHosts`, for resources whose parameters are complete. */
export async function runHostChecks(
  session: Session,
  state: ClusterState,
  resourcesOn: (node: NodeName) => readonly Primitive[],
): Promise<readonly Finding[]> {
  const nodes = sortedKeys(state.membership.nodes);
  const checkNode = async (node: NodeName): Promise<Finding[]> => {
    if (state.status.nodes[node]?.state !== "member")
      return [{ node, severity: "FAILED", text: "the node is offline: run 'crm cluster start' on it" }];
    return (await Promise.all(resourcesOn(node).map((resource) => checkResource(session, node, resource)))).flat();
  };
  const findings = (await Promise.all(nodes.map(checkNode))).flat();
  const isServable = nodes.some((node) => !findings.some((each) => each.node === node && each.check));
  const isReplica = ({ check }: Finding) => isServable && check && effectiveValues(check.params).passes_on === "one";
  const shown = findings.filter((finding) => !isReplica(finding));
  session.print(["Checks:", ...nodes.flatMap((node) => formatFindings(node, shown)), ""]);
  const failed = nodes.filter((node) => findings.some((each) => each.node === node && each.severity === "FAILED"));
  if ((failed.length === 0 && isServable) || session.options.force) return findings;
  const reason = failed.length > 0 ? `the checks failed on ${failed.join(", ")}` : "a health check fails on every node";
  const cure = failed.length > 0 ? "Repair that" : "Start the service or correct the check";
  throw new CommandError(ExitCode.unsafe, `${reason}; nothing was changed. ${cure}, and run the command again`);
}

/** Shows how the nodes' copies of the proxy's configuration differ. Only root may read them. */
async function compareProxyFiles(session: Session, state: ClusterState, path: string): Promise<void> {
  const copies = await readCopies(session, state, path).catch(() => []);
  const local = copies.find(({ node }) => node === state.self);
  if (local?.kind !== "read") return;
  const managed = findFile(state.revision.files?.current ?? [], path);
  if (managed?.template) return;
  const secret = managed?.secret === true;
  const nodes = printDifferences(session, path, { ...local, label: `on ${state.self}`, secret }, copies);
  if (nodes.length === 0) return;
  session.warn(
    `${path} on ${nodes.join(", ")} differs from the file on ${state.self}, so a failover changes what clients get; ` +
      "merge the differences before you run `crm file add`",
  );
}

/** Adds the parameters that tell the agent what is proposed. */
function withProposal(resource: Primitive, { revision }: ClusterState, { vips, server }: SetupPlan): Primitive {
  const { agent } = resource;
  const existing = allResources(revision.configuration).find(({ id }) => id === resource.id);
  const knownAddresses = existing ? addressesOf(existing) : [];
  const newAddresses = addressesOf(resource).filter((address) => !knownAddresses.includes(address));
  const oldProgram = existing?.kind === "primitive" ? existing.agent.type : agent.type;
  const details: Values =
    resource === server
      ? {
          CRM_meta_addresses: vips.flatMap(addressesOf).join(" "),
          CRM_meta_replaces: oldProgram === agent.type ? "" : oldProgram,
        }
      : { CRM_meta_new_addresses: newAddresses.join(" ") };
  // A unit that the cluster has already is expected to run.
  const isKnownUnit = agent.class === "systemd" && existing?.kind === "primitive" && oldProgram === agent.type;
  const common = { CRM_meta_proposed: String(!isKnownUnit), CRM_meta_timeout: String(CHECK_TIMEOUT_MS) };
  return { ...resource, params: optionsOf({ ...effectiveValues(resource.params), ...common, ...details }) };
}

async function checkResource(session: Session, node: NodeName, resource: Primitive): Promise<Finding[]> {
  const { id, agent, params } = resource;
  const operation = {
    resource: id,
    agent,
    operation: "ready",
    interval: 0,
    timeoutMs: CHECK_TIMEOUT_MS,
    params: effectiveValues(params),
  };
  try {
    const { rc, reason } = await session.runForcedOperation({ kind: "check-resource", node, operation });
    if (rc === OcfRc.ok) return [];
    const severity = rc === OcfRc.degraded ? "warning" : "FAILED";
    const text = reason || `${id}: ${describeExitCode(rc)}`;
    return [{ node, severity, text, ...(checkAgentType(agent) && severity === "warning" && { check: resource }) }];
  } catch (error) {
    if (!(error instanceof RequestError) || error.exitCode === ExitCode.notPermitted) throw error;
    return [{ node, severity: "FAILED", text: `cannot check ${id}: ${error.message}` }];
  }
}

function formatFindings(node: NodeName, findings: readonly Finding[]): string[] {
  const lines = findings.filter((each) => each.node === node).map(({ severity, text }) => `${severity}: ${text}`);
  return (lines.length === 0 ? ["ok"] : [...new Set(lines)]).map((line) => `  ${node}: ${line}`);
}
