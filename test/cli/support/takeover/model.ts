/**
 * Machines that run Quorate beside another manager, as a takeover on lb1 sees them. Every request and every run of a tool
 * is a *call*, at which a test can inject a fault. Subclasses add the other manager.
 */

import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { CommandError, commandFailed } from "../../../../src/cli/common/command-error.js";
import { Interruption } from "../../../../src/cli/common/interruption.js";
import type { Invocation } from "../../../../src/cli/crm/command.js";
import { type Surroundings, THIS_MACHINE } from "../../../../src/cli/crm/setup/surroundings.js";
import { Session } from "../../../../src/cli/operations/session.js";
import { initialConfiguration } from "../../../../src/core/cluster/joining/initial-configuration.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { plannedActivity } from "../../../../src/core/protocol/activity.js";
import type { Request, RequestOf } from "../../../../src/core/protocol/client-api.js";
import type { Holdings } from "../../../../src/core/protocol/holdings.js";
import {
  HOST_PROGRAMS,
  type HostReport,
  PACEMAKER_PROGRAMS,
  type ProgramReport,
} from "../../../../src/core/protocol/host-tasks.js";
import type { ResourceAction } from "../../../../src/core/resources/scheduler/graph.js";
import { Manager } from "./manager.js";

export const ADDRESS = "198.18.0.100";
/** Every sleep takes this long, so that a timeout needs only a few polls. */
const SLEEP_MS = 25_000;

const NO_HOLDINGS: Holdings = {
  ...{ isListed: true, addresses: [], unplannedRoutes: [], rules: [] },
  ...{ interfaces: [], planned: {}, ownRoutes: [] },
};

export type Command = (call: Invocation, surroundings: Surroundings) => Promise<number>;

export interface Machine {
  readonly name: string;
  isOnline: boolean;
  /** The programs outside the cluster. One that is not retired also starts at boot. */
  readonly programs: Map<string, "running" | "retired">;
  /** The agent types of the active resources. `vip` stands for `ADDRESS`, whoever has added it. */
  readonly active: Set<string>;
  /** Replaces parts of the machine's report, and of the reports of its programs. */
  report: Partial<HostReport>;
  holdings: Partial<Holdings>;
  readonly programReports: Record<string, Partial<ProgramReport>>;
}

export interface Result {
  /** Undefined if the command has succeeded. */
  readonly error: string | undefined;
  /** What the command has printed, including the error. */
  readonly output: string;
  /** The error, and what the command has printed after its plan was approved. */
  readonly report: string;
  /** The calls after the plan was approved. */
  readonly calls: readonly string[];
}

/** Runs before a call takes effect. With `reply-lost`, the call takes effect and then fails. */
export type Injector = (call: string, index: number) => "fails" | "reply-lost" | undefined;

export abstract class Model {
  readonly machines: readonly Machine[];
  readonly quorate: Manager;
  readonly signals = new EventEmitter();
  /** Collected and not thrown, because the commands catch errors. */
  readonly violations = new Set<string>();
  /** The configuration file of the other manager. */
  abstract file: string;
  /** The addresses for which a machine outside the cluster answers. */
  duplicates: readonly string[] = [];
  /** The agent types that fail to start. */
  broken: readonly string[] = [];
  protected tools = THIS_MACHINE.pacemaker;
  private inject: Injector | undefined;
  private calls: string[] = [];
  private nowMs = 0;

  constructor(nodes: readonly string[], programs: readonly string[]) {
    this.machines = nodes.map((name) => ({
      name,
      isOnline: true,
      programs: new Map(programs.map((program) => [program, "running"])),
      active: new Set(),
      report: {},
      holdings: {},
      programReports: {},
    }));
    this.quorate = new Manager(nodes, (action) => this.runAgent(action));
    this.quorate.configuration = initialConfiguration(undefined);
  }

  /** The names of the managers that would recover the service now. */
  abstract inCharge(): readonly string[];
  /** Throws unless the service runs once, and no trace of an incomplete takeover is left. */
  abstract assertSound(): void;
  /** Runs the commands that a message suggests. */
  abstract followAdvice(message: string): Promise<void>;
  protected abstract programChanged(machine: Machine, program: string): void;
  /** Lets the other manager react to a call, and records violations. */
  protected abstract react(): void;
  protected passTime(): void {}

  machine(name: string): Machine {
    return this.machines.find((each) => each.name === name) ?? assert.fail(`there is no ${name}`);
  }

  running(program: string): Machine[] {
    return this.machines.filter(({ isOnline, programs }) => isOnline && programs.get(program) === "running");
  }

  holders(type: string): string[] {
    return this.machines.filter(({ active }) => active.has(type)).map(({ name }) => name);
  }

  setPower(name: string, isOn: boolean): void {
    this.machine(name).isOnline = isOn;
    this.machine(name).active.clear();
    this.quorate.changeNode(name, () => ({ state: isOn ? "member" : "fenced", operations: {} }));
  }

  /** Unlike a machine without power, this one keeps its addresses. */
  cutOff(name: string): void {
    this.machine(name).isOnline = false;
    this.quorate.changeNode(name, () => ({ state: "lost" }));
  }

  settle(): void {
    this.react();
    this.quorate.settle();
  }

  async run(
    command: Command,
    { inject = (() => undefined) as Injector, force = false, options = {} } = {},
  ): Promise<Result> {
    const lines: string[] = [];
    let approvedAt: number | undefined;
    this.calls = [];
    const session = this.openSession(lines, force, () => {
      this.inject = inject;
      approvedAt = lines.length;
    });
    const surroundings = { pacemaker: this.tools };
    let error: string | undefined;
    this.settle();
    try {
      await command({ session, args: [], line: "crm setup", options }, surroundings);
    } catch (thrown) {
      if (!(thrown instanceof CommandError)) throw thrown;
      error = thrown.message;
      lines.push(error);
    }
    this.inject = undefined;
    this.passTime();
    return { error, output: lines.join("\n"), report: lines.slice(approvedAt ?? -1).join("\n"), calls: this.calls };
  }

  protected call<T>(name: string, effect: () => T): T {
    const fault = this.inject?.(name, this.calls.push(name) - 1);
    this.settle();
    if (fault === "fails") throw commandFailed("injected failure");
    const result = effect();
    this.settle();
    if (fault === "reply-lost") throw commandFailed("injected failure");
    return result;
  }

  protected runAgent({ node, agent: { type }, operation, interval }: ResourceAction): number | undefined {
    const { active } = this.machine(node);
    if (operation === "start" && this.broken.includes(type)) return OcfRc.error;
    if (operation === "start" || operation === "migrate_from") active.add(type);
    if (operation === "stop" || operation === "migrate_to") active.delete(type);
    if (operation !== "monitor" || interval > 0) return undefined;
    return active.has(type) ? OcfRc.ok : OcfRc.notRunning;
  }

  private openSession(lines: string[], force: boolean, onApproval: () => void): Session {
    const print = (line: unknown) => void lines.push(String(line));
    const terminal = { isTty: false, print, printError: print, prompt: async () => undefined };
    const sleep = async () => {
      this.nowMs += SLEEP_MS;
      this.passTime();
    };
    const clock = { now: () => this.nowMs, sleep };
    const session = new Session(
      terminal,
      { force, yes: true, no: false, wait: false, colour: false },
      {},
      clock,
      new Interruption(this.signals),
    );
    session.state = async () => this.call("get-state", () => this.quorate.state);
    session.liveState = session.state;
    session.activity = async () => plannedActivity(this.quorate.state.status, undefined, []);
    session.request = async (request) => {
      const name = "task" in request ? `${request.task} ${request.subject} on ${request.node}` : request.kind;
      return JSON.stringify(this.call(name, () => this.execute(request)) ?? null);
    };
    session.requestLive = session.request;
    session.runForcedOperation = async () => ({ kind: "operation", timedOut: false, rc: OcfRc.ok, reason: "" });
    session.approveSteps = async () => {
      onApproval();
      return session.request;
    };
    return session;
  }

  private execute(request: Request): unknown {
    switch (request.kind) {
      case "replace-configuration":
      case "restore-backup":
        this.quorate.configuration = request.configuration;
        return undefined;
      case "refresh":
        return this.quorate.refresh(request.resource);
      case "set-status-attributes":
        return this.quorate.changeNode(request.node, ({ attributes }) => {
          const kept = Object.entries(attributes).filter(([name]) => !request.remove.includes(name));
          return { attributes: { ...Object.fromEntries(kept), ...request.set } };
        });
      case "compare-standbys":
        return undefined;
      case "inspect-host":
      case "change-host":
        return this.runHostTask(request);
      default:
        return this.violations.add(`the model lacks the request ${request.kind}`);
    }
  }

  private runHostTask({ node, task, subject }: RequestOf<"inspect-host" | "change-host">): unknown {
    const machine = this.machine(node);
    if (!machine.isOnline) throw commandFailed("the node does not answer");
    if (task === "report") return describeMachine(machine);
    if (task === "read-files") return [{ file: subject, text: this.file }];
    if (task === "inspect-keepalived") return { ...NO_HOLDINGS, ...machine.holdings };
    if (task === "find-duplicates") return this.duplicates;
    const state = machine.programs.get(subject);
    if (task === "retire" && !state) throw commandFailed(`${subject} is not running`);
    if ((task === "retire" && state === "running") || (task === "restore" && state === "retired")) {
      machine.programs.set(subject, task === "retire" ? "retired" : "running");
      this.programChanged(machine, subject);
    }
    return undefined;
  }
}

function describeMachine({ programs, active, report, programReports }: Machine) {
  const describe = (program: string): ProgramReport => {
    const runs = programs.get(program) === "running";
    return {
      commands: runs ? [[program]] : [],
      configurations: runs ? [`/etc/${program}.conf`] : [],
      isEnabled: runs,
      retiredCommand: programs.get(program) === "retired" ? [program] : undefined,
      restoreCommand: programs.has(program) ? [program] : undefined,
      listeners: runs || active.has(program) ? ["0.0.0.0:80"] : [],
      ...programReports[program],
    };
  };
  return {
    addresses: active.has("vip") ? [ADDRESS, `${ADDRESS}%eth0`] : [],
    programs: Object.fromEntries([...HOST_PROGRAMS, ...PACEMAKER_PROGRAMS].map((each) => [each, describe(each)])),
    dependents: [],
    ...report,
  };
}
