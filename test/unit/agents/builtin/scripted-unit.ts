/** Stands in for systemd, with one unit that runs the shell script `program` of life-cycles.test.ts. */
import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { readIfPresent, waitUntil } from "../../../../src/agents/builtin/agent.js";
import { readProcess, sendSignal } from "../../../../src/agents/builtin/processes.js";
import type { ServiceProperties } from "../../../../src/agents/systemd/service-command.js";
import { parseRelations } from "../../../../src/agents/systemd/unit-relations.js";
import { type JobOutcome, SystemdUnits, type UnitState } from "../../../../src/agents/systemd/units.js";
import { agentCall } from "./agent-call.js";

const until = (condition: () => boolean) => waitUntil(agentCall("monitor"), 60_000, condition);

export class ScriptedUnit extends SystemdUnits {
  /** The state of web.socket, which activates the unit. */
  socket: "none" | "active" | "inactive" = "none";
  private pid = 0;
  /** How many more queries see the restart job. */
  private restartQueries = 0;

  /** `load` gets the text of the file `conf`, and throws if the server rejects it. */
  constructor(
    private readonly path: (name: string) => string,
    private readonly load: (text: string) => void,
  ) {
    super();
  }

  async run(): Promise<void> {
    this.load(this.read("conf"));
    const args = [this.path("program"), this.path("."), "pid"];
    this.pid = spawn("/bin/sh", args, { detached: true, stdio: "ignore" }).pid ?? 0;
    await until(() => Number(this.read("pid")) === this.pid);
  }

  async beginRestart(): Promise<void> {
    await this.stop();
    this.restartQueries = 4;
  }

  override async summary() {
    if (this.restartQueries > 0 && --this.restartQueries === 0) await this.run();
    const active = readProcess(this.pid) ? "active" : "inactive";
    return { path: "/web", load: "loaded", active, sub: "", jobType: this.restartQueries > 0 ? "restart" : "" };
  }

  override async state(unit = "web.service") {
    const isSocket = unit === "web.socket";
    const isActive = isSocket ? this.socket === "active" : readProcess(this.pid) !== undefined;
    // systemd removes the pid file when it notices the exit.
    if (!isSocket && !isActive) rmSync(this.path("pid"), { force: true });
    const state: Partial<UnitState> = {
      path: "/web",
      active: isActive ? "active" : "inactive",
      fileState: "enabled",
      after: [],
      before: [],
      relations: parseRelations({ TriggeredBy: isSocket || this.socket === "none" ? [] : ["web.socket"] }),
    };
    return state as UnitState;
  }

  override async stateAndService(unit: string, deadline: number) {
    const state = await this.state(unit);
    return { state, service: await this.service(state, deadline) };
  }

  override async acceptsConnections() {
    return false;
  }

  /** Only the socket is started in this way. */
  override start() {
    return this.job(async () => {
      this.socket = "active";
    });
  }

  override async mainPid() {
    return this.pid;
  }

  override async serviceProperties(): Promise<ServiceProperties> {
    return {
      Type: "notify-reload",
      ExecStart: [["/bin/sh", ["sh", "$CONFIG"]]],
      Environment: [`CONFIG=${this.path("conf")}`],
    };
  }

  override startOnce() {
    return this.job(() => this.run());
  }

  override reload() {
    return this.job(async () => {
      const child = this.read("child");
      this.load(this.read("conf"));
      process.kill(this.pid, "SIGHUP");
      await until(() => this.read("child") !== child);
    });
  }

  override stop(unit = "web.service") {
    return this.job(async () => {
      if (unit === "web.socket") {
        this.socket = "inactive";
        return;
      }
      if (readProcess(this.pid)) sendSignal(-this.pid, "SIGKILL");
      await until(() => !readProcess(this.pid));
    });
  }

  private async job(work: () => Promise<void>): Promise<JobOutcome> {
    const result = await work().then(
      () => "done",
      () => "failed",
    );
    return { state: await this.state(), finished: true, result };
  }

  private read(name: string): string {
    return readIfPresent(this.path(name));
  }
}
