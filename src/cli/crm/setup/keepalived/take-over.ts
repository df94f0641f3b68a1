/** `crm setup from-keepalived`. See docs/internals/takeover.md for the order of the steps. */

import { DEFAULT_CONFIGURATIONS } from "../../../../agents/host-programs.js";
import { withConfiguration } from "../../../../core/change/change.js";
import { planTrials, type Trial } from "../../../../core/change/trials.js";
import { isAddressAgent, traitsOf } from "../../../../core/cib/agent-traits.js";
import { primitivesOf, type Resource } from "../../../../core/cib/configuration.js";
import { effectiveValues } from "../../../../core/cib/options/attribute-sets.js";
import { forecast, locations } from "../../../../core/health/forecast/forecast.js";
import type { Millis } from "../../../../core/model/duration.js";
import { sortedKeys } from "../../../../core/model/names.js";
import { OcfRc } from "../../../../core/model/ocf.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import type { HostProgram } from "../../../../core/protocol/host-tasks.js";
import { formatImportNotes } from "../../../../formats/common/import-notes.js";
import { problemText } from "../../../../formats/common/problem.js";
import { TAKEOVER_LVS_FILE } from "../../../../formats/keepalived/lvs.js";
import { describeCommands } from "../../../../formats/keepalived/planned-commands.js";
import { suggestPrimaryCheck } from "../../../../status/health/checks.js";
import { buildStatusModel } from "../../../../status/model.js";
import { CommandError, unsafe } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { describeChanges } from "../../../operations/changes/plan-text.js";
import { printTrials } from "../../../operations/changes/preview.js";
import { isProven, runTrials } from "../../../operations/changes/trials.js";
import { requireValid } from "../../../operations/configuration-issues.js";
import type { Session } from "../../../operations/session.js";
import type { Invocation } from "../../command.js";
import { distributeImportedFiles, registerImportedFiles } from "../../configure/imported-files.js";
import { manageCommand } from "../../file/inputs.js";
import { compareTakenOver } from "../first-comparison.js";
import {
  describeRestores,
  type Host,
  inspectHost,
  inspectHosts,
  refuseMaintenance,
  refuseStandby,
  requireLiveCluster,
} from "../hosts.js";
import { describeMode } from "../mode.js";
import { addressesIn, idsIn, isHealthy, requireNoFailedStart, runningNodes, Steps, section } from "../steps.js";
import { THIS_MACHINE } from "../surroundings.js";
import { FORCED_RETURN, giveBack } from "./give-back.js";
import {
  clearLeftovers,
  describeClearing,
  describeLostRoute,
  inspectHoldings,
  type NodeHoldings,
  requirePlanned,
} from "./holdings.js";
import { findDuplicates } from "./hosts.js";
import { holdersOf, type ProxyTakeover, placesIn, planTakeover, type Takeover, withTakeover } from "./plan.js";

/** By then a backup has claimed the addresses of a silent master, with the default `advert_int` (RFC 5798, section 6.1). */
const ELECTION_MS: Millis = 4000;

export async function takeOver(call: Invocation, surroundings = THIS_MACHINE): Promise<number> {
  const { session, options, line: comment } = call;
  requireLiveCluster(session);
  const state = await session.state();
  refuseMaintenance(state);
  const takeover = await planTakeover(session, state, await inspectHosts(session, state), options.proxy);
  const nodes = takeover.hosts.map(({ node }) => node);
  if (takeover.proxy) refuseStandby(state, nodes);
  const { configuration: current, version: base } = state.revision;
  const configuration = withTakeover(current, takeover);
  const issues = await requireValid(state, configuration, !session.options.force);
  const vips = takeover.units.flatMap(primitivesOf).filter((each) => addressesIn([each]).length > 0);
  const mode = describeMode(state, { configuration, vips });
  await checkHosts(session, state, takeover);
  for (const { kind, text } of formatImportNotes(takeover.imported.notes))
    if (kind === "unneeded") session.info(text);
    else session.warn(text);
  const { units } = takeover;
  const holdings = await inspectHoldings(session, state, { configuration, units }, nodes);
  requirePlanned(session, holdings, units.length > 0);
  for (const issue of issues) session.warn(problemText(issue));
  session.print([
    ...section(`Mode: ${mode.name}`, [...mode.explanation, ...(vips.length > 0 ? describeExemptions(takeover) : [])]),
    ...(session.options.dryRun ? [] : describeChanges(current, configuration, session.options)),
    ...section("Steps:", describeSteps(takeover, holdings)),
    ...section("Commands that the nodes will run:", [
      ...describeCommands(takeover.additions, takeover.imported.files),
      ...takeover.hosts.flatMap((host) => describeRestores([host], programsToRetire(takeover, host))),
    ]),
  ]);
  const send = await session.approveSteps(
    [{ kind: "replace-configuration", configuration, base, comment }],
    idsIn(takeover.additions.resources),
    {
      question: "Do you want to take over from keepalived",
    },
  );
  const steps = new Steps(session, send, comment, surroundings);
  const { files } = takeover.imported;
  await steps.transfer({
    forward: async () => {
      // keepalived's unit still runs, and is no competitor.
      await distributeImportedFiles(call, files, { conf: TAKEOVER_LVS_FILE, unit: "none" });
      await takeOverAddresses(steps, takeover);
      await clearLeftovers(steps, holdings);
      await registerImportedFiles(call, files);
      const earliestEnd = session.clock.now() + ELECTION_MS;
      if (takeover.proxy) await takeOverProxy(steps, takeover, takeover.proxy);
      await session.clock.sleep(Math.max(0, earliestEnd - session.clock.now()));
      await requireComplete(steps, takeover, holdings);
    },
    backward: async () => {
      await giveBack(steps, placesIn(takeover.units));
      return "the takeover was rolled back, and keepalived is in charge";
    },
    finish: async () => {
      // A check may have failed since the last step.
      const served = await steps.waitFor((each) => describeStopped(each, takeover.units));
      const compared = await compareTakenOver(session, served, takeover.additions.resources);
      reportResult(session, served, takeover, compared, mode.advice);
    },
    unfinished: "the takeover is complete, and the cluster is in charge",
    repair: FORCED_RETURN,
  });
  return ExitCode.ok;
}

/** Returns a line for each case that the protection of the addresses does not cover. */
function describeExemptions({ units }: Takeover): string[] {
  const withoutAddress = units.filter((unit) => addressesIn([unit]).length === 0);
  return [
    ...withoutAddress.map(
      ({ id }) => `NOT GUARANTEED: ${id} has no address, so two nodes may be its master while one is cut off or hangs.`,
    ),
    "NOT GUARANTEED: a master that is cut off before the cluster has adopted its addresses keeps them, as with VRRP.",
  ];
}

function describeSteps(
  { hosts, units, proxy, additions, imported }: Takeover,
  holdings: readonly NodeHoldings[],
): string[] {
  const held = placesIn(units).map((place) => `${place.address} on ${holdersOf(hosts, place)}`);
  return [
    ...imported.files.map(({ path }) => `Write the virtual servers to ${path} on all nodes, and check that file.`),
    ...(usingAgent(additions.resources, "check").length > 0 ? ["Start the checks, while keepalived still runs."] : []),
    `Disable keepalived on ${hosts.map(({ node }) => node).join(", ")}, and kill it, so that it leaves its addresses in place.`,
    ...imported.files.map(({ resource }) => `Start ${resource}, which takes over the kernel's IPVS table.`),
    ...(held.length > 0 ? [`Adopt ${held.join(", ")}.`] : []),
    ...describeClearing(holdings),
    ...(usingAgent(additions.resources, "notify").length > 0
      ? ["Run the notify scripts as at a start of keepalived: BACKUP on every node, and then MASTER on the holder."]
      : []),
    ...(proxy ? describeProxySteps(hosts, proxy) : []),
    "If a step fails, restore keepalived.",
  ];
}

function describeProxySteps(hosts: readonly Host[], { program, restarted }: ProxyTakeover): string[] {
  return hosts.map(({ node, programs }) =>
    restarted.includes(node)
      ? `Move the addresses away from ${node}, stop ${program} there, and start it as a resource.`
      : `Adopt ${programs[program].unit} on ${node}. It keeps running, and is reloaded if its configuration has changed.`,
  );
}

function programsToRetire({ proxy }: Takeover, { node }: Host): HostProgram[] {
  return proxy?.restarted.includes(node) ? ["keepalived", proxy.program] : ["keepalived"];
}

/**
 * Runs the takeover's trials on the nodes, and throws if one fails, unless the command is forced. The agents must not
 * take keepalived's addresses, or the proxy that runs now, for those of a stranger.
 */
async function checkHosts(session: Session, state: ClusterState, takeover: Takeover): Promise<void> {
  const { proxy, units } = takeover;
  const configuration = withTakeover(state.revision.configuration, takeover);
  const after = withConfiguration(state, configuration);
  const network = units
    .flatMap(primitivesOf)
    .filter(({ agent }) => isAddressAgent(agent) || traitsOf(agent).role === "route");
  const trials = planTrials(state, after, Date.now()).trials.flatMap((trial): Trial[] => {
    if (network.some(({ id }) => id === trial.resource)) return [{ ...trial, proposal: { isStrict: true } }];
    if (trial.resource !== proxy?.clone.child.id) return [];
    // Even a preview tries the proxy, because root already runs this program with this file.
    const replaces = proxy.restarted.includes(trial.node) ? proxy.program : undefined;
    const servedAddresses = addressesIn(units.filter(({ id }) => proxy.served.includes(id)));
    return [{ ...trial, proposal: { isStrict: true, replaces, servedAddresses } }];
  });
  const results = await runTrials(session, trials);
  await printTrials(session, { before: state, after, results }, true);
  const failed = sortedKeys(state.membership.nodes).filter(
    (node) =>
      state.status.nodes[node]?.state !== "member" || results.some((each) => each.node === node && !isProven(each)),
  );
  if (failed.length > 0 && !session.options.force)
    throw unsafe(
      `the checks failed on ${failed.join(", ")}; nothing was changed. Repair that, and run the command again`,
    );
}

async function takeOverAddresses(steps: Steps, takeover: Takeover): Promise<void> {
  const { hosts, units, proxy, additions } = takeover;
  const nodes = hosts.map(({ node }) => node);
  const resources = additions.resources.filter(({ id }) => id !== proxy?.clone.id);
  const checks = usingAgent(resources, "check");
  const notifiers = usingAgent(resources, "notify");
  const services = resources.filter((each) => ![...checks, ...notifiers, ...units].includes(each));
  const allBut = (added: readonly Resource[]) => idsIn(additions.resources.filter((each) => !added.includes(each)));
  const start = async (added: readonly Resource[], awaited: readonly Resource[]) => {
    await steps.configure((current) => withTakeover(current, takeover, allBut(added)));
    return steps.settle((state) => {
      requireNoFailedStart(state, awaited);
      return describeStopped(state, awaited);
    });
  };

  if (checks.length > 0) steps.session.info("starting the checks");
  await start(checks, checks);
  await steps.waitFor((state) => {
    const configuration = withTakeover(state.revision.configuration, takeover, allBut(resources));
    const placed = locations(
      forecast({ ...state, revision: { ...state.revision, configuration } }, [], Date.now()).view,
    );
    const stopped = units.flatMap(primitivesOf).find(({ id }) => !placed.get(id)?.active.length);
    const cause = describeFailingChecks(state, checks) || "the nodes are in standby";
    return stopped && `the cluster would not run ${stopped.id} on any node: ${cause}`;
  });

  steps.session.info(`stopping keepalived on ${nodes.join(", ")}`);
  await steps.changeHosts(nodes, "retire", "keepalived");
  if (services.length > 0) await start([...checks, ...services], services);
  steps.session.info("adopting the addresses");
  await start(resources, units);
  await clearProbeFailures(steps, units);
}

/**
 * Cleans up the resources whose probe has failed. An address on keepalived's virtual interface (`use_vmac`) fails its
 * probe, and recovers on the real interface.
 */
async function clearProbeFailures(steps: Steps, units: readonly Resource[]): Promise<void> {
  const { status } = await steps.session.state();
  const records = Object.values(status.nodes).flatMap(({ operations }) => Object.values(operations));
  for (const { id } of units.flatMap(primitivesOf)) {
    const hasFailed = records.some(({ resource, rc }) => resource === id && rc === OcfRc.error);
    if (hasFailed) await steps.request({ kind: "cleanup", resource: id, isAutomatic: true });
  }
}

/**
 * Puts the proxy under the cluster's control, one node at a time. The nodes without addresses go first, which saves a
 * move.
 */
async function takeOverProxy(steps: Steps, takeover: Takeover, proxy: ProxyTakeover) {
  const { program, clone, served, ties, restarted } = proxy;
  const { session } = steps;
  const initial = await session.state();
  const load = (node: string) => served.filter((id) => runningNodes(initial, id).includes(node)).length;
  const nodes = takeover.hosts.map(({ node }) => node).sort((a, b) => load(a) - load(b));
  for (const [index, node] of nodes.entries()) {
    const banFrom = (first: number) => ({ kind: "ban", resources: [clone.id], nodes: nodes.slice(first) }) as const;
    const listeners = async () => (await inspectHost(session, node)).programs[program].listeners;
    const expected = await listeners();
    const needsRestart = restarted.includes(node);
    session.info(needsRestart ? `restarting ${program} on ${node} as a resource` : `adopting ${program} on ${node}`);
    if (needsRestart) {
      await steps.evacuate(served, [node], banFrom(index));
      await steps.changeHosts([node], "retire", program);
    }
    const avoid = { kind: "avoid", resources: needsRestart ? served : [], nodes: [node] } as const;
    await steps.configure((current) => withTakeover(current, takeover, ties), avoid, banFrom(index + 1));
    await steps.settle((state) => {
      requireNoFailedStart(state, [clone]);
      return isHealthy(state, clone, node) ? undefined : `${program} does not run on ${node}`;
    });
    const actual = await listeners();
    const lost = expected.filter((each) => !actual.includes(each));
    if (lost.length > 0)
      throw new CommandError(
        ExitCode.error,
        `${program} on ${node} no longer listens on ${lost.join(", ")}: it ran with other options or an older configuration`,
      );
  }
  await steps.configure((current) => withTakeover(current, takeover));
}

async function requireComplete(steps: Steps, takeover: Takeover, holdings: readonly NodeHoldings[]): Promise<void> {
  const { units, proxy } = takeover;
  await steps.settle(async (state) => {
    const hosts = await inspectHosts(steps.session, state);
    for (const program of ["keepalived", ...(proxy ? [proxy.program] : [])] as const) {
      const host = hosts.find(({ programs }) => programs[program].commands.length > 0);
      if (host) throw new CommandError(ExitCode.error, `something has started ${program} on ${host.node} again`);
    }
    const address = placesIn(units).find((each) => holdersOf(hosts, each).length !== 1)?.address;
    const unserved = describeStopped(state, units) ?? (address && `${address} is not on exactly one node`);
    return unserved ?? describeLostRoute(steps.session, state, units, holdings);
  });
  for (const { node } of takeover.hosts) {
    const [address] = await findDuplicates(steps.session, node, addressesIn(units));
    if (address)
      throw new CommandError(
        ExitCode.error,
        `another machine answers for ${address}: stop its keepalived, or add it to the cluster`,
      );
  }
}

function describeStopped(state: ClusterState, resources: readonly Resource[]): string | undefined {
  const stopped = resources.find((resource) => !isHealthy(state, resource));
  const cause = stopped && describeFailingChecks(state, state.revision.configuration.resources);
  return stopped && `${stopped.id} does not run${cause ? `: ${cause}` : ""}`;
}

/** Returns "" if none of the checks among the resources fails. */
function describeFailingChecks({ status }: ClusterState, resources: readonly Resource[]): string {
  const failures = resources.flatMap(primitivesOf).flatMap(({ id }) =>
    Object.entries(status.nodes).flatMap(([node, { conditions }]) => {
      const { state, reason, output } = conditions?.checks[id] ?? {};
      return state === "failing" ? `${id} fails on ${node} (${[reason, output].filter(Boolean).join(": ")})` : [];
    }),
  );
  return failures.join(", ");
}

function usingAgent(resources: readonly Resource[], type: string): Resource[] {
  return resources.filter((resource) => primitivesOf(resource).every(({ agent }) => agent.type === type));
}

function reportResult(
  session: Session,
  state: ClusterState,
  { units, proxy, additions }: Takeover,
  compared: readonly string[],
  advice: readonly string[],
) {
  const model = buildStatusModel(state, Date.now());
  const conf = proxy && (effectiveValues(proxy.clone.child.params).conf ?? DEFAULT_CONFIGURATIONS[proxy.program]);
  session.print([
    ...units.map((unit) => `${runningNodes(state, unit.id)} serves ${addressesIn([unit]).join(", ") || unit.id}.`),
    ...(proxy ? [`${proxy.program} runs on ${runningNodes(state, proxy.clone.id).join(", ")}.`] : []),
    ...compared,
    "",
    ...section("Next steps:", [
      ...additions.resources.flatMap(primitivesOf).flatMap(({ id }) => suggestPrimaryCheck(model, id) ?? []),
      ...advice,
      "Watch the cluster: crm_mon",
      ...(proxy && conf
        ? [`Keep the proxy's configuration the same on all nodes: ${manageCommand(state, proxy.clone.child.id)}`]
        : []),
      "Go back: crm setup to-keepalived",
    ]).slice(0, -1),
  ]);
}
