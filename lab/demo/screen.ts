/**
 * The interactive demo: the `crm_mon` display, the client's view of the service, and keys that inject faults.
 *
 * Actions run in the background, so one that blocks without quorum does not prevent healing the cluster with another
 * key. The client's statistics restart with each action.
 */

import { setTimeout as delay } from "node:timers/promises";
import type { NodeName } from "../../src/core/model/names.js";
import { printable } from "../../src/core/model/printable.js";
import { DEFAULT_DISPLAY } from "../../src/status/display-options.js";
import type { StatusModel } from "../../src/status/model.js";
import { colouredText } from "../../src/status/text/lines.js";
import { statusText } from "../../src/status/text/status-text.js";
import { activeNode } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { formatOutage } from "../measure/outage.js";
import { type DemoEnvironment, REQUESTS_PER_SECOND } from "./environment.js";

const REFRESH_MS = 200;
const CURSOR_HOME = "\u001b[H";
const CLEAR_LINE = "\u001b[K";
const CLEAR_BELOW = "\u001b[J";
/** Switches to the alternate screen, hides the cursor and disables line wrap. LEAVE_SCREEN undoes this. */
const ENTER_SCREEN = "\u001b[?1049h\u001b[?25l\u001b[?7l";
export const LEAVE_SCREEN = "\u001b[?7h\u001b[?25h\u001b[?1049l";
const CTRL_C = "\u0003";

interface Action {
  readonly label: string;
  /** Resolves with a message for the status line. */
  readonly run: (screen: Screen) => Promise<string>;
}

const ACTIONS: Readonly<Record<string, Action>> = {
  s: { label: "put the active node in standby", run: (screen) => screen.standby() },
  o: { label: "bring all nodes online", run: (screen) => screen.online() },
  k: { label: "kill the proxy", run: (screen) => screen.killProxy() },
  p: { label: "power the active node off/on", run: (screen) => screen.togglePower() },
  l: { label: "unplug/reconnect the active node", run: (screen) => screen.toggleCable() },
  f: { label: "freeze/resume its daemon", run: (screen) => screen.toggleFreeze() },
  d: { label: "use a fence device instead of the lease", run: (screen) => screen.useFenceDevice() },
};

export class Screen {
  private model: StatusModel | undefined;
  private lastAction = { label: "the start", atMs: monotonicMs() };
  private statusMessage = "";
  private unpluggedNode: NodeName | undefined;
  private poweredOffNode: NodeName | undefined;
  private frozenNode: NodeName | undefined;
  private quitting = false;

  constructor(
    private readonly demo: DemoEnvironment,
    private readonly dashboardUrl: string,
  ) {}

  /** Runs until the user quits. */
  async run(): Promise<void> {
    process.stdin.setRawMode(true).setEncoding("utf8").on("data", this.onKey).resume();
    process.stdout.write(ENTER_SCREEN);
    try {
      while (!this.quitting) {
        this.model = await this.demo.cluster.anyStatus();
        this.draw();
        await delay(REFRESH_MS);
      }
    } finally {
      process.stdin.off("data", this.onKey).setRawMode(false).pause();
      process.stdout.write(LEAVE_SCREEN);
    }
  }

  quit(): void {
    this.quitting = true;
  }

  async standby(): Promise<string> {
    const node = this.servingNode();
    await this.demo.cluster.crm("node", "standby", node);
    return `${node} is in standby`;
  }

  async online(): Promise<string> {
    await this.demo.cluster.crm("node", "online", "--all");
    return "all nodes are online";
  }

  async killProxy(): Promise<string> {
    const node = this.servingNode();
    this.demo.killProxy(node);
    return `${this.demo.proxy.title} was killed on ${node}`;
  }

  async useFenceDevice(): Promise<string> {
    if (!this.demo.hasFenceDevice) await this.demo.useFenceDevice();
    return "a lost node is now fenced before the address moves";
  }

  async togglePower(): Promise<string> {
    if (this.poweredOffNode !== undefined) {
      const node = this.poweredOffNode;
      this.poweredOffNode = undefined;
      await this.demo.cluster.node(node).machine.powerOn();
      return `${node} is powered on`;
    }
    const node = this.servingNode();
    await this.demo.cluster.node(node).machine.cutPower();
    if (this.demo.hasFenceDevice) return `${node} lost power; fencing will power it back on`;
    this.poweredOffNode = node;
    return `${node} lost power; press p to power it on`;
  }

  async toggleCable(): Promise<string> {
    if (this.unpluggedNode !== undefined) {
      const node = this.unpluggedNode;
      this.unpluggedNode = undefined;
      await this.demo.lab.network.plug(node);
      return `${node} is reconnected`;
    }
    const node = this.servingNode();
    this.unpluggedNode = node;
    await this.demo.lab.network.unplug(node);
    return `${node} is unplugged; press l to reconnect it`;
  }

  async toggleFreeze(): Promise<string> {
    if (this.frozenNode !== undefined) {
      const node = this.frozenNode;
      this.frozenNode = undefined;
      this.demo.cluster.node(node).signalDaemon("SIGCONT");
      return `resumed the daemon on ${node}`;
    }
    const node = this.servingNode();
    this.demo.cluster.node(node).signalDaemon("SIGSTOP");
    this.frozenNode = node;
    return `froze the daemon on ${node} (the proxy keeps running); press f to resume it`;
  }

  /** Returns the active node according to the cluster, or else the holder of the address. */
  private servingNode(): NodeName {
    const node = (this.model && activeNode(this.model, "vip")) ?? this.demo.watch.holder();
    if (node === undefined) throw new LabError("no node is active at the moment");
    return node;
  }

  private readonly onKey = (key: string): void => {
    if (key === "q" || key === CTRL_C) this.quit();
    const action = ACTIONS[key];
    if (!action) return;
    this.statusMessage = `${action.label}...`;
    this.lastAction = { label: action.label, atMs: monotonicMs() };
    void this.perform(action);
  };

  private async perform(action: Action): Promise<void> {
    this.statusMessage = await action.run(this).catch((error: unknown) => {
      if (error instanceof LabError) return error.message;
      throw error;
    });
  }

  private draw(): void {
    const columns = process.stdout.columns ?? 80;
    const footer = [...this.serviceLines(), `Dashboard: ${this.dashboardUrl}`, ...menuLines(columns)];
    const statusRows = Math.max(3, (process.stdout.rows ?? 24) - footer.length - 1);
    const status = this.model ? statusText(this.model, DEFAULT_DISPLAY).map(colouredText) : ["no daemon is responding"];
    const lines = [...status.slice(0, statusRows), "-".repeat(columns), ...footer];
    process.stdout.write(CURSOR_HOME + lines.join(`${CLEAR_LINE}\r\n`) + CLEAR_LINE + CLEAR_BELOW);
  }

  private serviceLines(): string[] {
    const { prober, vip, watch } = this.demo;
    const now = monotonicMs();
    const outage = prober.measureSoFar({ fromMs: this.lastAction.atMs, toMs: now });
    const lastSuccess = prober.lastSuccess();
    const isServiceUp = lastSuccess && now - lastSuccess.endedMs < 300;
    const proxy = this.model && activeNode(this.model, "vip");
    const conflictText =
      watch.conflicts.length === 0 ? "no address conflict" : `ADDRESS CONFLICT seen ${watch.conflicts.length} times`;
    return [
      `Service http://${vip}/ (${REQUESTS_PER_SECOND} requests/s): ${isServiceUp ? `served by ${lastSuccess.servedBy} through ${proxy ?? "..."}` : "DOWN"}`,
      `  since ${this.lastAction.label}, ${Math.round((now - this.lastAction.atMs) / 1000)} s ago: ${formatOutage(outage)}`,
      `  ${vip} is held by ${watch.holder() ?? "no node"}, ${conflictText}`,
      printable(this.statusMessage),
    ];
  }
}

/** Wraps the key legend to the terminal width. */
function menuLines(columns: number): string[] {
  const entries = [...Object.entries(ACTIONS).map(([key, { label }]) => `${key} ${label}`), "q quit"];
  const lines: string[] = [];
  for (const entry of entries) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + entry.length + 5 < columns) lines[lines.length - 1] = `${last}   ${entry}`;
    else lines.push(entry);
  }
  return lines;
}
