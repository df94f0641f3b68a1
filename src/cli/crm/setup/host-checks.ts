/** Has every node run the readiness checks of a proposed load balancer. See docs/internals/readiness.md. */

import { allResources, type Primitive, type Values } from "../../../core/cib/configuration.js";
import { findFile } from "../../../core/cib/managed-files.js";
import { effectiveValues, optionsOf } from "../../../core/cib/options/attribute-sets.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { describeExitCode, OcfRc } from "../../../core/model/ocf.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError, RequestError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { printDifferences, readCopies } from "../../operations/changes/files.js";
import type { Session } from "../../operations/session.js";
import { addressesOf, type LoadBalancer } from "./configuration.js";

const CHECK_TIMEOUT_MS = 15_000;

interface Finding {
  readonly node: NodeName;
  readonly severity: "FAILED" | "warning";
  readonly text: string;
}

/** Prints the results. Throws CommandError if a check fails, unless the command is forced. */
export async function checkHosts(session: Session, state: ClusterState, plan: LoadBalancer): Promise<void> {
  const resources = [...plan.vips, plan.proxy].map((resource) => withProposal(resource, state, plan));
  await runHostChecks(session, state, () => resources);
}

/** Like `checkHosts`, for resources whose parameters are complete. */
export async function runHostChecks(
  session: Session,
  state: ClusterState,
  resourcesOn: (node: NodeName) => readonly Primitive[],
): Promise<void> {
  const nodes = sortedKeys(state.membership.nodes);
  const checkNode = async (node: NodeName): Promise<Finding[]> => {
    if (state.status.nodes[node]?.state !== "member")
      return [{ node, severity: "FAILED", text: "the node is offline: run 'crm cluster start' on it" }];
    return (await Promise.all(resourcesOn(node).map((resource) => checkResource(session, node, resource)))).flat();
  };
  const findings = (await Promise.all(nodes.map(checkNode))).flat();
  session.print(["Checks:", ...nodes.flatMap((node) => formatFindings(node, findings)), ""]);
  const failed = nodes.filter((node) => findings.some((each) => each.node === node && each.severity === "FAILED"));
  if (failed.length === 0 || session.options.force) return;
  throw new CommandError(
    ExitCode.unsafe,
    `the checks failed on ${failed.join(", ")}; nothing was changed. Repair that, and run the command again`,
  );
}

/** Shows how the nodes' copies of the proxy's configuration differ. Only root may read them. */
export async function compareProxyFiles(session: Session, state: ClusterState, path: string): Promise<void> {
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
function withProposal(resource: Primitive, { revision }: ClusterState, { vips, proxy }: LoadBalancer): Primitive {
  const existing = allResources(revision.configuration).find(({ id }) => id === resource.id);
  const knownAddresses = existing ? addressesOf(existing) : [];
  const newAddresses = addressesOf(resource).filter((address) => !knownAddresses.includes(address));
  const oldProgram = existing?.kind === "primitive" ? existing.agent.type : resource.agent.type;
  const details: Values =
    resource === proxy
      ? {
          CRM_meta_addresses: vips.flatMap(addressesOf).join(" "),
          CRM_meta_replaces: oldProgram === resource.agent.type ? "" : oldProgram,
        }
      : { CRM_meta_new_addresses: newAddresses.join(" ") };
  const common = { CRM_meta_proposed: "true", CRM_meta_timeout: String(CHECK_TIMEOUT_MS) };
  return { ...resource, params: optionsOf({ ...effectiveValues(resource.params), ...common, ...details }) };
}

async function checkResource(session: Session, node: NodeName, { id, agent, params }: Primitive): Promise<Finding[]> {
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
    return [{ node, severity, text: reason || `${id}: ${describeExitCode(rc)}` }];
  } catch (error) {
    if (!(error instanceof RequestError) || error.exitCode === ExitCode.notPermitted) throw error;
    return [{ node, severity: "FAILED", text: `cannot check ${id}: ${error.message}` }];
  }
}

function formatFindings(node: NodeName, findings: readonly Finding[]): string[] {
  const lines = findings.filter((each) => each.node === node).map(({ severity, text }) => `${severity}: ${text}`);
  return (lines.length === 0 ? ["ok"] : [...new Set(lines)]).map((line) => `  ${node}: ${line}`);
}
