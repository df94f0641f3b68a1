/** `crm setup load-balancer`: checks the nodes, shows a plan, and commits a cloned proxy with its virtual IP. */
import { isDeepStrictEqual } from "node:util";
import { buildSchedulerInput } from "../../../client/scheduler-input.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { activeNodeNames, currentView } from "../../../core/scheduler/current.js";
import { problemText } from "../../../formats/common/problem.js";
import { LVS_FILE } from "../../../formats/keepalived/lvs.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { formatChanges } from "../../operations/change-lines.js";
import { requireValid } from "../../operations/configuration-issues.js";
import type { Session } from "../../operations/session.js";
import { describeTimingChange } from "../../operations/timing.js";
import { describeActivity, waitUntilQuiet } from "../../operations/wait-idle.js";
import type { Invocation } from "../command.js";
import { formatImpact } from "../configure/plan.js";
import { addressesOf, type LoadBalancer, planLoadBalancer } from "./configuration.js";
import { checkHosts, compareProxyFiles } from "./host-checks.js";
import { describeMode, type Mode } from "./mode.js";
import { parseOptions } from "./options.js";

const DEFAULT_CONFIG: Readonly<Record<string, string>> = {
  haproxy: "/etc/haproxy/haproxy.cfg",
  nginx: "/etc/nginx/nginx.conf",
  lvs: LVS_FILE,
};

export async function setUpLoadBalancer(call: Invocation): Promise<number> {
  const { session } = call;
  const options = parseOptions(call.options);
  const { dryRun } = session.options;
  if (!session.isLive || session.pendingChanges.hasChanges)
    throw usageError("this command changes the live cluster: leave the shadow CIB or commit your changes first");
  const state = await session.state();
  const plan = planLoadBalancer(state.revision.configuration, options);
  const hasChanges = !isDeepStrictEqual(plan.configuration, state.revision.configuration);
  const issues = await requireValid(state, plan.configuration, !session.options.force);
  const mode = describeMode(state, plan);
  if (hasChanges || dryRun) await checkHosts(session, state, plan);
  if (hasChanges || dryRun) await compareProxyFiles(session, state, configPath(plan.proxy));
  session.print([`Mode: ${mode.name}`, ...indent(mode.explanation), ""]);
  for (const issue of issues) session.warn(problemText(issue));
  session.print(hasChanges ? formatPlan(state, plan) : ["The configuration is already up to date.", ""]);
  if (dryRun) session.print(mode.advice);
  if (hasChanges) session.pendingChanges.stage(state, plan.configuration, call.line);
  else session.pendingChanges.confirmUnchanged(state);
  await commit(session);
  if (dryRun) await session.approve([]);
  const settled = await waitUntilQuiet(session, (each) => describeActivity(each) ?? describeTimingChange(each));
  reportResult(session, settled, plan, mode);
  return ExitCode.ok;
}

/** A refused plan must not stay pending in the shell. */
async function commit({ pendingChanges }: Session): Promise<void> {
  try {
    await pendingChanges.commit({ question: "Do you want to apply this plan" });
  } finally {
    pendingChanges.discard();
  }
}

function formatPlan(state: ClusterState, { configuration }: LoadBalancer): string[] {
  const changes = formatChanges(state.revision.configuration, configuration);
  const impact = formatImpact({ ...state, revision: { ...state.revision, configuration } });
  return ["Changes to the configuration:", ...indent(changes), "", ...impact, ""];
}

/** Throws CommandError unless all addresses are active. */
function reportResult(session: Session, state: ClusterState, { vips, proxy }: LoadBalancer, mode: Mode): void {
  const { resources } = currentView(buildSchedulerInput(state, Date.now()));
  const nodesOf = (id: string): NodeName[] => resources.filter((each) => each.id === id).flatMap(activeNodeNames);
  const clone = state.revision.configuration.resources.find(
    (each) => each.kind === "clone" && each.child.id === proxy.id,
  );
  const proxyNodes = nodesOf(clone?.id ?? proxy.id).sort();
  const stopped = proxyNodes.length === 0 ? proxy : vips.find(({ id }) => nodesOf(id).length === 0);
  if (stopped)
    throw new CommandError(
      ExitCode.error,
      `${stopped.id} is configured, but not running: run \`crm why ${stopped.id}\``,
    );
  const withoutProxy = sortedKeys(state.membership.nodes).filter((node) => !proxyNodes.includes(node));
  if (withoutProxy.length > 0)
    session.warn(`${proxy.agent.type} is not running on ${withoutProxy.join(", ")}: run \`crm why ${proxy.id}\``);
  const vip = vips[0]?.id ?? "";
  const [holder] = nodesOf(vip);
  const standby = proxyNodes.find((node) => node !== holder);
  const conf = configPath(proxy);
  const isManaged = state.revision.files?.current.some(({ path }) => path === conf);
  session.print([
    `${holder} serves ${vips.flatMap(addressesOf).join(", ")}, and ${proxy.agent.type} runs on ${proxyNodes.join(", ")}.`,
    "",
    "Next steps:",
    ...indent([
      ...mode.advice,
      "Watch the cluster: crm_mon",
      ...(standby ? [`Try a planned move: crm resource move ${vip} ${standby}`] : []),
      ...(standby && !effectiveValues(state.revision.configuration.properties).timing
        ? ["Fail over faster: crm cluster timing fast"]
        : []),
      ...(isManaged
        ? []
        : [`Keep the proxy's configuration the same on all nodes: crm file add ${conf} --resource ${proxy.id}`]),
      `Roll out an edited configuration: crm file push ${conf}`,
    ]),
  ]);
}

function configPath({ params, agent }: LoadBalancer["proxy"]): string {
  return effectiveValues(params).conf ?? DEFAULT_CONFIG[agent.type] ?? "";
}

function indent(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}
