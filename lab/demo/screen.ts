/**
 * The interactive demo: the `crm_mon` display, the client's view of the service, and keys that inject faults.
 *
 * Actions run in the background, so one that blocks without quorum does not prevent healing the cluster with another
 * key. The client's statistics restart with each action.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { NodeName } from "../../src/core/model/names.js";
import { DEFAULT_DISPLAY } from "../../src/status/display-options.js";
import type { StatusModel } from "../../src/status/model.js";
import { colouredText, printable } from "../../src/status/text/lines.js";
import { statusText } from "../../src/status/text/status-text.js";
import { activeNode } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { formatOutage } from "../measure/outage.js";
import { type DemoEnvironment, REQUESTS_PER_SECOND } from "./environment.js";

const REFRESH_MS = 200;
const HOME = "\u001b[H";
const CLEAR_LINE = "\u001b[K";
const CLEAR_BELOW = "\u001b[J";
/** Switch to the alternate screen, hide the cursor and disable line wrap. LEAVE undoes this. */
const ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";
export const LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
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
  p: { label: "power off the active node", run: (screen) => screen.powerCut() },
  l: { label: "unplug/reconnect the active node", run: (screen) => screen.link() },
  f: { label: "freeze/resume its daemon", run: (screen) => screen.freeze() },
};

export class Screen {
  private model: StatusModel | undefined;
  private since = { label: "the start", atMs: monotonicMs() };
  private output = "";
  private unplugged: NodeName | undefined;
  private frozen: NodeName | undefined;
  private quitting = false;

  constructor(private readonly demo: DemoEnvironment) {}

  /** Runs until the user quits. */
  async run(): Promise<void> {
    process.stdin.setRawMode(true).setEncoding("utf8").on("data", this.press).resume();
    process.stdout.write(ENTER);
    try {
      while (!this.quitting) {
        this.model = await this.demo.cluster.anyStatus();
        this.draw();
        await delay(REFRESH_MS);
      }
    } finally {
      process.stdin.off("data", this.press).setRawMode(false).pause();
      process.stdout.write(LEAVE);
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

  async powerCut(): Promise<string> {
    const node = this.servingNode();
    await this.demo.cluster.node(node).machine.cutPower();
    return `${node} lost power; fencing will power it back on`;
  }

  async link(): Promise<string> {
    if (this.unplugged !== undefined) {
      const node = this.unplugged;
      this.unplugged = undefined;
      await this.demo.lab.network.plug(node);
      return `${node} is reconnected`;
    }
    const node = this.servingNode();
    this.unplugged = node;
    await this.demo.lab.network.unplug(node);
    return `${node} is unplugged; press l to reconnect it`;
  }

  async freeze(): Promise<string> {
    if (this.frozen !== undefined) {
      const node = this.frozen;
      this.frozen = undefined;
      this.demo.cluster.node(node).signalDaemon("SIGCONT");
      return `resumed the daemon on ${node}`;
    }
    const node = this.servingNode();
    this.demo.cluster.node(node).signalDaemon("SIGSTOP");
    this.frozen = node;
    return `froze the daemon on ${node} (the proxy keeps running); press f to resume it before it is fenced`;
  }

  /** Returns the active node according to the cluster, or else the holder of the address. */
  private servingNode(): NodeName {
    const node = (this.model && activeNode(this.model, "proxy")) ?? this.demo.watch.holder();
    if (node === undefined) throw new LabError("no node is active at the moment");
    return node;
  }

  private readonly press = (key: string): void => {
    if (key === "q" || key === CTRL_C) this.quit();
    const action = ACTIONS[key];
    if (!action) return;
    this.output = `${action.label}...`;
    this.since = { label: action.label, atMs: monotonicMs() };
    void this.perform(action);
  };

  private async perform(action: Action): Promise<void> {
    this.output = await action.run(this).catch((error: unknown) => {
      if (error instanceof LabError) return error.message;
      throw error;
    });
  }

  private draw(): void {
    const columns = process.stdout.columns ?? 80;
    const below = [...this.serviceLines(), "", ...menuLines(columns)];
    const room = Math.max(3, (process.stdout.rows ?? 24) - below.length - 1);
    const status = this.model ? statusText(this.model, DEFAULT_DISPLAY).map(colouredText) : ["no daemon is responding"];
    const lines = [...status.slice(0, room), "-".repeat(columns), ...below];
    process.stdout.write(HOME + lines.join(`${CLEAR_LINE}\r\n`) + CLEAR_LINE + CLEAR_BELOW);
  }

  private serviceLines(): string[] {
    const { prober, vip, watch } = this.demo;
    const now = monotonicMs();
    const outage = prober.measureSoFar({ fromMs: this.since.atMs, toMs: now });
    const served = prober.lastSuccess();
    const working = served && now - served.endedMs < 300;
    const proxy = this.model && activeNode(this.model, "proxy");
    const conflictText =
      watch.conflicts.length === 0 ? "no address conflict" : `ADDRESS CONFLICT seen ${watch.conflicts.length} times`;
    return [
      `Service http://${vip}/ (${REQUESTS_PER_SECOND} requests/s): ${working ? `served by ${served.servedBy} through ${proxy ?? "..."}` : "DOWN"}`,
      `  since ${this.since.label}, ${Math.round((now - this.since.atMs) / 1000)} s ago: ${formatOutage(outage)}`,
      `  ${vip} is held by ${watch.holder() ?? "no node"}, ${conflictText}`,
      printable(this.output),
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
