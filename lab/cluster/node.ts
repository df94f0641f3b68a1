/**
 * A cluster node in the lab: a machine that starts the real daemon at boot and restarts it after a failure, as a
 * service manager would.
 *
 * Configuration, state and log are on the machine's disk and survive a power cut. Sockets and pid files in /run do not.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, copyFileSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { type CommandResult, LabError } from "../common/command.js";
import { agentToolArgv, type Program, programArgv } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import { type LabProcess, signalProcess } from "../namespaces/processes.js";
import { ClusterNode, RUN_DIRECTORY, SOCKET } from "./cluster-node.js";

/** The exit code that tells the service manager not to restart the daemon. */
const DO_NOT_RESPAWN = 100;

interface Daemon {
  /** The nsenter process that is the daemon's parent. */
  readonly nsenter: ChildProcess;
  exitExpected: boolean;
}

export interface DaemonExit {
  readonly node: string;
  readonly reason: string;
}

export class LabNode extends ClusterNode {
  /** Daemon exits that were neither requested nor caused by a power cut, oldest first. */
  readonly unexpectedExits: DaemonExit[] = [];
  private daemon: Daemon | undefined;
  private nodejs = process.execPath;

  /** `quorateYaml` builds the configuration file from this node's paths. */
  constructor(
    machine: Machine,
    quorateYaml: (paths: { key: string; state: string; run: string }) => string,
    key: string,
    private readonly restartMs: Millis,
  ) {
    super(machine);
    const paths = { key: this.diskPath("key"), state: this.diskPath("state"), run: RUN_DIRECTORY };
    mkdirSync(paths.state, { recursive: true });
    writeFileSync(paths.key, `${key}\n`, { mode: 0o600 });
    writeFileSync(this.configFile, quorateYaml(paths));
    machine.boot = async () => this.startDaemon();
  }

  get configFile(): string {
    return this.diskPath("quorate.yaml");
  }

  get logFile(): string {
    return this.diskPath("quorated.log");
  }

  /** Makes later daemons run on a copy of Node.js, so that they share no memory with other nodes. */
  copyNodejs(): void {
    this.nodejs = this.diskPath("node");
    copyFileSync(process.execPath, this.nodejs);
  }

  startDaemon(): void {
    const log = openSync(this.logFile, "a");
    const [, ...args] = programArgv("quorated", "--config", this.configFile);
    const nsenter = this.machine.spawn([this.nodejs, ...args], ["ignore", log, log]);
    closeSync(log);
    const daemon = { nsenter, exitExpected: false };
    this.daemon = daemon;
    nsenter.once("exit", (code, signal) => this.onDaemonExit(daemon, code ?? signal));
  }

  /** Stops the daemon cleanly, which moves its resources away first. Rejects on timeout. */
  async stopDaemon(timeoutMs: Millis = 60_000): Promise<void> {
    const { daemon } = this;
    if (!daemon) throw new LabError(`no daemon runs on ${this.name}`);
    daemon.exitExpected = true;
    const exited = once(daemon.nsenter, "exit");
    this.signalDaemon("SIGTERM");
    const timeout = delay(timeoutMs, "late" as const, { ref: false });
    if ((await Promise.race([exited, timeout])) === "late") {
      throw new LabError(`the daemon of ${this.name} did not stop within ${timeoutMs} ms: see ${this.logFile}`);
    }
  }

  /** Signals only the daemon: `SIGSTOP` freezes it, `SIGCONT` resumes it, and `SIGKILL` simulates a crash. */
  signalDaemon(signal: NodeJS.Signals): void {
    if (!signalProcess(this.daemonProcess().pid, signal)) throw new LabError(`no daemon runs on ${this.name}`);
  }

  daemonProcess(): LabProcess {
    const parentPid = this.daemon?.nsenter.pid;
    const found = this.machine.processes().find((each) => each.parentPid === parentPid);
    if (!found) throw new LabError(`no daemon runs on ${this.name}`);
    return found;
  }

  /** Runs a Quorate command on this node. */
  command(program: Program, ...args: readonly string[]): Promise<CommandResult> {
    return this.machine.run(programArgv(program, ...args), { env: { QUORATE_SOCKET: SOCKET } });
  }

  /** Runs one of the tools in bin/agent, such as `crm_resource`, on this node. */
  agentTool(name: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.machine.run(agentToolArgv(name, ...args), { env: { QUORATE_SOCKET: SOCKET } });
  }

  private onDaemonExit(daemon: Daemon, code: number | string | null): void {
    if (this.daemon === daemon) this.daemon = undefined;
    if (daemon.exitExpected || !this.machine.alive) return;
    this.unexpectedExits.push({ node: this.name, reason: `exit code ${code}` });
    if (code === DO_NOT_RESPAWN) return;
    setTimeout(() => {
      if (this.machine.alive && !this.daemon) this.startDaemon();
    }, this.restartMs).unref();
  }

  private diskPath(file: string): string {
    return join(this.machine.disk, file);
  }
}
