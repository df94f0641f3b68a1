/**
 * ocf:quorate:process: supervises a program that runs in the foreground.
 *
 * The program leads its own session and process group, and the resource is not stopped while any member survives. It is
 * identified by its pid and start time, in a file that only root can write. The pid file is only for the administrator: a
 * user who can remove it must not make a running program look stopped.
 */
import { constants } from "node:os";
import { basename, dirname } from "node:path";
import type { Millis } from "../../../core/model/duration.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { shellQuote } from "../../../core/model/shell.js";
import { removeFile, replaceFile } from "../../safe-path.js";
import {
  type AgentCall,
  AgentFailure,
  type BuiltInAgent,
  failure,
  notConfigured,
  notInstalled,
  waitUntil,
} from "../agent.js";
import { readParameters, timeToMs } from "../parameters.js";
import { noteChildren, ProcessGroup } from "../process-group.js";
import { listChildren, readProcess, sessionSerialOf } from "../processes.js";
import { DISK_PROBLEM, findUser, runProgram, SAFE_FILE, safeFile, startDetached } from "../programs.js";
import { checkUnit } from "../servers/units/competitors.js";
import { PROCESS_DESCRIPTION } from "./description.js";

const NO_LOG = "/dev/null";
/** The program gets the locale of its environment file, not that of the agents. */
const PROGRAM_ENVIRONMENT = { LC_ALL: undefined };
const PID_FILE_WAIT_MS: Millis = 1000;
/** As glibc numbers them (signal(7)). */
const REAL_TIME_SIGNALS = { MIN: 34, MAX: 64 };

type Settings = Readonly<
  Record<"command" | "user" | "directory" | "envfile" | "logfile" | "pidfile", string> &
    Record<"grace" | "check" | "stop_signal" | "stop_timeout" | "unit", string>
>;

/** In the state `leftover`, the program has exited but its children have not. */
type State =
  { readonly kind: "stopped" } | { readonly kind: "running" | "suspended" | "leftover"; readonly group: ProcessGroup };

export const PROCESS_AGENT: BuiltInAgent = {
  async run(call) {
    // The default of `pidfile` is only a description.
    const settings = { ...readParameters(call, PROCESS_DESCRIPTION), pidfile: call.parameter("pidfile") } as Settings;
    if (call.action === "monitor") return monitor(call, settings);
    if (call.action === "stop") return stop(call, settings);
    await validate(call, settings);
    if (call.action === "start") await start(call, settings);
    if (call.action === "ready") await checkReadiness(call, settings);
  },
};

async function readState(call: AgentCall): Promise<State> {
  const [, leader, startTicks, serial] = /^(\d+) (\d+)(?: (\S+))?$/.exec(call.loadState("start") ?? "") ?? [];
  const pid = Number(leader);
  if (!pid) return { kind: "stopped" };
  // Another group may have got the number while nobody was watching.
  const group = new ProcessGroup(pid, (member) => !serial || sessionSerialOf(member.pid) === serial);
  const main = readProcess(pid);
  if (main && main.startTicks === Number(startTicks))
    return { kind: main.isSuspended ? "suspended" : "running", group };
  if (!main && (await group.isAlive())) return { kind: "leftover", group };
  // From now on, another user's group can get this number.
  forget(call);
  return { kind: "stopped" };
}

async function start(call: AgentCall, settings: Settings): Promise<void> {
  call.makeStateDirectory();
  const state = await readState(call);
  if (state.kind === "running") return call.writeWatchFile([String(state.group.id)]);
  if (state.kind === "suspended") throw failure(`process ${state.group.id} was suspended by a signal`);
  if (state.kind === "leftover") {
    call.log(`killing the leftover children of process ${state.group.id}`);
    await state.group.kill(call);
  }
  const { command, options } = await shell(call, settings, `exec ${settings.command}`);
  const wrapper = [...(await logWrapper(call, settings)), ...options.wrapper];
  const program = await startDetached(call, command, { ...options, wrapper }, async (pid) => {
    await writePidFile(call, settings, pid);
    call.saveState("start", `${pid} ${readProcess(pid)?.startTicks} ${sessionSerialOf(pid) ?? ""}`);
  });
  const hasExited = () => program.exitCode() !== undefined;
  if (!(await waitUntil(call, timeToMs(settings.grace), hasExited))) return call.writeWatchFile([String(program.pid)]);
  await new ProcessGroup(program.pid).kill(call);
  await cleanUp(call, settings);
  const advice =
    settings.logfile === NO_LOG
      ? "set logfile to see why; the program must stay in the foreground"
      : lastLine((await safeFile(call, "read", settings.logfile, "tail", "-c", "1000")).stdout);
  throw failure(`the program exited within ${settings.grace} s with exit code ${program.exitCode()}: ${advice}`);
}

async function monitor(call: AgentCall, settings: Settings): Promise<void> {
  const state = await readState(call);
  if (state.kind === "stopped") throw new AgentFailure(OcfRc.notRunning);
  const pid = state.group.id;
  if (state.kind === "leftover")
    throw failure(
      `the program (pid ${pid}) has exited, but its children are still running: stop the resource to kill them`,
    );
  if (state.kind === "suspended") throw failure(`process ${pid} was suspended by a signal`);
  call.writeWatchFile([String(pid)]);
  noteChildren(pid, listChildren(pid));
  if (settings.check) {
    const { command, options } = await shell(call, settings, settings.check);
    const { rc, stdout } = await runProgram(call, command, { ...options, scope: "monitor" });
    if (rc !== 0) throw failure(`the check failed with exit code ${rc}: ${lastLine(stdout)}`);
  }
  if (!call.isProbe) warnOfCompetingUnit(settings);
}

async function stop(call: AgentCall, settings: Settings): Promise<void> {
  const state = await readState(call);
  if (state.kind !== "stopped") {
    const { group } = state;
    group.signal(signalNumber(settings.stop_signal) ?? "SIGTERM");
    group.signal("SIGCONT");
    if (!(await group.waitUntilGone(call, call.limitToTimeout(timeToMs(settings.stop_timeout))))) {
      call.log(`process group ${group.id} did not exit after the stop signal: sending SIGKILL`);
      await group.kill(call);
    }
  }
  await cleanUp(call, settings);
}

async function validate(call: AgentCall, settings: Settings): Promise<void> {
  const { directory, envfile, stop_signal: signal } = settings;
  if (signalNumber(signal) === undefined)
    throw notConfigured(`parameter stop_signal: '${signal}' is not a signal: use a name such as TERM or INT`);
  await requireOnNode(call, '[ -d "$1" ]', [directory], `directory: ${directory} does not exist on this node`);
  if (envfile) await requireOnNode(call, '[ -r "$1" ]', [envfile], `envfile: cannot read ${envfile} on this node`);
  if (!(await otherUser(call, settings))) await requireTrustedEnvfile(call, settings);
  const program = programOf(settings);
  // If the first word contains shell syntax, the shell reports any error at the start.
  if (!/^[\w./+-]*$/.test(program)) return;
  const problem = `command: ${program} was not found on this node`;
  await requireOnNode(call, 'cd "$1" && command -v -- "$2"', [directory, program], problem);
}

async function checkReadiness(call: AgentCall, settings: Settings): Promise<void> {
  const program = programOf(settings);
  if (program.startsWith("/"))
    await requireOnNode(call, '[ ! -e "$1" ] || [ -x "$1" ]', [program], `command: ${program} is not executable`);
  for (const name of ["logfile", "pidfile"] as const) {
    const directory = dirname(settings[name]);
    if (directory.startsWith("/") && settings[name] !== NO_LOG && directory !== call.stateDirectory)
      await requireOnNode(call, '[ -d "$1" ]', [directory], `${name}: ${directory} does not exist on this node`);
  }
  warnOfCompetingUnit(settings);
}

/**
 * Throws "not installed" unless `test` succeeds. The test runs in a shell, because the paths may be on a file system
 * that does not answer.
 */
async function requireOnNode(call: AgentCall, test: string, args: readonly string[], problem: string): Promise<void> {
  const { rc } = await runProgram(call, ["/bin/sh", "-c", test, "sh", ...args]);
  if (rc !== 0) throw notInstalled(`parameter ${problem}`);
}

function warnOfCompetingUnit(settings: Settings): void {
  const warning = checkUnit(settings.unit || basename(programOf(settings)));
  if (warning) throw new AgentFailure(OcfRc.degraded, warning);
}

/** Returns the user that the program runs as, or undefined if that is the agent's own user. */
async function otherUser(call: AgentCall, { user: name }: Settings) {
  const user = name ? await findUser(call, name) : undefined;
  if (name && !user) throw notInstalled(`parameter user: user ${name} does not exist on this node`);
  return user?.uid === process.getuid?.() ? undefined : user;
}

/** Returns how to run a shell command with the program's user, directory and environment. */
async function shell(call: AgentCall, settings: Settings, command: string) {
  const { envfile, directory } = settings;
  const user = await otherUser(call, settings);
  if (!user) await requireTrustedEnvfile(call, settings);
  // Root opens its own file, which the user may be unable to read, but only the user's shell evaluates it.
  const isOpenedByRoot = user && envfile && (await safeFile(call, "trusted", envfile)).rc === 0;
  const load = isOpenedByRoot ? 'load() { eval "$(cat <&3)"; }; load; exec 3<&-' : '[ -z "$1" ] || . "$1"';
  const script = `exec 2>&1; set -a; ${load}; set +a; cd "$2" || exit 1; set --; ${command}`;
  const wrapper = isOpenedByRoot ? ["/bin/sh", "-c", 'exec "$@" 2>&1 3<"$0"', envfile] : [];
  return {
    command: ["/bin/sh", "-c", script, "sh", envfile, directory],
    options: { user, wrapper, environment: PROGRAM_ENVIRONMENT },
  };
}

/**
 * Throws if the environment file, which is a shell script, is missing or another user can change it. A program that
 * already runs is only degraded, because it could not be started again.
 */
async function requireTrustedEnvfile(call: AgentCall, { envfile }: Settings): Promise<void> {
  if (!envfile || (await safeFile(call, "trusted", envfile)).rc === 0) return;
  const problem = `${envfile} would run as root, but is missing, or another user can change it: check 'namei -l ${shellQuote(envfile)}', or set user`;
  if (call.action === "monitor") throw new AgentFailure(OcfRc.degraded, `the check is not run: ${problem}`);
  throw notInstalled(`parameter envfile: ${problem}`);
}

/**
 * Returns the words that send a command's output to the log file. A full or read-only disk does not prevent a start.
 */
async function logWrapper(call: AgentCall, { logfile }: Settings): Promise<string[]> {
  if (logfile === NO_LOG) return [];
  const { rc, stderr } = await safeFile(call, "append", logfile, "true");
  if (rc === 0) return [SAFE_FILE, "append", logfile];
  if (rc !== DISK_PROBLEM)
    throw new AgentFailure(OcfRc.insufficientPrivileges, `parameter logfile: cannot write ${stderr.trim()}`);
  call.setExitReason(`started without a log file: cannot write ${stderr.trim()}`);
  return [];
}

async function writePidFile(call: AgentCall, { pidfile }: Settings, pid: number): Promise<void> {
  if (!pidfile)
    return call.tryTo("write the pid file", () => replaceFile(call.stateFile("pid"), `${pid}\n`, { mode: 0o644 }));
  const { rc, stderr } = await safeFile(call, "replace", pidfile, String(pid));
  if (rc === DISK_PROBLEM) call.log(`cannot write the pid file ${stderr.trim()}`);
  else if (rc !== 0)
    throw new AgentFailure(OcfRc.insufficientPrivileges, `parameter pidfile: cannot write ${stderr.trim()}`);
}

/** Removes the saved state and the pid file. The processes are gone, so nothing here may fail or hold up a stop. */
async function cleanUp(call: AgentCall, { pidfile }: Settings): Promise<void> {
  forget(call);
  if (pidfile) await runProgram(call, [SAFE_FILE, "remove", pidfile], { timeoutMs: PID_FILE_WAIT_MS });
  else call.tryTo("remove the pid file", () => removeFile(call.stateFile("pid")));
}

function forget(call: AgentCall): void {
  call.tryTo("remove the saved pid", () => call.clearState("start"));
}

/** Accepts the names of `kill -l`, with or without SIG. */
function signalNumber(text: string): number | undefined {
  const name = text.replace(/^SIG/, "");
  const [, base, offset = 0] = /^RT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? [];
  if (!base) return constants.signals[`SIG${name}` as NodeJS.Signals];
  const signal = REAL_TIME_SIGNALS[base as "MIN" | "MAX"] + Number(offset);
  return signal >= REAL_TIME_SIGNALS.MIN && signal <= REAL_TIME_SIGNALS.MAX ? signal : undefined;
}

function programOf({ command }: Settings): string {
  return command.split(" ", 1)[0] ?? "";
}

function lastLine(text: string): string {
  return text.trimEnd().split("\n").at(-1) ?? "";
}
