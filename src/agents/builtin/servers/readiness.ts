/** The `ready` action of the servers, which predicts the outcome of a start (docs/internals/service-health.md). */

import { constants } from "node:fs";
import { dirname } from "node:path";
import { listPaths } from "../../../core/cib/files/managed-files.js";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { shellQuote } from "../../../core/model/shell.js";
import { readSetting } from "../../../linux/sysctl.js";
import { describeExposures, findExposure } from "../../path-audit.js";
import { isSystemdRunning } from "../../systemd/unit-name.js";
import { type AgentCall, failure, notInstalled, waitUntil } from "../agent.js";
import type { ServerProcess } from "../processes.js";
import { refuseExposedPaths } from "../proposed-paths.js";
import { checkCertificates } from "./certificates.js";
import {
  findExposedOutput,
  findExposedPath,
  findInvalidity,
  findRejection,
  readConfiguration,
  readCopy,
  readFallback,
  seesFiles,
} from "./configuration.js";
import { advisory, canAccess, onDisk, SourceReader, statFile } from "./files.js";
import { readLoadState } from "./inputs/loaded-files.js";
import { findPortConflict } from "./ports.js";
import { type Configuration, isClone, problemOf, type Server, type ServerRunner } from "./server.js";
import { checkUnit, isWantedUnit } from "./units/competitors.js";
import { isNewUnit, listFoundUnits } from "./units/found-units.js";
import { refuseSharedUnit } from "./units/unit-runner.js";
import { skipValidation } from "./validation.js";

/**
 * Throws an AgentFailure if the server could not start, and otherwise adds to its warnings. Leaves the server alone.
 * `maskProblem` is given if a mask forbids the start.
 */
export async function checkReadiness(server: Server, runner: ServerRunner, maskProblem?: string): Promise<void> {
  const { call, settings, unit, warnings } = server;
  if (maskProblem) {
    // A node that may not run the server must not keep new files from the others.
    if (call.proposal.isCandidate) return skipValidation(call, "no-sandbox");
    if (!isTestOfRunningServer(call)) throw notInstalled(maskProblem);
    warnings.push(`the next start would fail, because ${maskProblem}`);
  }
  if (isTestOfRunningServer(call)) return checkRunningServer(server, runner);
  const { isStrict, isAdded, isCandidate, replaces, servedAddresses } = call.proposal;
  // A new service must not depend on the last good configuration, or compete with a systemd unit after the next boot.
  const unitWarning = checkStartAtBoot(server);
  const isNew = isStrict || isAdded;
  if (unit && isNew && replaces !== call.type) refuseSharedUnit(call, unit.name);
  // A unit loads its files as root without the cluster too, so that gives nobody a new right.
  const needsTrust = isNew && !unit;
  if (needsTrust) await refuseExposedPaths(privilegedPaths(call, [settings.binary, settings.conf, settings.pidfile]));
  const reader = new SourceReader(call);
  const usable = await readConfiguration(server, reader);
  if (needsTrust) await refuseExposedPaths(privilegedPaths(call, reader.paths()));
  if (needsTrust && usable.exposedPath) await refuseExposedPaths(privilegedPaths(call, [usable.exposedPath]));
  const obstacle = await findObstacle(server, runner, usable);
  const objection = [...warnings, unitWarning ?? obstacle].filter(Boolean).join("; ");
  if (isStrict && objection) throw failure(objection);
  const addresses = servedAddresses.map(canonicalAddress);
  if (isStrict) (server.kind.checkAddresses ?? checkListeners)(server, usable, addresses);
  if (isCandidate && obstacle) throw failure(obstacle);
  if (isCandidate) await refuseNewlyExposedOutput(server, usable);
  if (isCandidate) return void warnings.splice(0);

  const rejection = findRejection(call, usable.text);
  const good = obstacle || rejection ? await readFallback(server) : undefined;
  // A rejection counts only if there is an alternative: its cause may have passed, and only a start would tell.
  const problem = obstacle ?? (good?.text && good.text !== usable.text ? rejection : undefined);
  const main = isNew ? undefined : await runner.findMain(server);
  const fallback =
    problem && good?.text && !(await findObstacle({ ...server, warnings: [] }, runner, good)) ? good : undefined;
  // The cluster would discard an error for a server that is running, and the warning about a certificate with it.
  if (problem && !fallback && !main) throw failure(problem);
  await warnAboutCertificates(server, fallback ?? usable, main);
  if (problem)
    warnings.push(`${problem}; ${fallback ? "only the last good configuration works" : "the next start would fail"}`);
  if (unitWarning) warnings.push(unitWarning);
  await warnAboutExposure(server, reader, usable, isNew);
  if (isNew || replaces) await explainStart(server, runner);
}

/** Returns whether the call is the short readiness test that a node repeats while the server runs well. */
export function isTestOfRunningServer(call: AgentCall): boolean {
  return call.action === "ready" && call.parameter("CRM_meta_only_certificates") === "true";
}

/** Warns of what can go wrong while the server runs well: a certificate expires, or a path gets another writer. */
async function checkRunningServer(server: Server, runner: ServerRunner): Promise<void> {
  const reader = new SourceReader(server.call);
  const configuration = await readConfiguration(server, reader);
  await warnAboutCertificates(server, configuration, await runner.findMain(server));
  await warnAboutExposure(server, reader, configuration, false);
}

async function warnAboutExposure(server: Server, reader: SourceReader, configuration: Configuration, isNew: boolean) {
  const warning = await advisory(
    server.call,
    "check the included files",
    checkExposure(server, reader, configuration, isNew),
  );
  if (warning) server.warnings.push(warning);
}

/** Throws if pushed files add a path that another user can redirect. An old one must not stop the renewal of a certificate. */
async function refuseNewlyExposedOutput(server: Server, { text }: Configuration): Promise<void> {
  const activeText = readCopy(server.call);
  const exposed = activeText !== undefined && (await findExposedOutput(server, text));
  if (exposed && !(await findExposedOutput(server, activeText)))
    await refuseExposedPaths(privilegedPaths(server.call, [exposed]));
}

/** Adds to the plan of a change how the server will run, and which unit it replaces. */
async function explainStart(server: Server, runner: ServerRunner): Promise<void> {
  const { call, kind, unit, warnings } = server;
  const notes = listFoundUnits(call)
    .filter(({ name }) => name !== unit?.name && isWantedUnit(name))
    .map(({ name }) => `${name} is stopped but stays enabled: run 'systemctl disable ${shellQuote(name)}' afterwards`);
  const isUnchanged = call.loadState("process") !== undefined && notes.length === 0;
  if (kind.units && isSystemdRunning() && !isUnchanged) notes.unshift(await describeStart(server, runner));
  // The result has room for one text.
  if (warnings.length > 0) warnings.push(...notes);
  else if (notes.length > 0) call.setExitReason(notes.join("; "));
}

async function describeStart(server: Server, runner: ServerRunner): Promise<string> {
  const { call, kind, name, settings, unit } = server;
  if (!unit && settings.unit === "none") return `the cluster starts ${name} directly`;
  if (!unit) return `the cluster starts ${name} directly, because no usable unit runs this instance`;
  const main = await runner.findMain(server);
  const start = main ? await describeAdoption(server, main, unit.name) : `the cluster starts ${unit.name}`;
  const isExpectedFile = call.parameter("conf") !== "" || kind.units?.defaultFiles.includes(settings.conf);
  return isExpectedFile ? start : `${start}; it reads ${settings.conf}, so use that path with --config and 'crm file'`;
}

async function describeAdoption(server: Server, main: ServerProcess, unit: string): Promise<string> {
  const adoption = `the cluster adopts ${unit}, which keeps running`;
  if (!isNewUnit(server.call, unit)) return adoption;
  const state = await advisory(server.call, "look for changed files", readLoadState(server, main));
  if (state?.kind !== "known") return `${adoption} and loads any pending edit`;
  const paths = state.changes.map(({ path }) => path);
  return paths.length > 0 ? `${adoption} and loads the newer ${listPaths(paths)}` : adoption;
}

async function warnAboutCertificates(
  server: Server,
  { text = "" }: Configuration,
  main: ServerProcess | undefined,
): Promise<void> {
  const warning = await advisory(server.call, "check the certificates", checkCertificates(server, text, main));
  if (warning) server.warnings.push(warning);
}

function privilegedPaths({ instance }: AgentCall, paths: readonly string[]) {
  return paths.map((path) => ({ owner: instance, path }));
}

/** Returns a warning if systemd would start the server at boot on a node where the cluster does not want it. */
export function checkStartAtBoot({ call, kind, settings, name, unit }: Server): string | undefined {
  if (!kind.units) return checkUnit(settings.unit || name);
  // Only set-ups are proposed, and they clone their proxy.
  const runsEverywhere = isClone(call) || call.proposal.isStrict;
  if (!unit || runsEverywhere || !call.isInCluster) return undefined;
  const enabled = [unit.name, unit.name.replace(/\.service$/, ".socket")].find(isWantedUnit);
  if (!enabled) return undefined;
  return `${enabled} starts at boot, but the resource runs on only one node: clone it, or run 'systemctl disable ${shellQuote(enabled)}'`;
}

/** Warns if another user can change a part of the configuration. Once the resource exists, the node reports the main file. */
async function checkExposure(
  server: Server,
  reader: SourceReader,
  { text }: Configuration,
  isNew: boolean,
): Promise<string | undefined> {
  const isReported = !isNew && (await onDisk(server.call, () => findExposure(server.settings.conf)));
  const path = isReported ? undefined : await findExposedPath(server, reader, text);
  const owner = server.unit?.name ?? server.call.instance;
  const [exposure] = path ? await onDisk(server.call, () => describeExposures([{ owner, path }])) : [];
  return exposure && `a recovery may load the configuration at any time, so ${exposure}`;
}

async function findObstacle(
  server: Server,
  runner: ServerRunner,
  configuration: Configuration,
): Promise<string | undefined> {
  const { call, kind } = server;
  const { text = "" } = configuration;
  const main = await runner.findMain(server);
  if (!seesFiles(server, main !== undefined)) return skipValidation(call, "hidden-files");
  const problem =
    (await findInvalidity(server, configuration, main !== undefined)) ??
    (kind.checkHost && (await problemOf(kind.checkHost(server, text))));
  if (problem || !(await findPortConflict(server, text, main))) return problem;
  // A start may be running at the same time, and a server listens before its main process is known.
  await waitUntil(call, 1000, async () => (await runner.findMain(server)) !== undefined);
  return findPortConflict(server, text, await runner.findMain(server));
}

/** Throws an AgentFailure unless the file and its missing directories could be created. */
export async function checkCreatable(call: AgentCall, file: string): Promise<void> {
  let parent = dirname(file);
  while (parent !== dirname(parent) && !(await statFile(call, parent))) parent = dirname(parent);
  if (!(await canAccess(call, `${parent}/.`, constants.W_OK)))
    throw failure(`cannot create ${file}: ${parent} is not a writable directory`);
}

/** Fails if the server could not start on a node that lacks a virtual address, and warns if it would not listen there. */
function checkListeners(
  { kind, warnings }: Server,
  { file, text = "" }: Configuration,
  addresses: readonly string[],
): void {
  const listeners = kind.listeners(text);
  for (const address of addresses) {
    const [family, ...wildcards] = address.includes(":") ? ["ipv6", "::"] : ["ipv4", "::", "0.0.0.0"];
    if (!listeners.some((each) => [address, ...wildcards].includes(each.address)))
      warnings.push(`${file} has no TCP listener for ${address}`);
    const mustExist = listeners.some((each) => each.address === address && !each.isTransparent);
    if (mustExist && !readSetting(`net/${family}/ip_nonlocal_bind`))
      throw failure(
        `${file} listens on ${address}, which a standby node does not have: listen on all addresses, or run '${enableSetting(`net.${family}.ip_nonlocal_bind`)}'`,
      );
  }
}

/** Returns the command that turns on a kernel setting permanently. */
export function enableSetting(name: string): string {
  return `echo ${shellQuote(name)}=1 >>/etc/sysctl.d/90-quorate.conf; sysctl -p /etc/sysctl.d/90-quorate.conf`;
}
