/**
 * A lab machine: its own network, PID, mount, UTS and IPC namespaces, one interface per link, and a disk (a directory)
 * that survives power cuts.
 *
 * reboot(2) inside the machine kills its PID namespace. The machine boots again after `bootDelayMs`, unless it asked to
 * power off. Magic SysRq is masked, because it would affect the host.
 *
 * A power cut first takes the ports down, so that dying sockets send no FIN or RST, and then kills init. It completes
 * when init is reaped. Powering on recreates everything except the disk and the cable state, and then runs `boot`.
 */
import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Millis } from "../../src/core/model/duration.js";
import { type CommandOptions, type CommandResult, LabError, run, runOrFail } from "../common/command.js";
import type { LabNetwork } from "./network.js";
import { isProgram, type LabProcess, listProcesses, signalProcess } from "./processes.js";

/**
 * The machine's init script. Prints its pid before mounting its own /proc, so the pid is valid in the lab's namespace.
 */
const INIT_SCRIPT = `
read -r pid rest </proc/self/stat
mount -t proc proc /proc || exit 1
for file in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do
  [ ! -e "$file" ] || mount --bind /dev/null "$file" || exit 1
done
mount -t sysfs sysfs /sys && mount -t tmpfs -o mode=755 tmpfs /run && hostname "$1" || exit 1
gateway=$2
shift 2
echo "$pid"
read -r attached
# A new network namespace inherits these from the host, and distributions differ.
for file in /proc/sys/net/ipv4/conf/*/rp_filter /proc/sys/net/ipv4/conf/*/promote_secondaries; do
  [ ! -w "$file" ] || echo 0 >"$file"
done
ip link set lo up || exit 1
link=0
for address; do
  ip address add "$address/24" dev "eth$link" && ip link set "eth$link" up || exit 1
  link=$((link + 1))
done
[ -z "$gateway" ] || ip route add default via "$gateway" || exit 1
`;

/** The command that a machine runs as PID 1, once its interfaces are up. */
export interface Init {
  /** A shell script. It prints one line when the machine is ready to be entered, and then never exits. */
  readonly script: string;
  /** Variables for the script and for every program that is run on the machine. */
  readonly env?: Readonly<Record<string, string>>;
  /** Called before the script starts, with its pid in the lab's namespace. */
  readonly prepare?: (pid: number) => void;
}

const IDLE_INIT: Init = { script: "echo up; exec </dev/null >/dev/null; sleep infinity & while :; do wait; done" };

export interface MachineSettings {
  /** The host name and switch port: lower-case letters, digits and dashes, at most 15 characters. */
  readonly name: string;
  /** One address per link. An address in 198.18.N.0/24 connects its link to switch N. */
  readonly addresses: readonly string[];
  /** The next hop of the default route; none by default. */
  readonly gateway?: string;
  readonly disk: string;
  /** The delay between reboot(2) and the next boot; default 1000. */
  readonly bootDelayMs?: Millis;
  /** Called if the machine fails to boot after reboot(2). */
  readonly onError?: (error: Error) => void;
}

interface RunningInit {
  /** The `unshare` parent of init, which exits once it has reaped init. */
  readonly unshare: ChildProcess;
  readonly initPid: number;
  dying: boolean;
}

export class Machine {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly disk: string;
  init = IDLE_INIT;
  boot: () => Promise<void> = async () => undefined;
  private running: RunningInit | undefined;
  private isClosed = false;
  private queue: Promise<void> = Promise.resolve();

  constructor(
    private readonly network: LabNetwork,
    private readonly settings: MachineSettings,
  ) {
    if (!/^[a-z][a-z0-9-]{0,14}$/.test(settings.name)) throw new LabError(`invalid machine name: ${settings.name}`);
    this.name = settings.name;
    this.addresses = settings.addresses;
    this.disk = settings.disk;
    mkdirSync(this.disk, { recursive: true });
  }

  /** Returns the address on the first link. */
  get address(): string {
    return this.addresses[0] ?? "";
  }

  /** Returns the switch port for a link, as used by the methods of LabNetwork. */
  port(link: number): string {
    return link === 0 ? this.name : `${this.name}.${link}`;
  }

  get powered(): boolean {
    return this.running !== undefined;
  }

  /** Returns true if the machine is on and no power cut is in progress. */
  get alive(): boolean {
    return this.running !== undefined && !this.running.dying;
  }

  /** Returns the pid of the machine's init in the lab's namespace. */
  get initPid(): number {
    if (!this.running) throw new LabError(`${this.name} is off`);
    return this.running.initPid;
  }

  /** Powers the machine on, unless it is already on or has been closed. */
  powerOn(): Promise<void> {
    return this.enqueue(async () => {
      if (this.running || this.isClosed) return;
      const init = await this.makeNamespaces();
      this.running = init;
      init.unshare.once("exit", (_code, signal) => this.onInitExit(init, signal));
      await this.boot();
    });
  }

  /** Resolves when all processes of the machine are dead. Does nothing if it is off. */
  cutPower(): Promise<void> {
    return this.enqueue(async () => {
      if (!this.running) return;
      const { unshare, initPid } = this.running;
      this.running.dying = true;
      // The machine may be rebooting itself concurrently.
      const exited = once(unshare, "exit");
      await Promise.all(this.addresses.map((_, link) => this.network.detach(this.port(link))));
      const nsenterPids = this.nsenterPids(unshare);
      signalProcess(initPid, "SIGKILL");
      for (const pid of nsenterPids) signalProcess(pid, "SIGKILL");
      await exited;
      this.running = undefined;
    });
  }

  /** Cuts the power for good. A reboot that is in progress would otherwise bring the machine back. */
  close(): Promise<void> {
    this.isClosed = true;
    return this.cutPower();
  }

  /** Handles the exit of init. SIGHUP means that a reboot was requested (see reboot(2) and pid_namespaces(7)). */
  private onInitExit(init: RunningInit, signal: NodeJS.Signals | null): void {
    if (this.running !== init || init.dying) return;
    init.dying = true;
    for (const [link] of this.addresses.entries()) this.network.markPortDestroyed(this.port(link));
    this.running = undefined;
    if (signal !== "SIGHUP") return;
    const { bootDelayMs = 1000, onError } = this.settings;
    setTimeout(() => void this.powerOn().catch((error: Error) => onError?.(error)), bootDelayMs).unref();
  }

  /**
   * Starts a program on the machine. A power cut kills it.
   *
   * The program gets its own session, and so its own share of a busy host (sched(7), "The autogroup feature"). With one
   * share for the whole lab, a `crm` command starves the backend servers, which a client sees as an outage.
   */
  spawn(argv: readonly string[], stdio: StdioOptions, env: Readonly<Record<string, string>> = {}): ChildProcess {
    const [program = "", ...args] = this.nsenterArgv(argv);
    return spawn(program, args, { stdio, detached: true, env: { ...process.env, ...this.env, ...env } });
  }

  /** Starts a program whose output is appended to NAME.log on the machine's disk. */
  startLogged(name: string, argv: readonly string[]): void {
    const log = openSync(join(this.disk, `${name}.log`), "a");
    this.spawn(argv, ["ignore", log, log]);
    closeSync(log);
  }

  /** Runs a program on the machine and waits for it. */
  run(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    return run(this.nsenterArgv(argv), { ...options, env: { ...this.env, ...options.env } });
  }

  runOrFail(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
    return runOrFail(this.nsenterArgv(argv), { ...options, env: { ...this.env, ...options.env } });
  }

  /** Translates a path on the machine, such as one in its private /run, to a path that the lab can open. */
  pathInside(path: string): string {
    return `/proc/${this.initPid}/root${path}`;
  }

  processes(): readonly LabProcess[] {
    return this.running ? listProcesses(this.running.initPid) : [];
  }

  /** Signals every process of a program. Returns how many received the signal. */
  signalByName(name: string, signal: NodeJS.Signals): number {
    const targets = this.processes().filter((each) => isProgram(each, name));
    return targets.filter((target) => signalProcess(target.pid, signal)).length;
  }

  /** Signals the process named in `pidFile`, a path on the machine. Returns whether the process existed. */
  signalByPidFile(pidFile: string, signal: NodeJS.Signals): boolean {
    const innerPid = Number(readFileSync(this.pathInside(pidFile), "utf8").trim());
    const target = this.processes().find((each) => each.innerPid === innerPid);
    return target !== undefined && signalProcess(target.pid, signal);
  }

  /**
   * Returns the nsenter parents of the machine's processes, which a power cut must kill too. nsenter stops when its
   * child is stopped; it would then never reap the child, and the namespace could not exit.
   */
  private nsenterPids(unshare: ChildProcess): readonly number[] {
    const machineProcesses = this.processes();
    const ownPids = new Set([unshare.pid, ...machineProcesses.map((each) => each.pid)]);
    return [...new Set(machineProcesses.map((each) => each.parentPid))].filter((pid) => !ownPids.has(pid));
  }

  private nsenterArgv(argv: readonly string[]): string[] {
    const namespaces = ["--mount", "--uts", "--ipc", "--net", "--pid"];
    return ["nsenter", "--target", String(this.initPid), ...namespaces, "--", ...argv];
  }

  private async makeNamespaces(): Promise<RunningInit> {
    const namespaces = ["--mount", "--net", "--pid", "--uts", "--ipc", "--fork", "--kill-child"];
    const script = INIT_SCRIPT + this.init.script;
    const consoleLog = openSync(this.consoleLog, "a");
    const args = [this.name, this.settings.gateway ?? "", ...this.addresses];
    const unshare = spawn("unshare", [...namespaces, "sh", "-c", script, "init", ...args], {
      env: { ...process.env, ...this.env },
      stdio: ["pipe", "pipe", consoleLog],
    });
    closeSync(consoleLog);
    try {
      return { unshare, initPid: await this.bringUp(unshare), dying: false };
    } catch (error) {
      unshare.kill("SIGKILL");
      throw error;
    }
  }

  private async bringUp({ stdin, stdout }: ChildProcess): Promise<number> {
    if (!stdin || !stdout) throw new LabError(`${this.name} failed to boot: cannot run unshare (util-linux)`);
    const lines = createInterface({ input: stdout })[Symbol.asyncIterator]();
    const initPid = Number(await this.nextLine(lines));
    for (const [link, address] of this.addresses.entries()) {
      const subnet = Number(address.split(".")[2]);
      await this.network.attach({ port: this.port(link), link, subnet, initPid, mac: macAddress(address) });
    }
    this.init.prepare?.(initPid);
    stdin.write("attached\n");
    await this.nextLine(lines);
    return initPid;
  }

  private async nextLine(lines: AsyncIterator<string>): Promise<string> {
    const line = await lines.next();
    if (line.done) throw new LabError(`${this.name} failed to boot: see ${this.consoleLog}`);
    return line.value;
  }

  private get env(): Readonly<Record<string, string>> {
    return { HOSTNAME: this.name, ...this.init.env };
  }

  private get consoleLog(): string {
    return join(this.disk, "console.log");
  }

  private enqueue(work: () => Promise<void>): Promise<void> {
    const result = this.queue.then(work);
    // The caller receives the error; later operations run regardless.
    this.queue = result.catch(() => undefined);
    return result;
  }
}

/** Derives the MAC address from the IP address, so that it survives power cycles. */
export function macAddress(address: string): string {
  const bytes = address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"));
  return ["02", "00", ...bytes].join(":");
}
