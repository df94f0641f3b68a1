/** Machines on which keepalived has `ADDRESS` on lb2. */

import assert from "node:assert/strict";
import { returnToKeepalived } from "../../../../src/cli/crm/setup/keepalived/give-back.js";
import { listChecks } from "../../../../src/core/cib/health/checks.js";
import { NO_CONDITIONS } from "../../../../src/core/cib/health/conditions.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import type { ResourceAction } from "../../../../src/core/resources/scheduler/graph.js";
import { ADDRESS, type Machine, Model } from "./model.js";

/** What keepalived tracks: HAProxy on every node, or a database that is the primary on one. */
const SCRIPTS = { proxy: "/usr/bin/systemctl is-active --quiet haproxy", primary: "/usr/local/bin/is-primary" };

export class KeepalivedModel extends Model {
  file: string;
  /** The node on which `is-primary` passes. */
  primary = "lb2";
  private master: Machine | undefined;

  constructor(
    nodes: readonly string[],
    private readonly tracked: keyof typeof SCRIPTS,
  ) {
    super(nodes, tracked === "proxy" ? ["keepalived", "haproxy"] : ["keepalived"]);
    this.file = `vrrp_script works {
      script "${SCRIPTS[tracked]}"
    }
    vrrp_instance VI_1 {
      interface eth0
      virtual_router_id 51
      virtual_ipaddress {
        ${ADDRESS}/24
      }
      track_script {
        works
      }
    }`;
    this.master = this.machine("lb2");
    this.master.active.add("vip");
  }

  inCharge(): string[] {
    const hasAddress = this.quorate.configuration.resources.some(
      (each) => each.kind === "primitive" && each.agent.type === "vip",
    );
    return [...(this.running("keepalived").length > 0 ? ["keepalived"] : []), ...(hasAddress ? ["the cluster"] : [])];
  }

  assertSound(): void {
    const hasReturned = this.inCharge().includes("keepalived");
    const { resources, constraints } = this.quorate.configuration;
    assert.deepEqual(
      this.holders("vip").map((name) => this.canServe(this.machine(name))),
      [true],
      "one node serves",
    );
    for (const { name, programs } of this.machines)
      for (const [program, state] of programs)
        assert.equal(state, hasReturned ? "running" : "retired", `${program} on ${name}`);
    assert.deepEqual(
      constraints.filter(({ id }) => id.startsWith("takeover-step-")),
      [],
    );
    if (hasReturned) assert.deepEqual(resources, []);
  }

  async followAdvice(message: string): Promise<void> {
    if (message.includes("run: crm --force setup to-keepalived")) await this.run(returnToKeepalived, { force: true });
  }

  override setPower(name: string, isOn: boolean): void {
    super.setPower(name, isOn);
    if (this.master?.name === name) this.master = undefined;
    if (this.primary === name) this.primary = "lb1";
  }

  /** keepalived leaves the address behind when it is killed, and removes it when it starts. */
  protected programChanged(machine: Machine, program: string): void {
    const hasStarted = machine.programs.get(program) === "running";
    if (program === "keepalived") {
      if (hasStarted) machine.active.delete("vip");
      if (this.master === machine) this.master = undefined;
    } else if (hasStarted && machine.active.has(program)) this.violations.add("the proxy runs twice");
  }

  protected override passTime(): void {
    this.master ??= this.running("keepalived").find((machine) => this.canServe(machine));
    this.master?.active.add("vip");
  }

  /** Publishes the results of the checks. */
  protected react(): void {
    for (const { id, attribute = id } of listChecks(this.quorate.configuration)) {
      for (const machine of this.machines) {
        const passes = this.canServe(machine);
        const value = passes ? "1" : "0";
        if (this.quorate.state.status.nodes[machine.name]?.attributes[attribute] === value) continue;
        const checks = {
          [id]: { state: passes ? "passing" : "failing", since: 0, reason: publicText`exit code` },
        } as const;
        this.quorate.setAttribute(machine.name, attribute, value);
        this.quorate.changeNode(machine.name, () => ({ conditions: { ...NO_CONDITIONS, checks } }));
      }
    }
  }

  protected override runAgent(action: ResourceAction): number | undefined {
    const { node, agent, operation } = action;
    const owner = agent.type === "vip" ? "keepalived" : agent.type;
    if (["start", "stop", "migrate_from"].includes(operation) && this.machine(node).programs.get(owner) === "running")
      this.violations.add(`${operation} of ${agent.type} on ${node} beside ${owner}`);
    return super.runAgent(action);
  }

  private canServe({ name, programs, active }: Machine): boolean {
    return this.tracked === "primary"
      ? name === this.primary
      : active.has("haproxy") || programs.get("haproxy") === "running";
  }
}

/** HAProxy runs in an enabled unit, which nothing may stop. */
export class KeepalivedUnitModel extends KeepalivedModel {
  constructor(nodes: readonly string[]) {
    super(nodes, "proxy");
    for (const machine of this.machines) {
      machine.programs.delete("haproxy");
      this.runOutsideCluster(machine);
    }
  }

  override setPower(name: string, isOn: boolean): void {
    super.setPower(name, isOn);
    if (isOn) this.runOutsideCluster(this.machine(name));
  }

  protected override runAgent(action: ResourceAction): number | undefined {
    if (action.agent.type !== "haproxy") return super.runAgent(action);
    const machine = this.machine(action.node);
    machine.programReports.haproxy = {};
    if (action.operation !== "stop") return super.runAgent(action);
    if (this.quorate.configuration.resources.some(({ id }) => id === "lb-proxies"))
      this.violations.add(`the unit is stopped on ${action.node}`);
    this.runOutsideCluster(machine);
    return undefined;
  }

  private runOutsideCluster({ active, programReports }: Machine): void {
    active.add("haproxy");
    programReports.haproxy = { commands: [["haproxy"]], configurations: ["/a.cfg", "/b.cfg"], unit: "edge.service" };
  }
}
