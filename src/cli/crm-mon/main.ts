/** `crm_mon`: shows the status once, after every change, or as a live screen. */

import { spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { replaceFile } from "../../agents/safe-path.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { refuseUnsupportedEnvironment } from "../common/cib-environment.js";
import { asCommandError, type CommandError, errorLines, failingAs } from "../common/command-error.js";
import { formatHelp } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { CRM_MON, packageVersion } from "../common/installation.js";
import { formatOutput, multiLine } from "../common/output.js";
import { processTerminal, type Terminal } from "../common/terminal.js";
import { Session } from "../operations/session.js";
import { NO_OPTIONS } from "../operations/session-services.js";
import { CRM_MON_PROGRAM, type MonOptions, readMonOptions } from "./options.js";

/** Returns the exit code. */
export async function crmMon(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  let options: MonOptions | undefined;
  try {
    options = readMonOptions(argv, canShowScreen());
    // A file has no changes to follow. Pacemaker's crm_mon also prints it once.
    if (process.env.CIB_file !== undefined && (options.action === "live" || options.action === "follow"))
      options = { ...options, action: "once", daemonize: false };
    if (options.action === "live" || options.daemonize) refuseUnsupportedEnvironment(process.env);
    if (options.daemonize && !process.env[DAEMONIZED_VARIABLE]) return daemonize(argv, options);
    return await run(options, terminal);
  } catch (error) {
    const failure = asCommandError(error);
    if (options?.form === "simple") return reportPluginError(failure, terminal);
    for (const line of errorLines(failure)) terminal.printError(`crm_mon: ${line}`);
    return failure.exitCode;
  }
}

/** The environment variable that marks the daemonized process. */
const DAEMONIZED_VARIABLE = "CRM_MON_IN_BACKGROUND";

function daemonize(argv: readonly string[], { pidFile }: MonOptions): number {
  const env = { ...process.env, [DAEMONIZED_VARIABLE]: "yes" };
  const background = spawn(process.execPath, [CRM_MON, ...argv], { detached: true, stdio: "ignore", env });
  background.unref();
  if (pidFile !== undefined) writeStatusFile(pidFile, `${background.pid}\n`);
  return ExitCode.ok;
}

/** Returns whether input and output are a terminal with cursor addressing, which the live screen needs. */
function canShowScreen(): boolean {
  const term = process.env.TERM ?? "";
  return process.stdin.isTTY === true && process.stdout.isTTY === true && term !== "" && term !== "dumb";
}

async function run(options: MonOptions, terminal: Terminal): Promise<number> {
  switch (options.action) {
    case "version":
      terminal.print(`crm_mon ${await packageVersion()}`);
      return ExitCode.ok;
    case "help":
      terminal.print(multiLine(formatHelp(CRM_MON_PROGRAM)));
      return ExitCode.ok;
    case "live": {
      const [{ runLiveScreen }, { runCrm }] = await Promise.all([
        import("../../tui/screen.js"),
        import("./run-crm.js"),
      ]);
      return runLiveScreen({ display: options.display, intervalMs: options.intervalMs, crm: runCrm });
    }
    case "once":
    case "follow":
      return printStates(options, terminal);
  }
}

async function printStates(options: MonOptions, terminal: Terminal): Promise<number> {
  const { renderStatus } = await import("../operations/render-status.js");
  const { display, form, page, intervalMs: refreshMs, outputTo } = options;
  const colour =
    outputTo === undefined && process.stdout.isTTY === true && !process.env.NO_COLOR && process.env.TERM !== "dumb";
  const agent = options.agent && new (await import("./external-agent.js")).ExternalAgent(options.agent);
  const session = new Session(terminal, { ...NO_OPTIONS, colour });
  const print = (state: ClusterState) => {
    const { lines, exitCode } = renderStatus(state, Date.now(), { display, form, colour, page, refreshMs });
    if (outputTo === undefined) session.print(lines);
    else writeStatusFile(outputTo, lines.map((line) => formatOutput(line)).join(""));
    return exitCode;
  };
  try {
    if (options.action === "once") return print(await session.state());
    for await (const state of watchStates(session, options)) {
      if (outputTo !== undefined || !agent) print(state);
      if (outputTo === undefined && !agent) terminal.print("");
      await agent?.notify(state);
    }
    return ExitCode.ok;
  } finally {
    session.close();
  }
}

/** Yields each cluster state. A daemonized crm_mon has no supervisor, so it reconnects when quorated is down. */
async function* watchStates(session: Session, { intervalMs }: MonOptions): AsyncIterable<ClusterState> {
  for (;;) {
    try {
      yield* session.states();
      if (!process.env[DAEMONIZED_VARIABLE]) return;
    } catch (error) {
      if (!process.env[DAEMONIZED_VARIABLE] || asCommandError(error).exitCode !== ExitCode.disconnected) throw error;
    }
    await delay(timerDelay(intervalMs));
  }
}

/** Replaces the file atomically, so that readers never see partial content. */
function writeStatusFile(path: string, text: string): void {
  failingAs(ExitCode.cannotCreate, `cannot write ${path}`, () => replaceFile(path, text, { mode: 0o644 }));
}

/** Reports an error as a Nagios plugin does: on standard output, with exit code 2 (critical) or 3 (unknown). */
function reportPluginError(error: CommandError, terminal: Terminal): number {
  const critical = error.exitCode === ExitCode.disconnected;
  terminal.print(`CLUSTER ${critical ? "CRIT" : "UNKNOWN"}: ${error.message}`);
  return critical ? 2 : 3;
}
