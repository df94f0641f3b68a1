/** A simulated cluster in which the DC watches the verdict as its worker would, and a receiver collects the messages. */

import { isDeepStrictEqual } from "node:util";
import { type NodeCore, productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import type { AlertRun } from "../../../../src/core/alerts/alert-runs.js";
import { messagesOf } from "../../../../src/core/alerts/verdict-log.js";
import { INITIAL_TRACKER, trackVerdict, type VerdictTracker } from "../../../../src/core/alerts/verdict-tracker.js";
import { entryKey } from "../../../../src/core/journal/entry.js";
import { append } from "../../../../src/core/model/collections.js";
import type { Now } from "../../../../src/core/model/step.js";
import { clusterState, type NodeState } from "../../../../src/core/node/node.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import type { NodeInput } from "../../../../src/core/protocol/host-io.js";
import { observeVerdict } from "../../../../src/status/alerts/observation.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";

const OBSERVATION_MS = 1000;

interface Worker {
  readonly tracker: VerdictTracker;
  readonly at: number;
  readonly state?: ClusterState;
}

/** The set-up `lb`: an address that follows a check, and prefers the node a. */
export const SERVICE = [
  "property stonith-enabled=false",
  "primitive lb-vip ocf:quorate:vip params ip=198.18.0.100 meta crm-setup=address:lb",
  "primitive lb-check ocf:quorate:check params target=tcp://127.0.0.1:80 interval=1s fall=2 strict=true meta crm-setup=address:lb",
  "clone lb-checks lb-check meta crm-setup=address:lb",
  "location lb-needs-check lb-vip rule -inf: not_defined lb-check or lb-check eq 0",
  "location lb-prefer lb-vip 100: a",
];

export class AlertedCluster {
  /** The nodes that cannot reach the receiver. */
  readonly unreachableFrom = new Set<string>();
  /** The receiver refuses a message for good if this matches `NODE: SUBJECT`. */
  refuses: RegExp | undefined;
  /** The attempts that it has refused, in that form. */
  readonly refused: string[] = [];
  /** The text of the last message that has arrived. */
  lastText = "";
  private readonly arrived: string[] = [];
  private readonly inputs = new Map<string, NodeInput[]>();
  private readonly workers = new Map<string, Worker>();
  private readonly scenario = new Scenario(this.watchingCore(), "events");

  /** `cluster` has the arguments of the scenario's verb. Without an alert in `configuration`, the cluster gets one. */
  constructor(cluster: string, configuration: readonly string[]) {
    const alert = configuration.some((line) => line.startsWith("alert ")) ? [] : ["alert ops quorate:mail to ops"];
    this.run(`cluster ${cluster} token=1s boot=never name=web`);
    runVerb(this.scenario, "config", [], [...configuration, ...alert], readConfiguration);
    this.run("run until=idle");
  }

  /** Runs steps of a scenario, and returns the messages that have arrived since the last call, as `NODE: SUBJECT`. */
  run(...steps: readonly string[]): string[] {
    for (const [verb = "", ...words] of steps.map((step) => step.split(" ")))
      runVerb(this.scenario, verb, words, [], readConfiguration);
    return this.arrived.splice(0);
  }

  /** Returns the output of `crm_mon -s`. */
  health(node: string): string {
    const { world } = this.scenario;
    const state = world.stateOf(node);
    return state ? checkHealth(buildStatusModel(state, world.machine(node).wall)).text : "";
  }

  /** Returns the node's journal, and the time on its clock in milliseconds since 1970. */
  history(node: string) {
    const { world } = this.scenario;
    return { journal: world.journalOf(node), now: world.machine(node).wall };
  }

  /** Passes the inputs of the worker and of the alert agents to a node, before its next input from the simulator. */
  private watchingCore(): NodeCore<NodeState> {
    return {
      ...productionCore,
      step: (before, input, now) => {
        const node = before.settings.self;
        const queued = this.inputs.get(node)?.splice(0) ?? [];
        let step = productionCore.step(before, input, now);
        for (const each of [...queued, ...this.observe(step.state, now)]) {
          const next = productionCore.step(step.state, each, now);
          step = { state: next.state, effects: [...step.effects, ...next.effects] };
        }
        for (const effect of step.effects) if (effect.kind === "alert") this.receive(node, effect.run);
        return step;
      },
    };
  }

  private observe(node: NodeState, now: Now): NodeInput[] {
    const { self, incarnation } = node.settings;
    const key = `${self} ${incarnation}`;
    const {
      tracker,
      at,
      state: seen,
    } = this.workers.get(key) ?? { tracker: INITIAL_TRACKER, at: now.mono - OBSERVATION_MS };
    if (now.mono - at < OBSERVATION_MS) return [];
    // An unchanged state keeps its identity, and thus its assessment.
    const current = clusterState(node);
    const state = seen && isDeepStrictEqual(seen, current) ? seen : current;
    const observation = node.dc && observeVerdict(buildStatusModel(state, now.wall), node.journal.entries);
    const messages = messagesOf(node.journal.verdictLog);
    const result =
      observation && trackVerdict(tracker, { observation, messages, elapsedMs: now.mono - at, now: now.wall });
    this.workers.set(key, { tracker: result?.tracker ?? tracker, at: now.mono, state });
    const last = messages.at(-1);
    return result?.message
      ? [{ kind: "verdict-changed", message: result.message, follows: last && entryKey(last.id) }]
      : [];
  }

  private receive(node: string, { alert, recipient, topic, receipt, environment }: AlertRun): void {
    if (!receipt || this.scenario.world.machine(node).daemon?.components.executor.isHanging) return;
    const attempt = `${node}: ${environment.CRM_alert_desc}`;
    const isRefused = this.refuses?.test(attempt) ?? false;
    if (isRefused) this.refused.push(attempt);
    const error = isRefused ? "554 no" : this.unreachableFrom.has(node) ? "connection refused" : undefined;
    const result = { alert, recipient, topic, receipt, isRefused, ...(error && { error }) };
    append(this.inputs, node, { kind: "alert-finished", result });
    if (error) return;
    this.arrived.push(attempt);
    this.lastText = environment.QUORATE_ALERT_TEXT ?? "";
  }
}
