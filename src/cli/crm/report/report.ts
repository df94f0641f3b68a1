/**
 * `crm report`: collects diagnostic data in one archive.
 *
 * Most files hold the output of a `crm` command. The journal, configuration and status are replicated, so one report
 * covers the whole cluster; only the daemon's log is local. Values are redacted (redaction.ts). If an item
 * cannot be collected, its file holds the error, because reports are needed most when something is broken.
 */

import { spawnSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { arch, hostname, release, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { openForWriting, removeFile, withPinnedPath, writePrivateFile } from "../../../agents/safe-path.js";
import {
  type Projection,
  PUBLIC_PROJECTION,
  projectJournal,
  projectResponse,
} from "../../../core/access/projection.js";
import { reportProjection } from "../../../core/access/redaction.js";
import { errorMessage } from "../../../core/model/invariant.js";
import { asCommandError, failingAs, notSupported, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { packageVersion } from "../../common/installation.js";
import { formatOutput, type Output } from "../../common/output.js";
import { JOURNAL_FILE } from "../../operations/saved-journal.js";
import { Session } from "../../operations/session.js";
import { NO_OPTIONS } from "../../operations/session-services.js";
import type { Commands, Invocation } from "../command.js";
import { findTarget, parseCommandLine } from "../command-line/parser.js";
import { CONFIGURE } from "../configure/commands.js";
import { COROSYNC } from "../corosync.js";
import { FENCE } from "../fence.js";
import { HISTORY } from "../history/commands.js";
import { formatTimestamp } from "../history/format.js";
import { parseTimeRange, type TimeRange } from "../history/time.js";
import { verify } from "../preview.js";
import { STATUS } from "../status.js";
import { secretMask } from "./secret-mask.js";

const DEFAULT_SPAN_MS = 12 * 3_600_000;

/** Maps file names to their contents. */
type ReportFiles = Readonly<Record<string, string>>;

const OTHER_NODES_ADVICE = "one report covers the whole cluster; for another node's daemon log, run `crm report` there";
const UNSUPPORTED_OPTIONS: Readonly<Record<string, string>> = {
  nodes: OTHER_NODES_ADVICE,
  user: OTHER_NODES_ADVICE,
  lookFor: "search the log in the report with grep",
};

export async function report({ args, options, session }: Invocation): Promise<void> {
  for (const [option, alternative] of Object.entries(UNSUPPORTED_OPTIONS)) {
    if (options[option] !== undefined)
      throw notSupported(`the option --${option.replace("lookFor", "look-for")}`, alternative);
  }
  const range = readTimeRange(options);
  const mask = secretMask(toStringList(options.secret));
  const localTime = formatTimestamp(Date.now()).slice(0, 19).replace(" ", "T").replaceAll(":", "");
  const folder = resolve(args[0] ?? `crm_report-${hostname()}-${localTime}`);
  const archive = `${folder}.tar.gz`;
  for (const path of [folder, archive])
    if (existsSync(path)) throw usageError(`${path} already exists; specify another destination`);
  const extraFiles = [...toStringList(options.log), ...toStringList(options.extra)];
  const projection = await loadRedactionRules(session);
  const maskLog = projection === PUBLIC_PROJECTION ? (text: string) => text : projection.output;
  const contents: ReportFiles = {
    ...(await collectCommandOutput(range, projection)),
    [JOURNAL_FILE]: await exportJournal(session, projection),
    "versions.txt": await collectVersions(),
    ...(options.ownLog === false ? {} : { "quorated.log": maskLog(daemonLog(range)) }),
    ...Object.fromEntries(extraFiles.map((file) => [basename(file), maskLog(readFileOrError(file))])),
  };
  const writeFolder = (path: string) => {
    withPinnedPath(path, {}, (pinned) => mkdirSync(pinned, { mode: 0o700 }));
    for (const [name, text] of Object.entries(contents)) writePrivateFile(join(path, name), mask(text), "create");
  };
  const save = () =>
    options.directory === true ? writeFolder(folder) : writeArchive(archive, basename(folder), writeFolder);
  failingAs(ExitCode.cannotCreate, "cannot save the report", save);
  session.info(`saved the report to ${options.directory === true ? folder : archive}`);
}

async function loadRedactionRules(session: Session): Promise<Projection> {
  try {
    return reportProjection(await session.liveState(), await session.revisions());
  } catch {
    session.warn(
      "the configuration cannot be read, so logs are masked by parameter name only: check them before sharing",
    );
    return PUBLIC_PROJECTION;
  }
}

function toStringList(option: unknown): readonly string[] {
  return Array.isArray(option) ? option.map(String) : [];
}

function readTimeRange({ from, to }: Invocation["options"]): TimeRange {
  const now = Date.now();
  const { since, until } = parseTimeRange({ from: from?.toString(), to: to?.toString() }, now, DEFAULT_SPAN_MS);
  return { since, until: Math.min(until, now) + 1000 };
}

// ---- output of crm commands ----

function commandsByFile({ since, until }: TimeRange): ReportFiles {
  // A local time is ambiguous when the clocks go back.
  const journal = `history log --from ${new Date(since).toISOString()} --to ${new Date(until).toISOString()}`;
  return {
    "status.txt": "status full",
    "status.xml": "status xml",
    "next.txt": "verify",
    "configuration.crm": "configure show",
    "configuration.yaml": "configure show yaml",
    "configuration.xml": "configure show xml",
    "revisions.txt": "configure history",
    "journal.txt": `${journal} --detail`,
    "journal.json": `${journal} --output-as json`,
    "membership.txt": "corosync show",
    "links.txt": "corosync status ring",
    "quorum.txt": "corosync status quorum",
    "fencing.txt": "fence show",
  };
}

async function collectCommandOutput(range: TimeRange, projection: Projection): Promise<ReportFiles> {
  const outputs: Record<string, string> = {};
  for (const [file, line] of Object.entries(commandsByFile(range)))
    outputs[file] = await captureOutput(line, projection);
  return outputs;
}

/** Runs a command without prompts and returns its output, including errors. */
async function captureOutput(line: string, projection: Projection): Promise<string> {
  const lines: string[] = [];
  const write = (output: Output) => void lines.push(formatOutput(output));
  const terminal = { isTty: false, print: write, printError: write, prompt: async () => undefined };
  const session = new Session(terminal, { ...NO_OPTIONS, no: true });
  session.filter = (response) => projectResponse(response, projection);
  try {
    await runCommand(line, session);
  } catch (error) {
    write(`ERROR: ${asCommandError(error).message}`);
  } finally {
    session.close();
  }
  return lines.join("");
}

/** The commands that a report uses, by level. The general dispatcher would form an import cycle with this file. */
const LEVELS: Readonly<Record<string, Commands>> = {
  "": { status: STATUS, verify: { summary: "", run: verify } },
  configure: CONFIGURE,
  corosync: COROSYNC,
  fence: FENCE,
  history: HISTORY,
};

async function runCommand(line: string, session: Session): Promise<void> {
  const target = findTarget(line.split(" "));
  const command = target.kind === "command" && LEVELS[target.level ?? ""]?.[target.name];
  if (!command) throw new Error(`the report cannot run 'crm ${line}'`);
  const { args, commandOptions } = parseCommandLine(line, command, target.rest);
  await command.run({ args, line, options: commandOptions, session });
}

/** Returns the journal in the form that `crm -H` reads. */
async function exportJournal(session: Session, projection: Projection): Promise<string> {
  try {
    return JSON.stringify(projectJournal(await session.journal(), projection));
  } catch (error) {
    return asCommandError(error).message;
  }
}

// ---- local information ----

async function collectVersions(): Promise<string> {
  return [
    `quorate ${await packageVersion()}`,
    `node ${process.version}`,
    `kernel ${release()} ${arch()}`,
    readFileOrError("/etc/os-release"),
    listPackages(),
  ].join("\n");
}

const PACKAGES = ["resource-agents*", "fence-agents*", "haproxy", "nginx*", "apache2", "httpd", "keepalived"];
const PACKAGE_QUERIES = [
  { program: "dpkg-query", options: ["--show"] },
  { program: "rpm", options: ["--query", "--all"] },
];

/** Returns the versions of the related packages, from the first package manager that is installed. */
function listPackages(): string {
  const query = PACKAGE_QUERIES.find(({ program }) => !spawnSync(program, ["--version"]).error);
  if (!query) return "cannot list the packages: neither dpkg-query nor rpm is installed\n";
  return runProgram(query.program, [...query.options, ...PACKAGES]);
}

function daemonLog({ since, until }: TimeRange): string {
  const rangeArgs = ["--since", `@${Math.floor(since / 1000)}`, "--until", `@${Math.floor(until / 1000)}`];
  // Agents log from their scopes.
  const units = ["--unit", "quorated", "--unit", "quorate-*.scope"];
  return runProgram("journalctl", [...units, "--no-pager", "--output", "short-iso-precise", ...rangeArgs]);
}

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

function runProgram(program: string, args: readonly string[]): string {
  const { stdout, stderr, error } = spawnSync(program, args, { encoding: "utf8", maxBuffer: MAX_OUTPUT_BYTES });
  return error ? `cannot run ${program}: ${error.message}\n` : stdout + stderr;
}

function readFileOrError(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    return `cannot read ${file}: ${errorMessage(error)}\n`;
  }
}

/**
 * Creates a .tar.gz archive of one folder. The folder `name` is filled in a private directory, because other users may
 * control the one of the archive.
 */
function writeArchive(archive: string, name: string, writeFolder: (path: string) => void): void {
  const file = openForWriting(archive, "create");
  const directory = mkdtempSync(join(tmpdir(), "crm-"));
  try {
    writeFolder(join(directory, name));
    const args = ["-czf", "-", "-C", directory, "--", name];
    const { status, stderr, error } = spawnSync("tar", args, { encoding: "utf8", stdio: ["ignore", file, "pipe"] });
    if (status === 0) return;
    removeFile(archive);
    throw new Error(`tar failed: ${error?.message ?? stderr.trim()}; to save a directory instead, use --directory`);
  } finally {
    closeSync(file);
    rmSync(directory, { recursive: true });
  }
}
