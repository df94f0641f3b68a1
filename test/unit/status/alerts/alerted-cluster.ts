/** A simulated cluster in which the DC watches the verdict as its worker would, and a receiver collects the messages. */
import { productionCore } from "../../../../sim/node-core.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { runVerb } from "../../../../sim/scenario/verbs.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";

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
  private readonly scenario = new Scenario(productionCore, "events");

  /** `cluster` has the arguments of the scenario's verb. Without an alert in `configuration`, the cluster gets one. */
  constructor(cluster: string, configuration: readonly string[]) {
    const alert = configuration.some((line) => line.startsWith("alert ")) ? [] : ["alert ops quorate:mail to ops"];
    runVerb(this.scenario, "cluster", `${cluster} token=1s boot=never name=web`.split(" "), [], readConfiguration);
    runVerb(this.scenario, "config", [], [...configuration, ...alert], readConfiguration);
    this.scenario.startAlerts();
    this.run("run until=idle");
  }

  /** Returns the nodes that cannot reach the receiver. */
  get unreachableFrom(): Set<string> {
    return this.scenario.alerts.receiver.unreachableFrom;
  }

  /** Makes the receiver refuse a message for good if this matches `NODE: SUBJECT`. */
  set refuses(pattern: RegExp | undefined) {
    this.scenario.alerts.receiver.refuses = pattern;
  }

  /** Returns the attempts that it has refused, in that form. */
  get refused(): string[] {
    return this.scenario.alerts.receiver.refused;
  }

  /** Returns the text of the last message that has arrived. */
  get lastText(): string {
    return this.scenario.alerts.receiver.arrivals.at(-1)?.text ?? "";
  }

  /** Runs steps of a scenario, and returns the messages that have arrived since the last call, as `NODE: SUBJECT`. */
  run(...steps: readonly string[]): string[] {
    const { arrivals } = this.scenario.alerts.receiver;
    const known = arrivals.length;
    for (const [verb = "", ...words] of steps.map((step) => step.split(" ")))
      runVerb(this.scenario, verb, words, [], readConfiguration);
    return arrivals.slice(known).map(({ sender, subject }) => `${sender}: ${subject}`);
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
}
