/**
 * The steps of a scenario: one handler per verb, from the step's arguments to its output lines.
 *
 * Setup and time
 *   cluster NODE[:VOTES]... [token=1s] [boot=10s|never] [seed=1] [links=1] [QUORUM-OPTION[=VALUE]]...
 *           [off=NODE,...]                    nodes that stay powered off at first
 *           [later=NODE,...]                  machines that are not members yet, and stay powered off
 *           [watchdog=5s] [no_watchdog=NODE,...]
 *   config                                    body: crm lines; preloaded before the first run, later loaded
 *   run until=idle [within=120s] | for=5s     prints the trace
 *   repeat COUNT                              body: steps without bodies
 *
 * Machines and daemons
 *   crash NODE... | boot NODE...              cut or restore power
 *   kill NODE... | restart NODE...            kill or start the daemon only
 *   shutdown NODE...                          stop the daemon cleanly
 *   freeze NODE... | thaw NODE...             pause or resume the daemon
 *   slow-loop NODE lag=300ms                  delay each input; lag=0s ends this
 *   hang NODE disk|executor|messages          until `release NODE PART`, or until the daemon exits
 *   disk NODE full|ok|sync=500ms
 *   disk NODE lost|restored=60s|damaged=history|damaged=epoch      only while no daemon runs
 *   clock NODE rate=1.01|wall=-3600s|reset    reset: set the wall clock to 1970
 *   watchdog NODE broken
 *
 * Network (PATH is a->b, a<->b or a node, and by default all paths; link=1 selects one link)
 *   partition a b | c
 *   heal
 *   cut PATH | mend PATH
 *   loss 30% [PATH] | duplicate 30% [PATH] | delay 50ms [PATH] | jitter 50ms [PATH]
 *   tcp drop|reset|mtu|open [PATH]            heartbeats still pass
 *   reset NODE...                             peers see its connections closed, but the daemon lives
 *   link-down NODE LINK | link-up NODE LINK   one interface
 *   witness cut NODE... | mend [NODE...] | delay 50ms [NODE...]
 *   witness kill|crash|start|rate=1.01        its process, power and clock
 *
 * Agents and fence devices (the op- verbs also take [on NODE] [times=1])
 *   op-fail RSC OP rc=7 [leaves=running] | op-hang RSC OP [leaves=running]
 *   op-lie RSC OP rc=0 | op-slow RSC OP takes=5s
 *   kill-resource RSC on NODE [silent|address]
 *   attribute NODE NAME VALUE [delay=5s]      set a transient attribute, as an agent would
 *   fence-device NAME [takes=5s] [works|fails|hangs|lies|late=30s]
 *
 * Commands
 *   crm ... [via=NODE]                        see commands.ts
 *   join NODE ADDRESS                         admit a machine, as with a join token
 *   finish-join                               adapt the quorum options to the new cluster size
 *   write NAME [via=NODE]                     a configuration write that the S2 invariant tracks
 *   retries                                   from now on, commands retry like the real client
 *
 * Output
 *   status                                    each DC's node states, and what really runs on the nodes
 *   holders RSC                               where the resource really runs
 *   reported NODE                             the faults and resources in the node's status report
 *   history NODE                              the revisions on its disk, newest first
 *   fencing NODE                              its fencing history, newest first
 *   journal NODE                              its new journal entries, and the nodes with an identical journal
 *   notifications NODE                        the clone notifications since the last such step
 *   witness                                   the view that holds the witness's votes
 */

import type { Configuration } from "../../core/cib/configuration.js";
import { buildHistory, findOrphans } from "../../core/cib/history.js";
import { nodeIdsByName, type QuorumOptions } from "../../core/cib/membership-config.js";
import { QUORUM_OPTIONS, readQuorumOptions } from "../../core/cib/options/quorum-options.js";
import { formatVersion } from "../../core/cib/revision.js";
import { admitNode, quorumForSize } from "../../core/joining/admission.js";
import { memberNames } from "../../core/membership/view.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { type NodeName, sortedKeys, sortedNames } from "../../core/model/names.js";
import { storedText } from "../../core/model/trace.js";
import { currentView, instanceViews } from "../../core/scheduler/current.js";
import { coordinators } from "../checks/convergence.js";
import { directions } from "../faults/injector.js";
import { type Gate, HANGING_PARTS } from "../world/gate.js";
import { type Link, TCP_CONDITIONS } from "../world/network.js";
import type { Misbehaviour } from "../world/resources.js";
import { commandRequest } from "./commands.js";
import { formatEntry } from "./journal-text.js";
import { duration, type Story } from "./scenario.js";

export type ParseConfiguration = (
  lines: readonly string[],
  nodeIds: Readonly<Record<NodeName, number>>,
) => Configuration;

/** The arguments of a step: positional ones in order, and `name=value` ones by name. */
interface Arguments {
  readonly bare: readonly string[];
  readonly named: ReadonlyMap<string, string>;
  readonly body: readonly string[];
}

type Handler = <State>(story: Story<State>, args: Arguments) => readonly string[] | undefined;

export function runVerb<State>(
  story: Story<State>,
  verb: string,
  words: readonly string[],
  body: readonly string[],
  parse: ParseConfiguration,
): readonly string[] {
  const named = new Map<string, string>();
  const bare: string[] = [];
  for (const word of words) {
    const match = /^([a-z_]+)=(.*)$/.exec(word);
    if (match?.[1] && verb !== "crm") named.set(match[1], match[2] ?? "");
    else bare.push(word);
  }
  if (verb === "config") return configure(story, body, parse);
  if (verb === "repeat") return repeat(story, Number(word(words, 0)), body, parse);
  const handler = HANDLERS[verb];
  if (!handler)
    throw new RangeError(`unknown verb ${verb}; use one of: config, repeat, ${sortedKeys(HANDLERS).join(", ")}`);
  return handler(story, { bare, named, body }) ?? [];
}

function repeat<State>(
  story: Story<State>,
  times: number,
  body: readonly string[],
  parse: ParseConfiguration,
): readonly string[] {
  const steps = body.map((line) => line.split(/\s+/));
  return Array.from({ length: times }, () =>
    steps.flatMap(([verb = "", ...words]) => runVerb(story, verb, words, [], parse)),
  ).flat();
}

const HANDLERS: Readonly<Record<string, Handler>> = {
  cluster: (story, args) => foundCluster(story, args),
  run: (story, { named }) =>
    named.get("until") === "idle"
      ? story.runUntilIdle(duration(named.get("within") ?? "120s"))
      : story.runFor(duration(need(named, "for"))),
  crash: (story, { bare }) => each(bare, (node) => story.world.crash(node)),
  boot: (story, { bare }) => each(bare, (node) => story.world.boot(node)),
  kill: (story, { bare }) => each(bare, (node) => story.world.killDaemon(node)),
  restart: (story, { bare }) => each(bare, (node) => story.world.startDaemon(node)),
  reset: (story, { bare }) => each(bare, (node) => story.world.resetConnections(node)),
  freeze: (story, { bare }) => each(bare, (node) => story.world.freeze(node)),
  thaw: (story, { bare }) => each(bare, (node) => story.world.thaw(node)),
  "slow-loop": (story, { bare, named }) =>
    silently(() => story.world.slowDown(word(bare, 0), duration(need(named, "lag")))),
  shutdown: (story, { bare }) => each(bare, (node) => story.world.shutdown(node)),
  partition: (story, { bare }) => partition(story, bare),
  heal: (story) => silently(() => story.world.heal()),
  cut: (story, args) => setLinks(story, args, args.bare[0], { cut: true }),
  mend: (story, args) => setLinks(story, args, args.bare[0], { cut: false }),
  loss: (story, args) => setLinks(story, args, args.bare[1], { loss: share(args.bare[0]) }),
  duplicate: (story, args) => setLinks(story, args, args.bare[1], { duplication: share(args.bare[0]) }),
  delay: (story, args) => setLinks(story, args, args.bare[1], { delayMs: duration(word(args.bare, 0)) }),
  jitter: (story, args) => setLinks(story, args, args.bare[1], { jitterMs: duration(word(args.bare, 0)) }),
  tcp: (story, args) => setLinks(story, args, args.bare[1], { tcp: oneOf(TCP_CONDITIONS, word(args.bare, 0)) }),
  hang: (story, { bare }) => silently(() => gateOf(story, bare).hang()),
  release: (story, { bare }) => silently(() => gateOf(story, bare).release()),
  reported: (story, { bare }) => shown(story, word(bare, 0)),
  "link-down": (story, { bare }) =>
    silently(() => story.world.setInterface(word(bare, 0), Number(word(bare, 1)), "down")),
  "link-up": (story, { bare }) => silently(() => story.world.setInterface(word(bare, 0), Number(word(bare, 1)), "up")),
  disk: (story, args) => disk(story, args),
  clock: (story, args) => clock(story, args),
  "fence-device": (story, args) => fenceDevice(story, args),
  "op-fail": (story, args) =>
    misbehave(story, args, { kind: "fails", rc: exitCode(args), leavesRunning: leavesRunning(args) }),
  "op-hang": (story, args) => misbehave(story, args, { kind: "hangs", leavesRunning: leavesRunning(args) }),
  "op-lie": (story, args) => misbehave(story, args, { kind: "lies", rc: exitCode(args) }),
  "op-slow": (story, args) => misbehave(story, args, { kind: "slow", takesMs: duration(need(args.named, "takes")) }),
  "kill-resource": (story, { bare }) => {
    const [resource = "", on, node = "", how = "process"] = bare;
    if (on !== "on" || (how !== "process" && how !== "silent" && how !== "address")) {
      throw new RangeError("usage: kill-resource RSC on NODE [silent|address]");
    }
    story.world.killResource(node, resource, how);
    return [];
  },
  witness: (story, args) => witness(story, args),
  watchdog: (story, { bare }) => silently(() => breakWatchdog(story, word(bare, 0), word(bare, 1))),
  crm: (story, { bare }) => crm(story, bare),
  join: (story, { bare }) => join(story, word(bare, 0), word(bare, 1)),
  "finish-join": (story) => joined(story),
  attribute: (story, { bare, named }) => {
    const [node, name, value] = [word(bare, 0), word(bare, 1), word(bare, 2)];
    const delayMs = named.get("delay");
    const request = { kind: "set-status-attributes", node, set: { [name]: value }, remove: [] } as const;
    story.world.request(node, `attribute ${name}=${value}`, {
      ...request,
      ...(delayMs === undefined ? {} : { delayMs: duration(delayMs) }),
    });
    return [];
  },
  retries: (story) => {
    story.world.clientsRetry = true;
    return [];
  },
  write: (story, { bare, named }) => silently(() => story.world.mark(typedOn(story, named.get("via")), word(bare, 0))),
  status: (story) => status(story),
  history: (story, { bare }) => history(story, word(bare, 0)),
  journal: (story, { bare }) => journal(story, word(bare, 0)),
  notifications: (story, { bare }) => [...story.world.machine(word(bare, 0)).resources.takeNotifications()],
  fencing: (story, { bare }) => fencing(story, word(bare, 0)),
  holders: (story, { bare }) => {
    const resource = word(bare, 0);
    return [`${resource}: ${story.world.holders(resource).join(" ") || "none"}`];
  },
};

function foundCluster<State>(story: Story<State>, { bare, named }: Arguments): undefined {
  const boot = named.get("boot") ?? "10s";
  const later = named.get("later")?.split(",") ?? [];
  const listed = bare.filter((word) => !Object.hasOwn(QUORUM_OPTIONS, word)).map((word) => word.split(":"));
  const founders = listed.map(([name = ""]) => name);
  const nodes = [...founders, ...later];
  const options = {
    seed: Number(named.get("seed") ?? 1),
    nodes,
    tokenMs: duration(named.get("token") ?? "1s"),
    founders,
    votes: Object.fromEntries(listed.flatMap(([name = "", votes]) => (votes ? [[name, Number(votes)]] : []))),
    quorum: storyQuorum(bare, named, nodes),
    links: Number(named.get("links") ?? 1),
    ...(named.has("watchdog") ? { watchdogMs: duration(need(named, "watchdog")) } : {}),
    unguarded: named.get("no_watchdog")?.split(",") ?? [],
    bootMs: boot === "never" ? Number.POSITIVE_INFINITY : duration(boot),
  };
  story.found(options, [...(named.get("off")?.split(",") ?? []), ...later]);
}

/** Reads the quorum options among the arguments of `cluster`. */
function storyQuorum(
  bare: readonly string[],
  named: ReadonlyMap<string, string>,
  nodes: readonly NodeName[],
): QuorumOptions {
  const switches = bare.filter((word) => Object.hasOwn(QUORUM_OPTIONS, word)).map((word) => [word, "true"] as const);
  const values = [...named].filter(([name]) => Object.hasOwn(QUORUM_OPTIONS, name));
  const ids = Object.fromEntries(nodes.map((name, index) => [name, { id: index + 1 }]));
  const { options, problems: complaints } = readQuorumOptions(Object.fromEntries([...switches, ...values]), ids);
  if (complaints.length > 0) throw new RangeError(complaints.map(({ message }) => message).join("; "));
  return options;
}

function configure<State>(story: Story<State>, body: readonly string[], parse: ParseConfiguration): readonly string[] {
  const configuration = parse(body, nodeIdsByName(story.world.layout));
  if (!story.begun) story.preload(configuration);
  else {
    const request = {
      kind: "replace-configuration",
      configuration,
      comment: "load",
    } as const;
    story.world.request(typedOn(story), "crm configure load", request);
  }
  return [];
}

function crm<State>(story: Story<State>, words: readonly string[]): readonly string[] {
  const via = words.find((text) => text.startsWith("via="))?.slice(4);
  const line = words.filter((text) => !text.startsWith("via="));
  const request = commandRequest(line);
  story.world.request(typedOn(story, via), `crm ${line.join(" ")}`, request);
  return [];
}

function join<State>(story: Story<State>, node: NodeName, address: string): readonly string[] {
  const [dc] = coordinators(story.world);
  if (!dc) return ["no DC"];
  const admission = admitNode(dc.layout, { node, addresses: [address] });
  if (admission.kind === "known") return ["already a member"];
  if (admission.kind === "refused") return ["refused"];
  const request = { kind: "change-membership", edits: admission.edits, force: false, comment: `join ${node}` } as const;
  story.world.request(dc.self, `join ${node}`, request);
  return [];
}

function joined<State>(story: Story<State>): readonly string[] {
  const [dc] = coordinators(story.world);
  const set = dc && quorumForSize(dc.layout);
  if (!set) return ["quorum options unchanged"];
  const edits = [{ kind: "quorum", set, remove: [] }] as const;
  story.world.request(dc.self, "finish-join", {
    kind: "change-membership",
    edits,
    force: false,
    comment: "finish-join",
  });
  return [];
}

/** The node that receives a command: `via`, or else the first one with a responsive daemon. */
function typedOn<State>(story: Story<State>, via?: NodeName): NodeName {
  if (via !== undefined) return via;
  const machine = story.world.machines.find(({ daemon }) => daemon && !daemon.frozen);
  if (!machine) throw new RangeError("no daemon is running to receive the command");
  return machine.name;
}

function partition<State>(story: Story<State>, words: readonly string[]): readonly string[] {
  const groups = words
    .join(" ")
    .split("|")
    .map((group) => group.trim().split(/\s+/));
  for (const node of groups.flat()) story.world.machine(node);
  const missing = story.world.options.nodes.filter((node) => !groups.flat().includes(node));
  if (missing.length > 0) throw new RangeError(`every node must be in a partition; missing: ${missing.join(" ")}`);
  story.world.network.partition(groups);
  return [];
}

/** `path` is `a->b` for one direction, `a<->b` for both, a node for all its links, or undefined for all links. */
function setLinks<State>(
  story: Story<State>,
  { named }: Arguments,
  where: string | undefined,
  change: Partial<Link>,
): readonly string[] {
  const { network, options } = story.world;
  const both = where?.split("<->") ?? [];
  const oneWay = where?.split("->") ?? [];
  for (const node of both.length > 1 ? both : oneWay) story.world.machine(node);
  const only = named.get("link");
  for (const [from, to] of directions(options.nodes)) {
    if (!matches(from, to)) continue;
    const links = only === undefined ? network.links(from, to) : [network.link(from, to, Number(only))];
    for (const link of links) Object.assign(link, change);
  }
  network.resume();
  return [];

  function matches(from: NodeName, to: NodeName): boolean {
    if (where === undefined) return true;
    if (both.length > 1) return both.includes(from) && both.includes(to);
    if (oneWay.length > 1) return oneWay[0] === from && oneWay[1] === to;
    return where === from || where === to;
  }
}

function disk<State>(story: Story<State>, { bare, named }: Arguments): undefined {
  const node = word(bare, 0);
  const { disk } = story.world.machine(node);
  if (bare[1] === "full") disk.full = true;
  if (bare[1] === "ok") disk.mend();
  if (bare[1] === "lost") story.world.spoilDisk(node, (spoilt) => spoilt.loseEverything());
  const age = named.get("restored");
  if (age !== undefined) story.world.spoilDisk(node, (spoilt) => spoilt.restore(duration(age)));
  for (const file of ["epoch", "history"] as const) {
    if (named.get("damaged") === file) story.world.spoilDisk(node, (spoilt) => spoilt.damage(file));
  }
  const sync = named.get("sync");
  if (sync !== undefined) disk.syncMs = duration(sync);
}

function clock<State>(story: Story<State>, { bare, named }: Arguments): undefined {
  const machine = story.world.machine(word(bare, 0));
  const wall = named.get("wall");
  if (wall !== undefined) machine.wallOffsetMs = (wall.startsWith("-") ? -1 : 1) * duration(wall.replace(/^-/, ""));
  if (bare[1] === "reset") machine.resetWallClock();
  if (named.has("rate")) story.world.changeClockRate(machine.name, Number(need(named, "rate")));
}

function fenceDevice<State>(story: Story<State>, { bare, named }: Arguments): undefined {
  const device = story.world.devices.manner(word(bare, 0));
  const takes = named.get("takes");
  if (takes !== undefined) device.takesMs = duration(takes);
  const late = named.get("late");
  if (late !== undefined) Object.assign(device, { manner: "late", lateMs: duration(late) });
  for (const manner of ["works", "fails", "hangs", "lies"] as const) if (bare[1] === manner) device.manner = manner;
}

function breakWatchdog<State>(story: Story<State>, node: NodeName, how: string): void {
  const { watchdog } = story.world.machine(node);
  if (!watchdog || how !== "broken")
    throw new RangeError("usage: watchdog NODE broken (the node must have a watchdog)");
  watchdog.broken = true;
}

function misbehave<State>(
  story: Story<State>,
  { bare, named }: Arguments,
  how: Misbehaviour["how"],
): readonly string[] {
  const [resource = "", operation = "", on, node] = bare;
  if (on !== undefined && on !== "on") throw new RangeError(`unexpected "${on}"; expected RSC OP [on NODE] [times=N]`);
  if (node !== undefined) story.world.machine(node);
  const times = Number(named.get("times") ?? 1);
  story.world.misbehaviours.push({ resource, operation, ...(node === undefined ? {} : { node }), times, how });
  return [];
}

function witness<State>(story: Story<State>, { bare, named }: Arguments): readonly string[] {
  const { witness, options } = story.world;
  const rate = named.get("rate");
  if (rate !== undefined) witness.clockRate = Number(rate);
  const [what, ...words] = bare;
  const nodes = (named: readonly string[]) => (named.length > 0 ? named : options.nodes);
  switch (what) {
    case undefined:
      return rate === undefined ? witness.describe() : [];
    case "cut":
      return each(words, (node) => Object.assign(witness.line(node), { cut: true }));
    case "mend":
      return each(nodes(words), (node) => witness.mend(node));
    case "delay":
      return each(nodes(words.slice(1)), (node) =>
        Object.assign(witness.line(node), { delayMs: duration(word(words, 0)) }),
      );
    case "kill":
    case "crash":
      return silently(() => witness.stop(what === "crash"));
    case "start":
      return silently(() => witness.start());
    default:
      throw new RangeError(`witness ${what}: cut, mend, delay, kill, crash, start, rate=`);
  }
}

/** Each DC's view of its nodes, with the resources that really run there. */
function status<State>(story: Story<State>): readonly string[] {
  const dcs = coordinators(story.world);
  if (dcs.length === 0) return ["no DC"];
  return dcs.flatMap((state) => [
    story.formatter.fields({ dc: state.self, members: memberNames(state.view), votes: storedText(state.quorumNote) }),
    ...sortedKeys(state.status.nodes).map((node) => {
      const { active, promoted } = story.world.machine(node).resources;
      const running = sortedNames(active.keys()).map((resource) => {
        const activity = promoted.has(resource) ? "promoted" : active.get(resource);
        return activity === "started" ? resource : `${resource} (${activity})`;
      });
      return `${node}: ${[state.status.nodes[node]?.state, ...running].join(" ")}`;
    }),
  ]);
}

/** Newest first, as `crm configure history` shows it. */
function history<State>(story: Story<State>, node: NodeName): readonly string[] {
  const revisions = buildHistory(story.world.machine(node).disk.state.revisions);
  const orphans = findOrphans(revisions).map(({ revision }) => revision);
  const lines = revisions.map((revision) => {
    const { version, author, comment, layoutBefore } = revision;
    const flags = { joint: layoutBefore && true, orphaned: orphans.includes(revision) || undefined };
    return story.formatter.event(formatVersion(version), { author, ...flags, comment: storedText(comment) });
  });
  return lines.reverse();
}

function each(nodes: readonly NodeName[], act: (node: NodeName) => void): readonly string[] {
  if (nodes.length === 0) throw new RangeError("a node name is missing");
  for (const node of nodes) act(node);
  return [];
}

function journal<State>(story: Story<State>, node: NodeName): readonly string[] {
  const { world } = story;
  const own = world.journalOf(node);
  const same = world.machines.filter(({ daemon, name }) => daemon && deepEqual(world.journalOf(name), own));
  const text = same.map(({ name }) => name).join(" ") || "none";
  return [...story.unshown(own).map((entry) => formatEntry(entry, story.formatter)), `identical on: ${text}`];
}

/** The node's fencing history, newest first. */
function fencing<State>(story: Story<State>, node: NodeName): readonly string[] {
  const records = (story.world.stateOf(node)?.status.fencing ?? []).map(
    ({ action, target, delegate, device, state, reason }) =>
      story.formatter.event(action, { target, by: delegate, device, state, cause: storedText(reason) }),
  );
  return records.reverse();
}

function gateOf<State>(story: Story<State>, words: readonly string[]): Gate {
  const { daemon, name } = story.world.machine(word(words, 0));
  if (!daemon) throw new RangeError(`${name} has no running daemon`);
  return daemon.gates[oneOf(HANGING_PARTS, word(words, 1))];
}

function shown<State>(story: Story<State>, node: NodeName): readonly string[] {
  const state = story.world.reportOf(node);
  if (!state) throw new RangeError(`${node} has no running daemon`);
  const { revision, status, layout, quorate, faults = [] } = state;
  const facts = { configuration: revision.configuration, status, nodeIds: nodeIdsByName(layout), quorate, now: 0 };
  const instances = currentView(facts).resources.flatMap(instanceViews);
  return [
    // The fault of a node that has gone down since is reported with a prefix.
    ...faults.map(({ message }) =>
      story.formatter.fields({ fault: storedText(message), past: !story.formatter.isKnown(message) || undefined }),
    ),
    ...instances.map(
      ({ id, on }) => `${id}: ${on.map((place) => `${place.role} ${place.node}`).join(", ") || "Stopped"}`,
    ),
  ];
}

function oneOf<Choice extends string>(choices: readonly Choice[], text: string): Choice {
  const choice = choices.find((each) => each === text);
  if (!choice) throw new RangeError(`${text}: expected one of ${choices.join(", ")}`);
  return choice;
}

function silently(act: () => void): readonly string[] {
  act();
  return [];
}

function need(named: ReadonlyMap<string, string>, name: string): string {
  const value = named.get(name);
  if (value === undefined) throw new RangeError(`${name}= is missing`);
  return value;
}

function word(words: readonly string[], index: number): string {
  const found = words[index];
  if (found === undefined) throw new RangeError("an argument is missing");
  return found;
}

function share(text = ""): number {
  const match = /^(\d+(?:\.\d+)?)%$/.exec(text);
  if (!match) throw new RangeError(`invalid percentage "${text}"; use a form such as 30%`);
  return Math.min(1, Number(match[1]) / 100);
}

function exitCode({ named }: Arguments): number {
  return Number(need(named, "rc"));
}

function leavesRunning({ named }: Arguments): boolean {
  return named.get("leaves") === "running";
}
