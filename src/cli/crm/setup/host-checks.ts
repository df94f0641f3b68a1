/** Has every node run the readiness tests of a proposed set-up. See docs/internals/readiness.md. */

import { DEFAULT_CONFIGURATIONS } from "../../../agents/host-programs.js";
import { withCheckResults } from "../../../core/change/health-checks.js";
import { allResources, type Primitive, type Values } from "../../../core/cib/configuration.js";
import { findFile } from "../../../core/cib/files/managed-files.js";
import { checkAgentType } from "../../../core/cib/health/check-settings.js";
import { type ConfiguredCheck, findCheck } from "../../../core/cib/health/checks.js";
import { configuredOptions } from "../../../core/cib/operations/configured-operations.js";
import { jobTimeoutVariables } from "../../../core/cib/operations/unit-timeouts.js";
import { effectiveValues, optionsOf } from "../../../core/cib/options/attribute-sets.js";
import { addressesOf } from "../../../core/cib/setups/setups.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { describeExitCode, OcfRc } from "../../../core/model/ocf.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { LVS_FILE } from "../../../formats/keepalived/lvs.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import { CommandError, RequestError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { printCheckNotes } from "../../operations/changes/check-notes.js";
import { printDifferences, readCopies } from "../../operations/changes/files.js";
import type { Session } from "../../operations/session.js";

const CHECK_TIMEOUT_MS = 15_000;
/** A node refuses more than eight checks at a time (core/node/readiness/trials.ts), and other commands may need some. */
const BATCH_SIZE = 4;

interface Finding {
  readonly node: NodeName;
  readonly severity: "FAILED" | "warning" | "note";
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
  // A check cannot pass before the proxy that it tests has started. The watch after the commit judges it.
  const testable = addsProxy(state, plan) ? [] : checks;
  const resources = [...vips, ...testable, ...(server ? [server] : [])].map((each) => withProposal(each, state, plan));
  // A change may be the repair that the loss of a node calls for.
  const isChange = allResources(state.revision.configuration).some(({ id }) =>
    resources.some((each) => each.id === id),
  );
  const findings = await runHostChecks(session, state, () => resources, isChange ? "warning" : "FAILED");
  if (server?.agent.class === "ocf") await compareProxyFiles(session, state, proxyFile(server));
  const tried = checks.flatMap(({ id }) => findCheck(plan.configuration, id) ?? []);
  const failures = findings.flatMap(({ node, check }) => (check ? { resource: check.id, node } : []));
  if (!server) askAboutPrimaryChecks(session, state, tried, failures);
  return withCheckResults(state, tried, failures);
}

export function addsProxy({ revision }: ClusterState, { server }: SetupPlan): boolean {
  return server?.agent.class === "ocf" && !allResources(revision.configuration).some(({ id }) => id === server.id);
}

/** An ordinary check would leave the address on a replica while there is no primary. The confirmation of the plan follows. */
function askAboutPrimaryChecks(
  session: Session,
  state: ClusterState,
  checks: readonly ConfiguredCheck[],
  failures: readonly { readonly resource: string; readonly node: NodeName }[],
): void {
  const nodes = sortedKeys(state.membership.nodes);
  for (const { id, isCompared, description } of checks) {
    const passing = nodes.filter((node) => !failures.some((each) => each.resource === id && each.node === node));
    if (!isCompared || nodes.length === 1 || passing.length !== 1) continue;
    session.warn(
      `${description} passes only on ${passing[0]}. Did you mean --primary-check? ` +
        "With --check, the address stays up even if the check fails on every node",
    );
  }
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
  offlineSeverity: Finding["severity"] = "FAILED",
): Promise<readonly Finding[]> {
  const nodes = sortedKeys(state.membership.nodes);
  const online = nodes.filter((node) => state.status.nodes[node]?.state === "member");
  const checkNode = async (node: NodeName): Promise<Finding[]> => {
    if (!online.includes(node))
      return [{ node, severity: offlineSeverity, text: "the node is offline: run 'crm cluster start' on it" }];
    return checkInBatches(session, node, resourcesOn(node));
  };
  const findings = (await Promise.all(nodes.map(checkNode))).flat();
  const isServable = online.some((node) => !findings.some((each) => each.node === node && each.check));
  const isReplica = ({ check }: Finding) => isServable && check && effectiveValues(check.params).passes_on === "one";
  const shown = findings.filter((finding) => finding.severity !== "note" && !isReplica(finding));
  session.print(["Checks:", ...nodes.flatMap((node) => formatFindings(node, shown)), ""]);
  const notes = findings.filter(({ severity }) => severity === "note");
  printCheckNotes(session, notes);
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
function withProposal(
  resource: Primitive,
  { revision }: ClusterState,
  { vips, server, configuration }: SetupPlan,
): Primitive {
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
          ...jobTimeoutVariables(agent, (job) => configuredOptions(configuration, resource.id, job)),
        }
      : { CRM_meta_new_addresses: newAddresses.join(" ") };
  // A unit that the cluster has already is expected to run.
  const isKnownUnit = agent.class === "systemd" && existing?.kind === "primitive" && oldProgram === agent.type;
  const common = { CRM_meta_proposed: String(!isKnownUnit), CRM_meta_timeout: String(CHECK_TIMEOUT_MS) };
  return { ...resource, params: optionsOf({ ...effectiveValues(resource.params), ...common, ...details }) };
}

async function checkInBatches(session: Session, node: NodeName, resources: readonly Primitive[]): Promise<Finding[]> {
  const findings: Finding[][] = [];
  for (let start = 0; start < resources.length; start += BATCH_SIZE) {
    const batch = resources.slice(start, start + BATCH_SIZE);
    findings.push(...(await Promise.all(batch.map((resource) => checkResource(session, node, resource)))));
  }
  return findings.flat();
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
    if (rc === OcfRc.ok) return reason ? [{ node, severity: "note", text: reason }] : [];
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
