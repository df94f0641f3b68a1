/** Runs the tasks of core/protocol/host-tasks.ts on this machine. */

import { readdirSync, statSync } from "node:fs";
import { isAbsolute } from "node:path";
import { findLocalListeners, listListeningSockets } from "../../agents/builtin/checks/listeners.js";
import { Network } from "../../agents/builtin/vip/network.js";
import { parseAddresses } from "../../agents/builtin/vip/settings.js";
import {
  configurationPaths,
  findContainerizedKeepalived,
  findHostProcesses,
  readCommand,
} from "../../agents/host-programs.js";
import { findUntrustedMatch, readMatchingFiles } from "../../agents/keepalived-files.js";
import { examineScript } from "../../agents/keepalived-scripts.js";
import { inspectDisks } from "../../agents/storage/inspect.js";
import { findUntrustedComponent } from "../../agents/trusted-path.js";
import type { DriverCall, DriverResult } from "../../core/addresses/providers/driver.js";
import type { AlertRun } from "../../core/alerts/alert-runs.js";
import { type CheckRun, unbracketedHost, urlPort } from "../../core/cib/health/check-settings.js";
import type { InspectionRequest } from "../../core/health/probe/tasks.js";
import type { SurveyRequest } from "../../core/health/survey/survey.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { DiagnosisSubject } from "../../core/protocol/diagnosis.js";
import {
  HOST_PROGRAMS,
  type HostProgram,
  type HostReport,
  type HostTaskResult,
  type HostTaskRun,
  PACEMAKER_DEPENDENTS,
  PACEMAKER_PROGRAMS,
  type ProgramReport,
} from "../../core/protocol/host-tasks.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/resources/fencing/agent-call.js";
import type { TextFile } from "../../formats/keepalived/statements.js";
import { announceAddresses, probeNeighbours } from "../../linux/neighbour.js";
import { socketsOf } from "../../linux/programs.js";
import { tryPorts } from "../address-probe/attempts.js";
import { userName } from "../system/accounts.js";
import { clearKeepalived, inspectKeepalived, silenceVirtualInterfaces } from "./keepalived-holdings.js";
import {
  type Directories,
  findOwnUnit,
  findUnmanaged,
  isUnitEnabled,
  readRecord,
  restore,
  restoreCommand,
  retire,
  storePacemakerSecrets,
} from "./retirement.js";

const PROGRAMS = [...HOST_PROGRAMS, ...PACEMAKER_PROGRAMS];
/** A result must fit into one peer message. */
const MAX_RESULT_LENGTH = 1024 * 1024;
const PROBE_MS: Millis = 300;

/** The tasks that need the state of the executor. */
interface ExecutorTasks {
  runCheck(run: CheckRun): Promise<unknown>;
  acceptListener(port: number, uid: number): Promise<void>;
  diagnose(subject: DiagnosisSubject): Promise<unknown>;
  inspectServices(requests: readonly InspectionRequest[]): Promise<readonly unknown[]>;
  surveyServers(request: SurveyRequest): Promise<unknown>;
  testAlert(run: AlertRun): Promise<unknown>;
  runDriver(call: DriverCall): Promise<DriverResult>;
  tryFenceAgent(call: FenceAgentSpec): Promise<FenceAgentResult>;
}

/** Runs a task on this host, and returns its result as JSON, or its error. Never rejects. */
export async function runHostTask(
  task: HostTaskRun,
  directories: Directories,
  executor: ExecutorTasks,
): Promise<HostTaskResult> {
  try {
    const message = JSON.stringify((await execute(task, directories, executor)) ?? null);
    if (message.length > MAX_RESULT_LENGTH) throw new Error("the files are larger than 1 MiB");
    return { kind: "done", message };
  } catch (error) {
    // These subjects have a secret, and an error of the parser quotes it.
    if (task.task === "try-driver") return { kind: "failed", message: "try-driver needs a call of ready or owner" };
    if (task.task === "try-fence-agent")
      return { kind: "failed", message: "try-fence-agent needs a call of list, status or monitor" };
    return { kind: "failed", message: `${task.task} ${task.subject}: ${errorSummary(error)}` };
  }
}

async function execute(
  { task, subject, secrets, check, primitive, alerts = [] }: HostTaskRun,
  directories: Directories,
  executor: ExecutorTasks,
): Promise<unknown> {
  switch (task) {
    case "report":
      return report(directories);
    case "read-files":
      return readTrustedFiles(subject);
    case "read-script":
      return examineScript(JSON.parse(subject));
    case "find-duplicates": {
      const held = new Network().holders(parseAddresses(subject));
      const targets = held.map(({ link, address }) => ({ index: link.index, address }));
      return (await probeNeighbours(targets, PROBE_MS)).map(({ address }) => address);
    }
    case "find-listeners": {
      const url = new URL(subject);
      const sockets = await findLocalListeners({ host: unbracketedHost(url), port: urlPort(url), protocol: "tcp" });
      const uids = [...new Set(sockets?.map(({ uid }) => uid))];
      return Promise.all(uids.map(async (uid) => (await userName(uid)) ?? String(uid)));
    }
    case "run-check":
      if (!check) throw new Error("there is no such check, or its settings are invalid");
      return executor.runCheck(check);
    case "diagnose":
      if (!primitive) throw new Error("the resource is not configured");
      return executor.diagnose(primitive);
    case "test-alert":
      return Promise.all(alerts.map(executor.testAlert));
    case "inspect-service":
      return (await executor.inspectServices([JSON.parse(subject)]))[0];
    case "survey-servers":
      return executor.surveyServers(JSON.parse(subject));
    case "try-ports":
      return tryPorts(JSON.parse(subject));
    case "try-driver": {
      const call: DriverCall = JSON.parse(subject);
      if (call.operation !== "ready" && call.operation !== "owner") throw new Error("only the holder may assign");
      return executor.runDriver(call);
    }
    case "try-fence-agent":
      return executor.tryFenceAgent(JSON.parse(subject));
    case "accept-listener": {
      const [port = Number.NaN, uid = Number.NaN] = subject.split(" ").map(Number);
      return executor.acceptListener(port, uid);
    }
    case "inspect-keepalived":
      return inspectKeepalived(JSON.parse(subject), findUnmanaged("keepalived", directories)[0]);
    case "inspect-disks":
      return inspectDisks(JSON.parse(subject));
    case "clear-keepalived":
      return clearKeepalived(JSON.parse(subject), directories);
    case "retire":
      if (subject === "keepalived") silenceVirtualInterfaces();
      return retire(parseProgram(subject), directories);
    case "restore":
      if (secrets) await storePacemakerSecrets(secrets);
      return restore(parseProgram(subject), directories);
    case "announce":
      for (const { link, address } of new Network().holders(parseAddresses(subject)))
        for (const error of announceAddresses(link, [address])) throw error;
      return undefined;
  }
}

function parseProgram(name: string): HostProgram {
  const program = PROGRAMS.find((each) => each === name);
  if (!program) throw new Error(`the program must be one of ${PROGRAMS.join(", ")}`);
  return program;
}

/**
 * Returns the files that match the pattern, and throws if another user can change one. keepalived's configuration names
 * commands that root runs.
 */
function readTrustedFiles(pattern: string): readonly TextFile[] {
  const path = findUntrustedMatch(pattern);
  if (path === undefined) return readMatchingFiles(pattern);
  throw new Error(`another user can change ${path}: check the files, and let only root own and write to it`);
}

async function report(directories: Directories): Promise<HostReport> {
  const sockets = listListeningSockets("tcp");
  const describe = async (program: HostProgram): Promise<ProgramReport> => {
    const inodes = new Set(findHostProcesses(program).flatMap((pid) => [...socketsOf(pid)]));
    const listeners = sockets.filter(({ inode }) => inodes.has(inode));
    const pids = findUnmanaged(program, directories);
    const commands = pids.map(readCommand);
    const paths = commands.flatMap((each) => configurationPaths(program, each));
    return {
      commands,
      unit: pids[0] === undefined ? undefined : await findOwnUnit(program, pids[0]),
      configurations: paths.filter((path) => !isEmptyDirectory(path)),
      untrustedPath: paths.filter(isAbsolute).flatMap(withEntries).map(findUntrustedComponent).find(Boolean),
      restoreCommand: await restoreCommand(program, directories),
      isEnabled: isUnitEnabled(`${program}.service`),
      retiredCommand: readRecord(program, directories)?.command,
      listeners: [...new Set(listeners.map(({ local }) => `${local.address}:${local.port}`))],
    };
  };
  const network = new Network();
  return {
    addresses: network.addresses.flatMap(({ address, link }) => [address, `${address}%${network.baseName(link)}`]),
    containerFile: findContainerizedKeepalived(),
    programs: Object.fromEntries(await Promise.all(PROGRAMS.map(async (each) => [each, await describe(each)]))),
    dependents: PACEMAKER_DEPENDENTS.filter((program) => findHostProcesses(program).length > 0),
  };
}

/** Returns the path and, for a directory, its entries, which HAProxy reads too. */
function withEntries(path: string): string[] {
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  return [path, ...(isDirectory ? readdirSync(path).map((name) => `${path}/${name}`) : [])];
}

/**
 * Returns whether the path is a directory without entries. Some distributions start HAProxy with a second `-f`, for a
 * directory that is empty at first.
 */
function isEmptyDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true && readdirSync(path).length === 0;
}
