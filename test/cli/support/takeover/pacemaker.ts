/** Machines on which Pacemaker runs the resource `ip` on lb2. Quorate's scheduler stands in for Pacemaker's. */
import assert from "node:assert/strict";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { returnToPacemaker } from "../../../../src/cli/crm/setup/pacemaker/give-back.js";
import { stateElement } from "../../../../src/cli/operations/backends/conversion.js";
import { PacemakerNotConnected } from "../../../../src/cli/operations/pacemaker.js";
import { type PlacementChange, withMaintenance } from "../../../../src/core/change/imported-placement.js";
import { nodeIdsByName } from "../../../../src/core/cib/membership/membership-config.js";
import type { ResourceAction } from "../../../../src/core/resources/scheduler/graph.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { printXml } from "../../../../src/formats/xml/printer.js";
import { Manager } from "./manager.js";
import { ADDRESS, type Machine, Model } from "./model.js";

export const AGENT = "IPaddr2";
const CONFIGURATION = [
  "property stonith-enabled=false",
  `primitive ip ocf:heartbeat:${AGENT} params ip=${ADDRESS} meta resource-stickiness=100 op monitor interval=10s`,
  "location ip-on-lb2 ip 10: lb2",
];

export class PacemakerModel extends Model {
  readonly pacemaker: Manager;
  file: string;
  isInstalled = true;
  /** What `crm_simulate` predicts. */
  predicted: PlacementChange[] = [];
  /** Changes the output of `cibadmin --query`. */
  mapXml = (xml: string) => xml;

  constructor(nodes: readonly string[]) {
    super(nodes, ["pacemakerd", "corosync"]);
    const list = nodes.map(
      (name, index) => `node {\nname: ${name}\nnodeid: ${index + 1}\nring0_addr: 198.18.0.${index + 1}\n}\n`,
    );
    this.file = `totem {\nversion: 2\ncluster_name: old\n}\nnodelist {\n${list.join("")}}\n`;
    this.pacemaker = new Manager(nodes, (action) => this.runAgent(action));
    this.configure(this.pacemaker);
    this.pacemaker.setAttribute("lb1", "site", "east");
    this.tools = {
      isInstalled: () => this.isInstalled,
      run: (words, { input = "" } = {}) => this.call(words.join(" "), () => this.runTool(words, input)),
      simulate: (cib) => this.call("crm_simulate", () => ({ cib, changes: this.predicted })),
    };
    this.settle();
  }

  /** Gives a manager the initial configuration and these lines of crm syntax. */
  configure(manager: Manager, ...lines: readonly string[]): void {
    manager.configuration = readConfiguration([...CONFIGURATION, ...lines], nodeIdsByName(manager.state.membership));
  }

  inCharge(): string[] {
    const manages = ({ isPaused, configuration }: Manager) => !isPaused && configuration.resources.length > 0;
    return [
      ...(this.running("pacemakerd").length > 0 && manages(this.pacemaker) ? ["Pacemaker"] : []),
      ...(manages(this.quorate) ? ["Quorate"] : []),
    ];
  }

  assertSound(): void {
    const hasReturned = this.inCharge().includes("Pacemaker");
    assert.equal(this.holders(AGENT).length, 1);
    for (const program of ["pacemakerd", "corosync"])
      assert.equal(this.running(program).length, hasReturned ? this.machines.length : 0, `nodes with ${program}`);
    assert.equal(this.quorate.configuration.resources.length, hasReturned ? 0 : 1, "Quorate's resources");
    assert.equal(this.quorate.isPaused, false, "Quorate's maintenance mode");
    assert.equal((hasReturned ? this.pacemaker : this.quorate).state.status.nodes.lb1?.attributes.site, "east");
  }

  async followAdvice(message: string): Promise<void> {
    const [, node] = /(\w+) is offline: stop and disable pacemaker and corosync/.exec(message) ?? [];
    if (node) this.machine(node).programs.set("pacemakerd", "retired").set("corosync", "retired");
    const last = message.includes("run: crm setup to-pacemaker") ? (await this.run(returnToPacemaker)).report : message;
    if (last.includes("run: /usr/sbin/crm_attribute --name=maintenance-mode --delete")) this.pause(false);
  }

  pause(isOn: boolean): void {
    this.pacemaker.configuration = withMaintenance(this.pacemaker.configuration, isOn);
  }

  override setPower(name: string, isOn: boolean): void {
    super.setPower(name, isOn);
    this.updateMembership(this.machine(name));
  }

  protected programChanged(machine: Machine, program: string): void {
    const hasStopped = machine.programs.get(program) === "retired";
    if (program === "pacemakerd") {
      if (hasStopped && !this.pacemaker.isPaused) this.violations.add("Pacemaker stops outside maintenance mode");
      this.updateMembership(machine);
    } else if (hasStopped && this.running("pacemakerd").length > 0)
      this.violations.add("corosync stops before Pacemaker");
  }

  protected react(): void {
    if (this.inCharge().length > 1) this.violations.add("both manage the resources");
    if (this.running("pacemakerd").length > 0) this.pacemaker.settle();
  }

  protected override runAgent(action: ResourceAction): number | undefined {
    if (action.operation === "stop") this.violations.add("the resource is stopped");
    if (action.operation === "start" && this.holders(action.agent.type).length > 0)
      this.violations.add("the resource runs twice");
    return super.runAgent(action);
  }

  private updateMembership(machine: Machine): void {
    const state = this.running("pacemakerd").includes(machine) ? "member" : "left";
    this.pacemaker.changeNode(machine.name, () => ({ state, operations: {}, attributes: {} }));
  }

  private runTool(words: readonly string[], input: string): string {
    if (this.machine("lb1").programs.get("pacemakerd") !== "running") throw new PacemakerNotConnected("not connected");
    const option = (name: string) => words.find((word) => word.startsWith(`--${name}=`))?.split("=")[1] ?? "";
    if (words.includes("--query")) return this.mapXml(printXml(stateElement(this.pacemaker.state)));
    if (words.includes("--replace")) this.pacemaker.configuration = readCib(`<cib>${input}</cib>`, "").configuration;
    else if (words.includes("--refresh")) this.pacemaker.refresh();
    else if (option("name") === "maintenance-mode") this.pause(option("update") === "true");
    else if (option("lifetime") === "reboot")
      this.pacemaker.setAttribute(option("node"), option("name"), option("update"));
    else if (!words.includes("--wait")) this.violations.add(`the model lacks ${words.join(" ")}`);
    return "";
  }
}
