/**
 * The steps of a scenario: one handler per verb, from the step's arguments to its output lines.
 *
 * Setup and time
 *   cluster NODE[:VOTES]... [token=1s] [boot=10s|never] [seed=1] [links=1] [QUORUM-OPTION[=VALUE]]...
 *           [off=NODE,...]                    nodes that stay powered off at first
 *           [later=NODE,...]                  machines that are not members yet, and stay powered off
 *           [watchdog=5s] [no_watchdog=NODE,...]
 *           [reboot=off]                      the nodes have no `reboot` command
 *           [scheduler=20ms]                  the duration of a scheduler run
 *           [name=sim] [etcd=on]              several clusters share the time and etcd
 *   site NAME                                 the next steps apply to this cluster; at first, to the last one
 *   config                                    body: crm lines; preloaded before the first run, later loaded
 *   quorate.yaml NODE... [nodes=NODE,...]     body: crm lines; the file that the next daemons of these nodes read
 *   run until=idle [within=120s] | for=5s     prints the trace
 *   repeat COUNT                              body: steps without bodies
 *
 * Machines and daemons
 *   crash NODE... | boot NODE...              cut or restore power
 *   boot-if-off NODE...                       for machines that fencing may have booted already
 *   kill NODE... | restart NODE...            kill or start the daemon only
 *   shutdown NODE...                          stop the daemon cleanly
 *   upgrade NODE... down=5s|forever           announce a restart; the next daemon starts this long after the exit
 *   freeze NODE... | thaw NODE...             stop or continue the daemon; the machine's clocks keep running
 *   pause NODE... | resume NODE...            suspend or resume a VM, with all its clocks, timers and agents
 *   slow-loop NODE lag=300ms                  delay each input; lag=0s ends this
 *   hang NODE disk|executor|messages          until `release NODE COMPONENT`, or until the daemon exits
 *   shortage NODE descriptors|memory|processes|none       no operation can begin; a power cut ends it too
 *   disk NODE full|ok|sync=500ms
 *   disk NODE lost|restored=60s|damaged=history|damaged=epoch      only while no daemon runs
 *   clock NODE rate=1.01|wall=-3600s|reset    reset: set the wall clock to 1970
 *   slew NODE fast|slow|off                   run its clock and timers 8.33 % fast or slow, as chrony may
 *   watchdog NODE broken
 *   sbd NODE... disks=PATH,...|none [watchdog=off]        what the daemon finds; fence agents always reset the node
 *   gate works|broken|flushed [NODE...] [delay=50ms]      the lease gate; see world/lease-gate.ts
 *
 * Network (PATH is a->b, a<->b or a node, and by default all paths; link=1 selects one link)
 *   partition a b | c
 *   heal
 *   cut PATH | repair PATH
 *   loss 30% [PATH] [only=udp|tcp]            TCP stalls until a retransmission arrives
 *   duplicate 30% [PATH] | delay 50ms [PATH] | jitter 50ms [PATH]
 *   tcp drop|reset|mtu|open [PATH]            heartbeats still pass
 *   black-hole [PATH]                         large messages are lost, but hellos and keepalives pass
 *   message-delay 2s [PATH]                   heartbeats are not delayed
 *   reset NODE...                             peers see its connections closed, but the daemon lives
 *   link-down NODE LINK | link-up NODE LINK   one interface
 *   address NODE ADDRESS                      add an address to the machine
 *   segment detach|attach NODE...             the clients' network, which is separate from the cluster's links
 *   replug NODE                               the node loses its carrier on that network briefly, and is detached
 *   carrier lost|ok NODE...                   whether the node has a carrier on that network
 *   listen PORT...                            the ports of all servers, which enables the address probe
 *   ports blocked|filtered|deaf NODE...       its firewall drops packets to them, or only those to a virtual address; nothing listens
 *                                             (only=PORT,... spares the other ports)
 *   ports busy|open NODE...                   some clients still get through; the end of all four
 *   foreign-host add|remove ADDRESS...        a host outside the cluster has these addresses too
 *   no-gateway                                that network has no gateway
 *   segment-loss 30% NODE                     the node loses packets on that network
 *   gateway lost|ok NODE...                   whether the node reaches the gateway of that network
 *   witness cut NODE... | repair [NODE...] | delay 50ms [NODE...]
 *   witness kill|crash|start|rate=1.01        its process, power and clock
 *
 * etcd (see world/etcd.ts; NODE... is by default all nodes of the cluster)
 *   etcd running|stopped|powered-off|no-leader
 *   etcd ok|cut|lose-responses|hold-requests|stale-leader|authentication|certificate|permission [NODE...]
 *   etcd delay 50ms [NODE...]
 *   etcd full|not-full | revoke-leases | delete PREFIX | snapshot | restore [new-id]
 *   etcd keys [PREFIX] | revision             output
 *
 * The provider of an ocf:quorate:provider-vip (see world/provider.ts)
 *   provider works|fails|hangs|refuses|locked [NODE...]   what the calls of these nodes meet; by default, of all
 *   provider stalls|ignores [NODE...]                     their `assign` hangs, or is accepted; it has no effect
 *   provider lags 20s [old|new...]                        so long after each switch, readings follow this pattern
 *   provider late 20s | lost-call | lost-reply            the fate of the next `assign` that the API accepts
 *   provider console ADDRESS NODE|outside|nobody          an assignment that the cluster has not asked for
 *   provider takes 1s                         the time from an accepted call to its effect
 *   provider queues                           from now on, a call that has yet to take effect does not lock the address
 *   provider token TEXT                       the API refuses every other token
 *   provider driver assign [owner] [ready]    the operations that the driver implements; by default, all
 *   provider | provider calls                 output: where each address is delivered and active; the calls so far
 *
 * Agents and fence devices (the op- verbs also take [on NODE] [times=1])
 *   op-fail RSC OP rc=7 [leaves=running] | op-hang RSC OP [leaves=running]
 *   op-lie RSC OP rc=0 | op-slow RSC OP takes=5s | op-conflict RSC OP
 *   kill-resource RSC on NODE [silent|address]
 *   precondition RSC missing|misjudged|met NODE... [event=none]     misjudged: only the readiness test fails
 *   shared-disk sound|missing|cloned|mounted|silent NODE...   what the test of a new mount finds; see world/shared-disk.ts
 *   health CHECK passes|fails|hangs|taken NODE...   the service that a check tests; hangs: until its stop; taken: by a stranger
 *   checks                                    the results in the DC's status
 *   attribute NODE NAME [VALUE] [delay=5s]    set or delete a transient attribute, as an agent would
 *   fence-device NAME [takes=5s] [works|fails|hangs|lies|late=30s]
 *
 * Managed files (see world/files.ts for the words in TEXT that cause failures)
 *   crm file push ID RSC PATH=TEXT...         also: crm file rollback|repair ID PATH, crm file unregister PATH
 *   file NODE PATH TEXT                       edit a file by hand
 *   file NODE read-only|writable              whether managed files can be installed
 *   file NODE store-full|store-free           whether contents can be stored
 *   files                                     the last outcome, each node's files, and what has not converged
 *
 * The fuzzer's steps
 *   fault KIND FIELD=VALUE... [for=5s]        any fault of faults/fault.ts; see faults/fault-step.ts
 *   check convergence                         end all faults, then check S5 and S9; see checks/recovery.ts
 *   alerts                                    from now on, send the messages about the verdict, and judge them
 *   receiver-cut NODE...                      their deliveries of those messages fail, until `check alerts`
 *   check no-alarm                            require that those messages have raised no alarm
 *   check alerts                              check convergence, and require a message that the faults are over
 *   check never-fenced                        require that no node was fenced
 *   check maintenance                         begin a maintenance, drop the address, and require its return
 *   check placement                           fail checks or backends on some nodes and on all, and follow the address
 *   check planned                             run planned commands, and compare each with its prediction and its wait
 *   check cables                              pull a cable or fail a switch, and judge the service while that lasts
 *   check sick-node                           freeze the disk or the executor of a node, and follow the address
 *   check slow-holder                         let the leases of one node or of all lapse, and follow the address
 *   check standbys                            damage the ports of nodes, and judge the warnings, moves and forecasts
 *   check provider                            let the provider and the nodes fail, and judge repairs, status and calls
 *   check provider-calls                      require that the calls to the provider so far are within their limit
 *   check assessment                          compare the status with what clients see, before and after a loss
 *   check partial-failure|service-recovery|sound-majority|resumed-node|availability|returning-nodes|removed-nodes
 *                                             in a new cluster: inject faults drawn from the seed; see checks/
 *
 * Commands
 *   crm ... [via=NODE]                        see commands.ts
 *   join NODE ADDRESS                         redeem a join token and replace the state and file of NODE; then boot it
 *   write NAME [via=NODE]                     a configuration write that the S2 invariant tracks
 *   write NUMBER resource=RSC [via=NODE]      the same in a resource; it also detects a write that is applied twice
 *   confirm-if-off NODE                       `crm node clearstate`, but only if the machine really is off
 *   force-if-off NODE... via=NODE             `crm cluster quorum force`, but only if these machines really are off
 *   retries                                   from now on, commands retry like the real client
 *
 * Output
 *   status                                    each DC's node states, and what really runs on the nodes
 *   holders RSC                               where the resource really runs
 *   outage RSC for=5s [max=3s]                run without a trace, and show for how long no node answered for it
 *   served RSC for=5s                         like `run`, then the nodes that clients reached at the address
 *   reported NODE                             the faults and resources in the node's status report
 *   mismatches NODE                           the nodes and settings that its status reports as different
 *   history NODE                              the revisions on its disk, newest first
 *   fencing NODE                              its fencing history, newest first
 *   journal NODE                              its new journal entries, and the nodes with an identical journal
 *   notifications NODE                        the clone notifications since the last such step
 *   sites TICKET                              the sites at which dependents of the ticket really are active
 *   witness                                   the view that holds the witness's votes
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import { nodeIdsByName, type QuorumOptions } from "../../src/core/cib/membership/membership-config.js";
import { QUORUM_OPTIONS, readQuorumOptions } from "../../src/core/cib/options/quorum-options.js";
import { buildHistory, findOrphans } from "../../src/core/cib/revisions/history.js";
import { formatVersion } from "../../src/core/cib/revisions/revision.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import { type NodeName, sortedKeys, sortedNames } from "../../src/core/model/names.js";
import { SHORTAGES } from "../../src/core/model/shortage.js";
import { storedText } from "../../src/core/model/trace.js";
import { currentView, instanceViews } from "../../src/core/resources/scheduler/current.js";
import { checkAssessment } from "../checks/assessment.js";
import { checkAvailability } from "../checks/availability.js";
import { checkCables } from "../checks/cables.js";
import { dcStates } from "../checks/convergence.js";
import { checkLiveness } from "../checks/liveness.js";
import { checkMaintenance } from "../checks/maintenance.js";
import { checkNeverFenced } from "../checks/never-fenced.js";
import { checkPlacement } from "../checks/placement.js";
import { checkPlanned } from "../checks/planned.js";
import { checkProvider, checkProviderCalls } from "../checks/provider.js";
import { checkRecovery } from "../checks/recovery.js";
import { checkRemovedNodes } from "../checks/removed-nodes.js";
import { checkResumedNode } from "../checks/resumed-node.js";
import { checkReturningNodes } from "../checks/returning-nodes.js";
import { checkServiceRecovery } from "../checks/service-recovery.js";
import { checkSickNode } from "../checks/sick-node.js";
import { checkSlowHolder } from "../checks/slow-holder.js";
import { checkSoundMajority } from "../checks/sound-majority.js";
import { checkStandbys } from "../checks/standbys.js";
import { parseFaultStep } from "../faults/fault-step.js";
import { directedPairs } from "../faults/injector.js";
import { MAX_SLEW } from "../world/clock.js";
import { HANGING_COMPONENTS } from "../world/hanging-component.js";
import { HEALTH_STATES } from "../world/health-checks.js";
import { redeemJoinToken } from "../world/joining.js";
import { GATE_CONDITIONS } from "../world/lease-gate.js";
import { type Link, LOSS_SCOPES, TCP_CONDITIONS } from "../world/network.js";
import { membershipConfig } from "../world/options.js";
import { DAMAGES } from "../world/ports.js";
import { type AgentFault, PRECONDITIONS } from "../world/resources.js";
import { DISK_CONDITIONS } from "../world/shared-disk.js";
import type { World } from "../world/world.js";
import { commandRequest, configurationRequest, isConfigurationChange } from "./commands.js";
import { controlEtcd } from "./etcd-verbs.js";
import { changeFile, formatFiles } from "./file-verbs.js";
import { formatEntry } from "./journal-text.js";
import { controlProvider } from "./provider-verbs.js";
import { requireDuration, type Scenario } from "./scenario.js";

export type ParseConfiguration = (
  lines: readonly string[],
  nodeIds: Readonly<Record<NodeName, number>>,
) => Configuration;

/** The arguments of a step: positional ones in order, and `name=value` ones by name. */
interface Arguments {
  readonly positional: readonly string[];
  readonly named: ReadonlyMap<string, string>;
  readonly body: readonly string[];
}

type Handler = <State>(scenario: Scenario<State>, args: Arguments) => readonly string[] | undefined;

export function runVerb<State>(
  scenario: Scenario<State>,
  verb: string,
  words: readonly string[],
  body: readonly string[],
  parse: ParseConfiguration,
): readonly string[] {
  const named = new Map<string, string>();
  const positional: string[] = [];
  for (const word of words) {
    const match = /^([a-z_]+)=(.*)$/.exec(word);
    if (match?.[1] && verb !== "crm") named.set(match[1], match[2] ?? "");
    else positional.push(word);
  }
  if (verb === "config") return configure(scenario, body, parse);
  if (verb === "quorate.yaml") return writeNodeFiles(scenario, { positional, named, body }, parse);
  if (verb === "fault") return injectFault(scenario, words);
  if (verb === "check") return runCheck(scenario, requireArgument(positional, 0), parse);
  if (verb === "repeat") return repeat(scenario, Number(requireArgument(words, 0)), body, parse);
  const handler = HANDLERS[verb];
  if (!handler)
    throw new RangeError(
      `unknown verb ${verb}; use one of: check, config, fault, repeat, ${sortedKeys(HANDLERS).join(", ")}`,
    );
  return handler(scenario, { positional, named, body }) ?? [];
}

function repeat<State>(
  scenario: Scenario<State>,
  times: number,
  body: readonly string[],
  parse: ParseConfiguration,
): readonly string[] {
  const steps = body.map((line) => line.split(/\s+/));
  return Array.from({ length: times }, () =>
    steps.flatMap(([verb = "", ...words]) => runVerb(scenario, verb, words, [], parse)),
  ).flat();
}

function injectFault<State>({ world, faults }: Scenario<State>, words: readonly string[]): readonly string[] {
  const { fault, durationMs } = parseFaultStep(words);
  const log = (text: string) => world.record("", { name: "world.fault", level: "debug", fields: {}, text });
  log(`fault begins: ${words.join(" ")}`);
  faults.begin(fault);
  if (durationMs === 0) return [];
  faults.endAfter(durationMs, fault, () => log(`fault ends: ${words.join(" ")}`));
  return [];
}

const CHECKS = {
  convergence: checkRecovery,
  "never-fenced": checkNeverFenced,
  maintenance: checkMaintenance,
  "partial-failure": checkLiveness,
  "service-recovery": checkServiceRecovery,
  "sound-majority": checkSoundMajority,
  "resumed-node": checkResumedNode,
  "removed-nodes": checkRemovedNodes,
  "returning-nodes": checkReturningNodes,
  availability: checkAvailability,
  placement: checkPlacement,
  planned: checkPlanned,
  cables: checkCables,
  "slow-holder": checkSlowHolder,
  "sick-node": checkSickNode,
  standbys: checkStandbys,
  assessment: <State>(world: World<State>) => checkAssessment(world),
  provider: <State>(world: World<State>, _faults: unknown, runStep: (line: string) => void) =>
    checkProvider(world, runStep),
  "provider-calls": checkProviderCalls,
};

function runCheck<State>(scenario: Scenario<State>, text: string, parse: ParseConfiguration): readonly string[] {
  const name = oneOf([...(Object.keys(CHECKS) as (keyof typeof CHECKS)[]), "alerts", "no-alarm"], text);
  scenario.begin();
  if (name === "alerts") scenario.alerts.requireAllClear(scenario.faults);
  else if (name === "no-alarm") scenario.alerts.requireNoAlarm();
  else CHECKS[name](scenario.world, scenario.faults, (line) => repeat(scenario, 1, [line], parse));
  return [];
}

const HANDLERS: Readonly<Record<string, Handler>> = {
  cluster: (scenario, args) => createCluster(scenario, args),
  alerts: (scenario) => scenario.startAlerts(),
  "receiver-cut": ({ alerts, world }, { positional }) =>
    forEachNode(positional, (node) => alerts.receiver.unreachableFrom.add(world.machine(node).name)),
  mismatches: ({ world }, { positional }) =>
    (world.reportOf(requireArgument(positional, 0))?.mismatches ?? []).map(
      ({ node, setting }) => `${node}: ${setting}`,
    ),
  run: (scenario, { named }) =>
    named.get("until") === "idle"
      ? scenario.runUntilIdle(requireDuration(named.get("within") ?? "120s"))
      : scenario.runFor(requireDuration(requireNamed(named, "for"))),
  "confirm-if-off": ({ world }, { positional }) =>
    forEachNode(positional, (node) => {
      const via = world.machines.find(({ daemon }) => daemon && !daemon.frozen)?.name;
      if (via && !world.machine(node).powered) world.request(via, `confirm ${node}`, { kind: "confirm-fenced", node });
    }),
  "force-if-off": ({ world }, { positional: nodes, named }) => {
    if (nodes.some((node) => world.machine(node).powered)) return world.skip("forced quorum", "a missing node is on");
    world.request(requireNamed(named, "via"), "force quorum", { kind: "force-quorum", nodes, comment: "force quorum" });
    return [];
  },
  "boot-if-off": ({ world }, { positional }) =>
    forEachNode(positional, (node) => {
      if (!world.machine(node).powered) world.boot(node);
    }),
  crash: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.crash(node)),
  boot: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.boot(node)),
  kill: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.killDaemon(node)),
  restart: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.startDaemon(node)),
  reset: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.resetConnections(node)),
  freeze: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.freeze(node)),
  thaw: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.thaw(node)),
  pause: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.pause(node)),
  resume: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.resume(node)),
  slew: ({ world }, { positional }) => {
    const direction = oneOf(["fast", "slow", "off"], requireArgument(positional, 1));
    const rate = { fast: 1 + MAX_SLEW, slow: 1 - MAX_SLEW, off: 1 }[direction];
    return withoutOutput(() => world.changeClockRate(requireArgument(positional, 0), rate));
  },
  "slow-loop": (scenario, { positional, named }) =>
    withoutOutput(() =>
      scenario.world.slowDown(requireArgument(positional, 0), requireDuration(requireNamed(named, "lag"))),
    ),
  upgrade: (scenario, { positional, named }) => {
    const down = requireNamed(named, "down");
    const downMs = down === "forever" ? Number.POSITIVE_INFINITY : requireDuration(down);
    return forEachNode(positional, (node) => scenario.world.upgrade(node, downMs));
  },
  shutdown: (scenario, { positional }) => forEachNode(positional, (node) => scenario.world.shutdown(node)),
  partition: (scenario, { positional }) => partition(scenario, positional),
  heal: (scenario) => withoutOutput(() => scenario.world.heal()),
  cut: (scenario, args) => setLinks(scenario, args, args.positional[0], { cut: true }),
  repair: (scenario, args) => setLinks(scenario, args, args.positional[0], { cut: false }),
  loss: (scenario, args) =>
    setLinks(scenario, args, args.positional[1], {
      loss: parsePercentage(args.positional[0]),
      lossAffects: oneOf(LOSS_SCOPES, args.named.get("only") ?? "all"),
    }),
  duplicate: (scenario, args) =>
    setLinks(scenario, args, args.positional[1], { duplication: parsePercentage(args.positional[0]) }),
  delay: (scenario, args) =>
    setLinks(scenario, args, args.positional[1], { delayMs: requireDuration(requireArgument(args.positional, 0)) }),
  jitter: (scenario, args) =>
    setLinks(scenario, args, args.positional[1], { jitterMs: requireDuration(requireArgument(args.positional, 0)) }),
  tcp: (scenario, args) =>
    setLinks(scenario, args, args.positional[1], { tcp: oneOf(TCP_CONDITIONS, requireArgument(args.positional, 0)) }),
  "black-hole": (scenario, args) => setLinks(scenario, args, args.positional[0], { dropsLargeMessages: true }),
  "message-delay": (scenario, args) =>
    setLinks(scenario, args, args.positional[1], {
      messageDelayMs: requireDuration(requireArgument(args.positional, 0)),
    }),
  hang: (scenario, { positional }) => withoutOutput(() => setHanging(scenario, positional, true)),
  release: (scenario, { positional }) => withoutOutput(() => setHanging(scenario, positional, false)),
  shortage: (scenario, { positional }) =>
    withoutOutput(() => {
      const lacking = oneOf([...SHORTAGES, "none"] as const, requireArgument(positional, 1));
      scenario.world.machine(requireArgument(positional, 0)).shortage = lacking === "none" ? undefined : lacking;
    }),
  reported: (scenario, { positional }) => formatReport(scenario, requireArgument(positional, 0)),
  address: (scenario, { positional }) =>
    withoutOutput(() =>
      scenario.world.machine(requireArgument(positional, 0)).extraAddresses.push(requireArgument(positional, 1)),
    ),
  "link-down": (scenario, { positional }) =>
    withoutOutput(() =>
      scenario.world.setInterface(requireArgument(positional, 0), Number(requireArgument(positional, 1)), "down"),
    ),
  "link-up": (scenario, { positional }) =>
    withoutOutput(() =>
      scenario.world.setInterface(requireArgument(positional, 0), Number(requireArgument(positional, 1)), "up"),
    ),
  gate: (scenario, args) => withoutOutput(() => changeGate(scenario, args)),
  outage: (scenario, { positional, named }) =>
    scenario.measureOutage(
      requireArgument(positional, 0),
      requireDuration(requireNamed(named, "for")),
      requireDuration(named.get("max") ?? requireNamed(named, "for")),
    ),
  disk: (scenario, args) => changeDisk(scenario, args),
  clock: (scenario, args) => changeClock(scenario, args),
  "fence-device": (scenario, args) => fenceDevice(scenario, args),
  "op-fail": (scenario, args) =>
    injectAgentFault(scenario, args, { kind: "fails", rc: exitCode(args), leavesRunning: leavesRunning(args) }),
  "op-conflict": (scenario, args) =>
    injectAgentFault(scenario, args, {
      kind: "fails",
      rc: 1,
      leavesRunning: false,
      isAddressConflict: true,
    }),
  "op-hang": (scenario, args) =>
    injectAgentFault(scenario, args, { kind: "hangs", leavesRunning: leavesRunning(args) }),
  "op-lie": (scenario, args) => injectAgentFault(scenario, args, { kind: "lies", rc: exitCode(args) }),
  "op-slow": (scenario, args) =>
    injectAgentFault(scenario, args, { kind: "slow", takesMs: requireDuration(requireNamed(args.named, "takes")) }),
  "kill-resource": (scenario, { positional }) => {
    const [resource = "", on, node = "", failure = "process"] = positional;
    if (on !== "on" || (failure !== "process" && failure !== "silent" && failure !== "address")) {
      throw new RangeError("usage: kill-resource RSC on NODE [silent|address]");
    }
    scenario.world.killResource(node, resource, failure);
    return [];
  },
  precondition: (scenario, { positional, named }) => {
    const resource = requireArgument(positional, 0);
    const state = oneOf(PRECONDITIONS, requireArgument(positional, 1));
    const silent = named.get("event") === "none";
    return forEachNode(positional.slice(2), (node) => scenario.world.setPrecondition(node, resource, state, silent));
  },
  health: ({ world }, { positional }) => {
    const check = requireArgument(positional, 0);
    const health = oneOf(HEALTH_STATES, requireArgument(positional, 1));
    return forEachNode(positional.slice(2), (node) => world.machine(node).resources.checks.setHealth(check, health));
  },
  checks: ({ world }) =>
    Object.entries(dcStates(world)[0]?.status.nodes ?? {}).flatMap(([node, { conditions, attributes }]) =>
      Object.entries(conditions?.checks ?? {}).map(([id, { state, attribute }]) => {
        return `${node}: ${id} ${state}${attribute ? `, ${attribute.name}=${attributes[attribute.name]}` : ""}`;
      }),
    ),
  etcd: (scenario, { positional }) => controlEtcd(scenario, positional),
  "shared-disk": ({ world }, { positional: [word, ...nodes] }) => {
    const condition = DISK_CONDITIONS.find((each) => each === word);
    if (!condition) throw new RangeError(`unknown condition "${word}"; use one of: ${DISK_CONDITIONS.join(", ")}`);
    return forEachNode(nodes, (node) => world.sharedDisks.set(node, condition));
  },
  provider: ({ world }, { positional }) => controlProvider(world, positional),
  site: (scenario, { positional }) => withoutOutput(() => scenario.selectWorld(requireArgument(positional, 0))),
  sites: ({ world }, { positional }) => {
    const sites = world.environment.siteInvariant.activeSites(requireArgument(positional, 0));
    return sites.length > 0 ? sites.map(({ site, instances }) => `${site}: ${instances.join(", ")}`) : ["none"];
  },
  witness: (scenario, args) => controlWitness(scenario, args),
  watchdog: (scenario, { positional }) =>
    withoutOutput(() => breakWatchdog(scenario, requireArgument(positional, 0), requireArgument(positional, 1))),
  sbd: (scenario, { positional, named }) => {
    const disks = requireNamed(named, "disks").split(",");
    const sbd = { disks: disks.map((path) => ({ paths: [path] })), hasWatchdog: named.get("watchdog") !== "off" };
    for (const node of positional) scenario.world.setMachineFacts(node, disks[0] === "none" ? {} : { sbd });
    return [];
  },
  crm: (scenario, { positional }) => crm(scenario, positional),
  join: (scenario, { positional }) => join(scenario, requireArgument(positional, 0), requireArgument(positional, 1)),
  attribute: (scenario, { positional, named }) => {
    const node = requireArgument(positional, 0);
    const name = requireArgument(positional, 1);
    const value = positional[2];
    const change = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
    const delayMs = named.get("delay");
    const request = { kind: "set-status-attributes", node, ...change } as const;
    scenario.world.request(node, `attribute ${name}=${value ?? ""}`, {
      ...request,
      ...(delayMs === undefined ? {} : { delayMs: requireDuration(delayMs) }),
    });
    return [];
  },
  retries: (scenario) => {
    scenario.world.clientsRetry = true;
    return [];
  },
  write: (scenario, { positional, named }) => {
    const node = commandNode(scenario, named.get("via"));
    const mark = requireArgument(positional, 0);
    const resource = named.get("resource");
    if (resource === undefined) scenario.world.writeMark(node, mark);
    else scenario.world.writeResourceMark(node, resource, Number(mark));
    return [];
  },
  file: (scenario, { positional }) => withoutOutput(() => changeFile(scenario, positional)),
  files: (scenario) => formatFiles(scenario),
  status: (scenario) => formatStatus(scenario),
  history: (scenario, { positional }) => formatHistory(scenario, requireArgument(positional, 0)),
  journal: (scenario, { positional }) => formatJournal(scenario, requireArgument(positional, 0)),
  notifications: (scenario, { positional }) => [
    ...scenario.world.machine(requireArgument(positional, 0)).resources.takeNotifications(),
  ],
  fencing: (scenario, { positional }) => formatFencingHistory(scenario, requireArgument(positional, 0)),
  segment: ({ world }, { positional: [change = "", ...nodes] }) =>
    setMembers(world.segment.detached, nodes, oneOf(["detach", "attach"], change) === "detach"),
  replug: ({ world }, { positional }) => withoutOutput(() => world.segment.replug(requireArgument(positional, 0))),
  carrier: ({ world }, { positional: [change = "", ...nodes] }) =>
    forEachNode(nodes, (node) => world.segment.setCarrier(node, oneOf(["lost", "ok"], change) === "ok")),
  listen: ({ world }, { positional }) =>
    withoutOutput(() => {
      world.segment.ports.listening = positional.map(Number);
    }),
  ports: ({ world }, { positional: [word = "", ...nodes], named }) => {
    const { ports } = world.segment;
    const change = oneOf([...DAMAGES, "busy", "open"] as const, word);
    return forEachNode(nodes, (node) => {
      if (change === "open") ports.repair(node);
      else if (change === "busy") ports.busy.add(node);
      else ports.damage(node, change, named.get("only")?.split(",").map(Number));
    });
  },
  "foreign-host": ({ world }, { positional: [change = "", ...addresses] }) =>
    setMembers(world.segment.ports.stolen, addresses, oneOf(["add", "remove"], change) === "add"),
  "no-gateway": ({ world }) =>
    withoutOutput(() => {
      world.segment.hasGateway = false;
    }),
  "segment-loss": ({ world }, { positional }) =>
    withoutOutput(() => world.segment.loss.set(requireArgument(positional, 1), parsePercentage(positional[0]))),
  gateway: ({ world }, { positional: [change = "", ...nodes] }) =>
    setMembers(world.segment.withoutGateway, nodes, oneOf(["lost", "ok"], change) === "lost"),
  served: (scenario, { positional, named }) =>
    watchServers(scenario, requireArgument(positional, 0), requireDuration(requireNamed(named, "for"))),
  holders: (scenario, { positional }) => {
    const resource = requireArgument(positional, 0);
    return [`${resource}: ${scenario.world.holders(resource).join(" ") || "none"}`];
  },
};

function setMembers(set: Set<NodeName>, nodes: readonly NodeName[], isMember: boolean): undefined {
  for (const node of nodes) {
    if (isMember) set.add(node);
    else set.delete(node);
  }
}

function watchServers<State>(scenario: Scenario<State>, resource: string, durationMs: number): readonly string[] {
  const { queue, segment } = scenario.world;
  let server = segment.server(resource);
  const changes = [server ?? "none"];
  const sample = (elapsed: number) => {
    if (elapsed < durationMs) queue.after(1, () => sample(elapsed + 1));
    if (server === segment.server(resource)) return;
    server = segment.server(resource);
    changes.push(`${server ?? "none"} from +${(elapsed / 1000).toFixed(1)}s`);
  };
  sample(0);
  const trace = scenario.runFor(durationMs);
  return [...trace, `${resource}: ${changes.join(", ")}`];
}

function createCluster<State>(scenario: Scenario<State>, { positional, named }: Arguments): undefined {
  const boot = named.get("boot") ?? "10s";
  const later = named.get("later")?.split(",") ?? [];
  const listed = positional.filter((word) => !Object.hasOwn(QUORUM_OPTIONS, word)).map((word) => word.split(":"));
  const initialNodes = listed.map(([name = ""]) => name);
  const nodes = [...initialNodes, ...later];
  const options = {
    seed: Number(named.get("seed") ?? 1 + scenario.worlds.length),
    name: named.get("name"),
    etcd: named.get("etcd") === "on",
    nodes,
    tokenMs: requireDuration(named.get("token") ?? "1s"),
    initialNodes,
    votes: Object.fromEntries(listed.flatMap(([name = "", votes]) => (votes ? [[name, Number(votes)]] : []))),
    quorum: parseQuorumOptions(positional, named, nodes),
    links: Number(named.get("links") ?? 1),
    ...(named.has("watchdog") ? { watchdogMs: requireDuration(requireNamed(named, "watchdog")) } : {}),
    withoutWatchdog: named.get("no_watchdog")?.split(",") ?? [],
    schedulerMs: requireDuration(named.get("scheduler") ?? "0s"),
    canReboot: named.get("reboot") !== "off",
    bootMs: boot === "never" ? Number.POSITIVE_INFINITY : requireDuration(boot),
  };
  scenario.createWorld(options, [...(named.get("off")?.split(",") ?? []), ...later]);
}

/** Reads the quorum options among the arguments of `cluster`. */
function parseQuorumOptions(
  positional: readonly string[],
  named: ReadonlyMap<string, string>,
  nodes: readonly NodeName[],
): QuorumOptions {
  const switches = positional
    .filter((word) => Object.hasOwn(QUORUM_OPTIONS, word))
    .map((word) => [word, "true"] as const);
  const values = [...named].filter(([name]) => Object.hasOwn(QUORUM_OPTIONS, name));
  const ids = Object.fromEntries(nodes.map((name, index) => [name, { id: index + 1 }]));
  const { options, problems } = readQuorumOptions(Object.fromEntries([...switches, ...values]), ids);
  if (problems.length > 0) throw new RangeError(problems.map(({ message }) => message).join("; "));
  return options;
}

function configure<State>(
  scenario: Scenario<State>,
  body: readonly string[],
  parse: ParseConfiguration,
): readonly string[] {
  const configuration = parse(body, nodeIdsByName(scenario.world.membership));
  if (!scenario.begun) scenario.preload(configuration);
  else {
    const request = {
      kind: "replace-configuration",
      configuration,
      comment: "load",
    } as const;
    scenario.world.request(commandNode(scenario), "crm configure load", request);
  }
  return [];
}

function writeNodeFiles<State>(
  { world }: Scenario<State>,
  { positional, named, body }: Arguments,
  parse: ParseConfiguration,
): readonly string[] {
  const listed = named.get("nodes")?.split(",");
  const membership = listed ? membershipConfig(world.options, listed) : world.membership;
  const configuration = parse(body, nodeIdsByName(membership));
  const content = { configuration, digest: JSON.stringify([Object.keys(membership.nodes), body]) };
  return forEachNode(positional, (node) => world.nodeFiles.set(node, { membership, content }));
}

function crm<State>(scenario: Scenario<State>, words: readonly string[]): readonly string[] {
  const via = words.find((text) => text.startsWith("via="))?.slice(4);
  const line = words.filter((text) => !text.startsWith("via="));
  const { world } = scenario;
  const node = commandNode(scenario, via);
  const request = isConfigurationChange(line) ? configurationRequest(line, world.stateOf(node)) : commandRequest(line);
  if (!request) return [`not sent: it does not apply to the configuration of ${node}`];
  world.request(node, `crm ${line.join(" ")}`, request);
  return [];
}

function join<State>(scenario: Scenario<State>, node: NodeName, address: string): readonly string[] {
  const [dc] = dcStates(scenario.world);
  if (!dc) return ["no DC"];
  redeemJoinToken(scenario.world, dc, { node, addresses: [address] });
  return [];
}

/** Returns the node that receives a command: `via`, or else the first one with a responsive daemon. */
function commandNode<State>(scenario: Scenario<State>, via?: NodeName): NodeName {
  if (via !== undefined) return via;
  const machine = scenario.world.machines.find(({ daemon }) => daemon && !daemon.frozen);
  if (!machine) throw new RangeError("no daemon is running to receive the command");
  return machine.name;
}

function partition<State>(scenario: Scenario<State>, words: readonly string[]): readonly string[] {
  const groups = words
    .join(" ")
    .split("|")
    .map((group) => group.trim().split(/\s+/));
  for (const node of groups.flat()) scenario.world.machine(node);
  const missing = scenario.world.options.nodes.filter((node) => !groups.flat().includes(node));
  if (missing.length > 0) throw new RangeError(`every node must be in a partition; missing: ${missing.join(" ")}`);
  scenario.world.network.partition(groups);
  return [];
}

/**
 * Applies a change to links, and returns no output. `path` is `a->b` for one direction, `a<->b` for both, a node for
 * all its links, or undefined for all links.
 */
function setLinks<State>(
  scenario: Scenario<State>,
  { named }: Arguments,
  path: string | undefined,
  change: Partial<Link>,
): readonly string[] {
  const { network, options } = scenario.world;
  const twoWay = path?.split("<->") ?? [];
  const oneWay = path?.split("->") ?? [];
  for (const node of twoWay.length > 1 ? twoWay : oneWay) scenario.world.machine(node);
  const linkNumber = named.get("link");
  for (const [from, to] of directedPairs(options.nodes)) {
    if (!matches(from, to)) continue;
    const links = linkNumber === undefined ? network.links(from, to) : [network.link(from, to, Number(linkNumber))];
    for (const link of links) Object.assign(link, change);
  }
  network.resume();
  return [];

  function matches(from: NodeName, to: NodeName): boolean {
    if (path === undefined) return true;
    if (twoWay.length > 1) return twoWay.includes(from) && twoWay.includes(to);
    if (oneWay.length > 1) return oneWay[0] === from && oneWay[1] === to;
    return path === from || path === to;
  }
}

function changeDisk<State>(scenario: Scenario<State>, { positional, named }: Arguments): undefined {
  const node = requireArgument(positional, 0);
  const { disk } = scenario.world.machine(node);
  if (positional[1] === "full") disk.full = true;
  if (positional[1] === "ok") disk.repair();
  if (positional[1] === "lost") scenario.world.corruptDisk(node, (target) => target.wipe());
  const age = named.get("restored");
  if (age !== undefined) scenario.world.corruptDisk(node, (target) => target.restore(requireDuration(age)));
  for (const file of ["epoch", "history"] as const) {
    if (named.get("damaged") === file) scenario.world.corruptDisk(node, (target) => target.damage(file));
  }
  const sync = named.get("sync");
  if (sync !== undefined) disk.syncMs = requireDuration(sync);
}

function changeClock<State>(scenario: Scenario<State>, { positional, named }: Arguments): undefined {
  const machine = scenario.world.machine(requireArgument(positional, 0));
  const wall = named.get("wall");
  if (wall !== undefined)
    machine.wallOffsetMs = (wall.startsWith("-") ? -1 : 1) * requireDuration(wall.replace(/^-/, ""));
  if (positional[1] === "reset") machine.resetWallClock();
  if (named.has("rate")) scenario.world.changeClockRate(machine.name, Number(requireNamed(named, "rate")));
}

function changeGate<State>({ world }: Scenario<State>, { positional: [name, ...nodes], named }: Arguments): void {
  const condition = GATE_CONDITIONS.find((each) => each === name);
  if (!condition) throw new RangeError(`usage: gate ${GATE_CONDITIONS.join("|")} [NODE...] [delay=50ms]`);
  const delayMs = requireDuration(named.get("delay") ?? "0ms");
  for (const node of nodes.length > 0 ? nodes : world.options.nodes) world.setGate(node, condition, delayMs);
}

function fenceDevice<State>(scenario: Scenario<State>, { positional, named }: Arguments): undefined {
  const device = scenario.world.devices.behaviour(requireArgument(positional, 0));
  const takes = named.get("takes");
  if (takes !== undefined) device.takesMs = requireDuration(takes);
  const late = named.get("late");
  if (late !== undefined) Object.assign(device, { mode: "late", lateMs: requireDuration(late) });
  for (const mode of ["works", "fails", "hangs", "lies"] as const) if (positional[1] === mode) device.mode = mode;
}

function breakWatchdog<State>(scenario: Scenario<State>, node: NodeName, failure: string): void {
  const { watchdog } = scenario.world.machine(node);
  if (!watchdog || failure !== "broken")
    throw new RangeError("usage: watchdog NODE broken (the node must have a watchdog)");
  watchdog.broken = true;
}

function injectAgentFault<State>(
  scenario: Scenario<State>,
  { positional, named }: Arguments,
  failure: AgentFault["failure"],
): readonly string[] {
  const [resource = "", operation = "", on, node] = positional;
  if (on !== undefined && on !== "on") throw new RangeError(`unexpected "${on}"; expected RSC OP [on NODE] [times=N]`);
  if (node !== undefined) scenario.world.machine(node);
  const times = Number(named.get("times") ?? 1);
  scenario.world.agentFaults.push({
    resource,
    operation,
    ...(node === undefined ? {} : { node }),
    times,
    failure,
  });
  return [];
}

function controlWitness<State>(scenario: Scenario<State>, { positional, named }: Arguments): readonly string[] {
  const { witness, options } = scenario.world;
  const rate = named.get("rate");
  if (rate !== undefined) witness.clockRate = Number(rate);
  const [action, ...words] = positional;
  const nodes = (named: readonly string[]) => (named.length > 0 ? named : options.nodes);
  switch (action) {
    case undefined:
      return rate === undefined ? witness.describe() : [];
    case "cut":
      return forEachNode(words, (node) => Object.assign(witness.link(node), { cut: true }));
    case "repair":
      return forEachNode(nodes(words), (node) => witness.repairLink(node));
    case "delay":
      return forEachNode(nodes(words.slice(1)), (node) =>
        Object.assign(witness.link(node), { delayMs: requireDuration(requireArgument(words, 0)) }),
      );
    case "kill":
    case "crash":
      return withoutOutput(() => witness.stop(action === "crash"));
    case "start":
      return withoutOutput(() => witness.start());
    default:
      throw new RangeError(
        `unknown witness action "${action}"; use one of: cut, repair, delay, kill, crash, start, rate=`,
      );
  }
}

/** Returns each DC's view of its nodes, with the resources that really run there. */
function formatStatus<State>(scenario: Scenario<State>): readonly string[] {
  const dcs = dcStates(scenario.world);
  if (dcs.length === 0) return ["no DC"];
  return dcs.flatMap((state) => [
    scenario.formatter.fields({
      dc: state.self,
      members: memberNames(state.view),
      votes: storedText(state.quorumNote),
    }),
    ...sortedKeys(state.status.nodes).map((node) => {
      const { active, promoted } = scenario.world.machine(node).resources;
      const running = sortedNames(active.keys()).map((resource) => {
        const activity = promoted.has(resource) ? "promoted" : active.get(resource);
        return activity === "started" ? resource : `${resource} (${activity})`;
      });
      return `${node}: ${[state.status.nodes[node]?.state, ...running].join(" ")}`;
    }),
  ]);
}

/** Returns one line for each revision on the node's disk, newest first as in `crm configure history`. */
function formatHistory<State>(scenario: Scenario<State>, node: NodeName): readonly string[] {
  const revisions = buildHistory(scenario.world.machine(node).disk.state.revisions);
  const orphans = findOrphans(revisions).map(({ revision }) => revision);
  const lines = revisions.map((revision) => {
    const { version, author, comment, previousMembership } = revision;
    const flags = { joint: previousMembership && true, orphaned: orphans.includes(revision) || undefined };
    return scenario.formatter.event(formatVersion(version), { author, ...flags, comment: storedText(comment) });
  });
  return lines.reverse();
}

function forEachNode(nodes: readonly NodeName[], action: (node: NodeName) => void): readonly string[] {
  if (nodes.length === 0) throw new RangeError("a node name is missing");
  for (const node of nodes) action(node);
  return [];
}

function formatJournal<State>(scenario: Scenario<State>, node: NodeName): readonly string[] {
  const { world } = scenario;
  const entries = world.journalOf(node);
  const identicalMachines = world.machines.filter(
    ({ daemon, name }) => daemon && deepEqual(world.journalOf(name), entries),
  );
  const text = identicalMachines.map(({ name }) => name).join(" ") || "none";
  return [
    ...scenario.takeNewEntries(entries).map((entry) => formatEntry(entry, scenario.formatter)),
    `identical on: ${text}`,
  ];
}

/** Returns the node's fencing history, newest first. */
function formatFencingHistory<State>(scenario: Scenario<State>, node: NodeName): readonly string[] {
  const records = (scenario.world.stateOf(node)?.status.fencing ?? []).map(
    ({ action, target, delegate, device, state, reason }) =>
      scenario.formatter.event(action, { target, by: delegate, device, state, cause: storedText(reason) }),
  );
  return records.reverse();
}

function setHanging<State>(scenario: Scenario<State>, words: readonly string[], isHanging: boolean): void {
  const { daemon, name } = scenario.world.machine(requireArgument(words, 0));
  if (!daemon) throw new RangeError(`${name} has no running daemon`);
  scenario.world.setHanging(name, oneOf(HANGING_COMPONENTS, requireArgument(words, 1)), isHanging);
}

function formatReport<State>(scenario: Scenario<State>, node: NodeName): readonly string[] {
  const state = scenario.world.reportOf(node);
  if (!state) throw new RangeError(`${node} has no running daemon`);
  const { revision, status, membership, quorate, faults = [] } = state;
  const input = { configuration: revision.configuration, status, nodeIds: nodeIdsByName(membership), quorate, now: 0 };
  const instances = currentView(input).resources.flatMap(instanceViews);
  return [
    // `past` marks the fault of a node that has since gone down, which the core reports with a prefix.
    ...faults.map(({ message }) =>
      scenario.formatter.fields({
        fault: storedText(message),
        past: !scenario.formatter.isKnown(message) || undefined,
      }),
    ),
    ...instances.map(
      ({ id, on }) => `${id}: ${on.map((placement) => `${placement.role} ${placement.node}`).join(", ") || "Stopped"}`,
    ),
  ];
}

function oneOf<Choice extends string>(choices: readonly Choice[], text: string): Choice {
  const choice = choices.find((each) => each === text);
  if (!choice) throw new RangeError(`${text}: expected one of ${choices.join(", ")}`);
  return choice;
}

function withoutOutput(action: () => void): readonly string[] {
  action();
  return [];
}

function requireNamed(named: ReadonlyMap<string, string>, name: string): string {
  const value = named.get(name);
  if (value === undefined) throw new RangeError(`${name}= is missing`);
  return value;
}

function requireArgument(words: readonly string[], index: number): string {
  const argument = words[index];
  if (argument === undefined) throw new RangeError("an argument is missing");
  return argument;
}

function parsePercentage(text = ""): number {
  const match = /^(\d+(?:\.\d+)?)%$/.exec(text);
  if (!match) throw new RangeError(`invalid percentage "${text}"; use a form such as 30%`);
  return Math.min(1, Number(match[1]) / 100);
}

function exitCode({ named }: Arguments): number {
  return Number(requireNamed(named, "rc"));
}

function leavesRunning({ named }: Arguments): boolean {
  return named.get("leaves") === "running";
}
