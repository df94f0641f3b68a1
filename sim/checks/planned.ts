/**
 * S14 for planned commands: what happens is what was predicted, and a wait never ends early. A stop of nodes starts and
 * promotes nothing that it has not predicted, and fences nobody (S8).
 *
 * The truth comes from the machines. Each command is sent to a random node, which also does the waiting.
 */
import { applyChanges } from "../../src/core/change/predict.js";
import { primitivesOf } from "../../src/core/cib/configuration.js";
import { stopPhaseOf } from "../../src/core/cib/node-stops.js";
import type { AttemptResult } from "../../src/core/client/retry.js";
import { type Forecast, forecast, locations } from "../../src/core/health/forecast/forecast.js";
import type { Millis } from "../../src/core/model/duration.js";
import { type NodeName, primitiveId } from "../../src/core/model/names.js";
import type { ClusterState, Request } from "../../src/core/protocol/client-api.js";
import { Random } from "../random.js";
import { commandRequest } from "../scenario/commands.js";
import type { World } from "../world/world.js";
import { checkNeverFenced } from "./never-fenced.js";
import { Violation } from "./violation.js";

const COMMANDS = 5;
/** Shorter than any operation, and far shorter than the pause of a real command. */
const POLL_MS: Millis = 25;
const LIMIT_MS: Millis = 300_000;
/** Longer than any slow operation, so that work which outlasts a wait shows. */
const AFTERMATH_MS: Millis = 6000;

/** Runs random commands in a cluster without faults, except for the loss of a DC. Throws a `Violation`. */
export function checkPlanned<State>(world: World<State>): undefined {
  const random = new Random(world.options.seed, "planned");
  for (let count = 0; count < COMMANDS; count++) {
    world.runUntilIdle(LIMIT_MS);
    const via = random.pick(world.options.nodes);
    const state = world.reportOf(via);
    if (!state?.quorate) throw new Violation("S9: a cluster without faults has no quorum", { via });
    const command = new PlannedCommand(world, state, drawCommand(random, state));
    if (command.request.kind === "stop-nodes") command.runStop(command.request.nodes, random.chance(0.25));
    else if (!command.run(random.chance(0.15))) return;
    checkNeverFenced(world);
  }
}

function drawCommand(random: Random, { revision: { configuration }, membership }: ClusterState): string {
  const nodes = Object.keys(membership.nodes);
  const node = random.pick(nodes);
  const { id } = random.pick(configuration.resources.filter((each) => each.id !== "power"));
  return random.pickWeighted([
    [3, `node standby ${node}`],
    [2, `node online ${node}`],
    [3, `resource move ${id} ${node}`],
    [1, `resource move ${id} ${node} --pin`],
    [1, `resource ban ${id} ${node}`],
    [1, `resource clear ${id}`],
    [1, `resource stop ${id}`],
    [1, `resource start ${id}`],
    [1, `resource restart ${id}`],
    [configuration.resources.some((each) => each.id === "store") ? 1 : 0, "configure delete store"],
    [2, `cluster stop ${nodes.join(" ")}`],
    [3, `cluster stop ${nodes.filter((each) => each === node || random.chance(0.3)).join(" ")}`],
  ]);
}

class PlannedCommand<State> {
  readonly request: Request;
  readonly #via: NodeName;
  readonly #prediction: Forecast;
  readonly #before: readonly string[];
  /** Every fact that has held since the command was sent. */
  readonly #seen = new Set<string>();

  constructor(
    private readonly world: World<State>,
    private readonly state: ClusterState,
    private readonly line: string,
  ) {
    const { wall } = world.machine(state.self);
    this.#via = state.self;
    this.request = line.startsWith("configure delete") ? deleteStore(state) : commandRequest(line.split(" "));
    this.#prediction = forecast(applyChanges(state, [this.request], wall), [], wall);
    this.#before = this.#facts();
    world.recordInfo(this.#via, "world.command", { line }, `crm ${line}`);
  }

  /** Returns false if the DC was lost, after which the cluster is no longer in a state for predictions. */
  run(losesDc: boolean): boolean {
    const isAccepted = this.#send(this.request).kind === "done";
    const { dc } = this.state;
    const isDcLost = losesDc && dc !== undefined && dc !== this.#via && this.world.options.nodes.length > 2;
    if (isDcLost) this.world.crash(dc);
    this.#waitUntilIdle();
    if (isDcLost) return false;
    if (isAccepted) this.#requirePrediction();
    else this.#requireSame("a refused command has changed something", this.#before, this.#facts());
    return true;
  }

  runStop(nodes: readonly NodeName[], isInterrupted: boolean): void {
    const { world } = this;
    if (this.#send(this.request).kind !== "done") this.#violate("a stop was refused");
    if (isInterrupted) {
      this.#pass(10 * POLL_MS);
      this.#send({ kind: "withdraw-stop", nodes });
      this.#pass(AFTERMATH_MS);
      const marked = nodes.filter((node) => this.#phaseOf(node) !== undefined && this.#phaseOf(node) !== "ready");
      if (marked.length > 0) this.#violate("a stop outlasts its withdrawal", { marked });
    } else {
      const others = nodes.filter((node) => node !== this.#via);
      const isGone = (node: NodeName) => !world.machine(node).daemon;
      const isLocalDone = () => !nodes.includes(this.#via) || isGone(this.#via) || this.#phaseOf(this.#via) === "ready";
      this.#passUntil("a stop does not end", () => others.every(isGone) && isLocalDone());
      if (nodes.includes(this.#via) && !isGone(this.#via)) world.shutdown(this.#via);
      this.#passUntil("a stop does not end", () => nodes.every(isGone));
      world.runUntilIdle(LIMIT_MS);
      this.#requirePrediction();
      this.#requireNoDetour();
      if (!nodes.every(isGone)) this.#violate("a daemon has restarted after its stop");
    }
    for (const node of world.options.nodes) if (!world.machine(node).daemon) world.startDaemon(node);
  }

  #phaseOf(node: NodeName) {
    const state = this.world.stateOf(node);
    return state && stopPhaseOf(state.status, node);
  }

  /** Ends with the first answer that the cluster is idle, although a real command asks for another second. */
  #waitUntilIdle(): void {
    const { world } = this;
    this.#passUntil("a wait does not end", () => {
      const wasQuorate = world.reportOf(this.#via)?.quorate;
      const answer = this.#send({ kind: "get-activity" });
      return answer.kind === "activity" && answer.text === "" && wasQuorate === true && !this.#hasDeadDc();
    });
    const busy = world.machines.filter(({ resources }) => resources.busy).map(({ name }) => name);
    if (busy.length > 0 && this.#hasLostNode()) world.skip("planned", "a lost node may return during a wait");
    else if (busy.length > 0) this.#violate("a wait has ended during an operation", { busy });
    const atEnd = this.#facts(this.#members());
    const members = this.#members();
    this.#pass(AFTERMATH_MS);
    // A fenced node that returns is a new event.
    if (members.join() === this.#members().join())
      this.#requireSame("a wait has ended before the work", atEnd, this.#facts(members));
    else if (this.#hasLostNode()) world.skip("planned", "a lost node may return during a wait");
    else this.#violate("the membership has changed without a fault");
  }

  #members(): NodeName[] {
    return this.world.reportOf(this.#via)?.view?.members.map(({ node }) => node) ?? [];
  }

  #hasDeadDc(): boolean {
    return this.#members().some((node) => !this.world.machine(node).daemon);
  }

  #hasLostNode(): boolean {
    return this.world.machines.some(({ powered, bootCount }) => !powered || bootCount > 1);
  }

  #requirePrediction(): void {
    const { view, actions } = this.#prediction;
    const predicted = [...locations(view)].flatMap(([id, { active, serving }]) => [
      ...active.map((node) => `${id} runs on ${node}`),
      ...(id === "db" ? serving.map((node) => `${id} is promoted on ${node}`) : []),
    ]);
    // An instance sets its promotion score only when it has started (docs/internals/changes.md, "Limits").
    const lacksScores = actions.some(
      (each) => each.kind === "resource" && each.operation === "start" && primitiveId(each.resource) === "db",
    );
    if (lacksScores) this.world.skip("planned", "an instance has no promotion score yet");
    const isKnown = (fact: string) => !lacksScores || fact.startsWith("db runs");
    this.#requireSame(
      "the outcome differs from the prediction",
      predicted.filter(isKnown),
      this.#facts().filter(isKnown),
    );
  }

  /** Nothing may have started or been promoted only to stop again. */
  #requireNoDetour(): void {
    const lasting = [...this.#before, ...this.#facts()];
    const detours = [...this.#seen].filter((fact) => !lasting.includes(fact));
    if (detours.length > 0) this.#violate("a stop has started something on its way", { detours });
  }

  #facts(nodes = this.world.options.nodes): string[] {
    return nodes.flatMap((node) => {
      const { active, promoted } = this.world.machine(node).resources;
      return [
        ...[...active.keys()].filter((id) => id !== "power").map((id) => `${id} runs on ${node}`),
        ...[...promoted].map((id) => `${id} is promoted on ${node}`),
      ];
    });
  }

  #send(request: Request): AttemptResult {
    let result: AttemptResult | undefined;
    this.world.ask(this.#via, request, (answer) => {
      result = answer;
    });
    while (!result) this.#pass(1);
    return result;
  }

  #passUntil(rule: string, isDone: () => boolean): void {
    for (const end = this.world.now + LIMIT_MS; !isDone(); this.#pass(POLL_MS))
      if (this.world.now > end) this.#violate(rule);
  }

  #pass(durationMs: Millis): void {
    for (let left = durationMs; left > 0; left -= POLL_MS) {
      this.world.runFor(Math.min(left, POLL_MS));
      for (const fact of this.#facts()) this.#seen.add(fact);
    }
  }

  #requireSame(rule: string, expected: readonly string[], actual: readonly string[]): void {
    const missing = expected.filter((fact) => !actual.includes(fact));
    const unexpected = actual.filter((fact) => !expected.includes(fact));
    if (missing.length + unexpected.length > 0) this.#violate(rule, { missing, unexpected });
  }

  #violate(rule: string, details: Readonly<Record<string, readonly string[]>> = {}): never {
    throw new Violation(`S14: ${rule}`, { command: this.line, via: this.#via, ...details });
  }
}

/** Returns the request of a file that drops the group `store`, with the constraints on it. */
function deleteStore({ revision: { configuration, version } }: ClusterState): Request {
  const group = configuration.resources.filter(({ id }) => id === "store");
  const ids = ["store", ...group.flatMap(primitivesOf).map(({ id }) => id)];
  const resources = configuration.resources.filter((each) => !group.includes(each));
  const constraints = configuration.constraints.filter(
    (each) => !Object.values(each).some((value) => ids.includes(value)),
  );
  return {
    kind: "replace-configuration",
    configuration: { ...configuration, resources, constraints },
    base: version,
    comment: "delete store",
  };
}
