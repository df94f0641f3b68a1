/** Stands in for systemd, with one unit that runs the shell script `program` of life-cycles.test.ts. */
import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { readIfPresent, waitUntil } from "../../../../src/agents/builtin/agent.js";
import { readProcess, sendSignal } from "../../../../src/agents/builtin/processes.js";
import type { ServiceProperties } from "../../../../src/agents/systemd/service-command.js";
import { type JobOutcome, SystemdUnits, type UnitState } from "../../../../src/agents/systemd/units.js";
import { agentCall } from "./agent-call.js";

const until = (condition: () => boolean) => waitUntil(agentCall("monitor"), 60_000, condition);

export class ScriptedUnit extends SystemdUnits {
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

  override async state() {
    return { after: [], before: [], needsReload: false } as Partial<UnitState> as UnitState;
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

  override stop() {
    return this.job(async () => {
      if (readProcess(this.pid)) sendSignal(-this.pid, "SIGKILL");
      await until(() => !readProcess(this.pid));
      rmSync(this.path("pid"), { force: true });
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
