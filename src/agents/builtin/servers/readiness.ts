/** The `ready` action of the servers, which predicts the outcome of a start (docs/internals/readiness.md). */
import { constants } from "node:fs";
import { dirname, join } from "node:path";
import { unlessThrown } from "../../../core/model/invariant.js";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { readSetting } from "../../../linux/sysctl.js";
import { describeExposures, findExposure } from "../../path-audit.js";
import { type AgentCall, failure, waitUntil } from "../agent.js";
import { refuseExposedPaths } from "../proposed-paths.js";
import { checkUnit } from "./competitors.js";
import { findInvalidity, findRejection, managedFiles, readConfiguration, readLastGood } from "./configuration.js";
import { findMain } from "./control.js";
import { advisory, canAccess, listDirectory, onDisk, readText, SourceReader, statFile } from "./files.js";
import { findPortConflict } from "./ports.js";
import { type Configuration, problemOf, type Server } from "./server.js";
import { describeUnsupported, readUnitOptions } from "./unit-options.js";

const CERTIFICATE_WARNING_MS = 14 * 86_400_000;
/** The certificates that could not be read in this time are skipped. */
const CERTIFICATE_SEARCH_MS = 2000;

/** Throws an AgentFailure if the server could not start, and otherwise adds to its warnings. Changes nothing. */
export async function checkReadiness(server: Server): Promise<void> {
  const { call, settings, warnings } = server;
  const [isProposed, isCandidate] = ["proposed", "candidate"].map((is) => call.parameter(`CRM_meta_${is}`) === "true");
  // A new service must not depend on the last good configuration, or compete with a systemd unit after the next boot.
  const isTakeover = call.parameter("CRM_meta_takeover") === "true";
  const unitWarning = isTakeover ? undefined : checkUnit(settings.unit || server.name);
  const unsupported = describeUnsupported(await readUnitOptions(server));
  const isNew = isProposed || call.parameter("CRM_meta_added") === "true";
  if (unsupported && isNew) throw failure(unsupported);
  if (isNew) await refuseExposedPaths(privilegedPaths(call, [settings.binary, settings.conf, settings.pidfile]));
  const reader = new SourceReader(call);
  let usable = await readConfiguration(server, reader);
  if (isNew) await refuseExposedPaths(privilegedPaths(call, reader.paths()));
  const obstacle = await findObstacle(server, usable);
  const objection = [...warnings, unitWarning ?? obstacle].filter(Boolean).join("; ");
  if (isProposed && objection) throw failure(objection);
  const addresses = call.parameter("CRM_meta_addresses").split(" ").filter(Boolean).map(canonicalAddress);
  if (isProposed) (server.kind.checkAddresses ?? checkListeners)(server, usable, addresses);
  if (isCandidate && obstacle) throw failure(obstacle);
  if (isCandidate) return void warnings.splice(0);

  const rejection = findRejection(call, usable.text);
  const good = obstacle || rejection ? await readLastGood(call) : undefined;
  // A rejection counts only if there is an alternative: its cause may have passed, and only a start would tell.
  const problem = obstacle ?? (good?.text && good.text !== usable.text ? rejection : undefined);
  if (problem) {
    if (!good?.text || (await findObstacle({ ...server, warnings: [] }, good))) throw failure(problem);
    warnings.push(`${problem}; only the last good configuration works`);
    usable = good;
  }
  const expiry = await advisory(call, "check the certificates", checkCertificates(server, usable.text ?? ""));
  const exposure = await advisory(call, "check the included files", checkIncludes(server, reader));
  warnings.push(...[expiry, unitWarning, unsupported, exposure].filter((warning) => warning !== undefined));
}

function privilegedPaths({ instance }: AgentCall, paths: readonly string[]) {
  return paths.map((path) => ({ owner: instance, path }));
}

/** Warns if another user can change a part of the configuration. The check of the whole node reports the main file. */
function checkIncludes({ call, settings }: Server, reader: SourceReader): Promise<string | undefined> {
  const paths = privilegedPaths(call, reader.paths());
  return onDisk(call, async () =>
    (await findExposure(settings.conf)) ? undefined : (await describeExposures(paths))[0],
  );
}

async function findObstacle(server: Server, configuration: Configuration): Promise<string | undefined> {
  const { call, kind } = server;
  const { text = "" } = configuration;
  const problem =
    (await findInvalidity(server, configuration, findMain(server) !== undefined)) ??
    (kind.checkHost && (await problemOf(kind.checkHost(server, text))));
  if (problem || !(await findPortConflict(server, text, findMain(server)))) return problem;
  // A start may be running at the same time, and a server listens before it writes its pid file.
  await waitUntil(call, 1000, () => findMain(server) !== undefined);
  return findPortConflict(server, text, findMain(server));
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

/** The command that turns on a kernel setting permanently. */
export function enableSetting(name: string): string {
  return `echo ${name}=1 >>/etc/sysctl.d/90-quorate.conf; sysctl -p /etc/sysctl.d/90-quorate.conf`;
}

/** Warns about the certificate that expires first. The cluster reports managed files itself, once for all nodes. */
async function checkCertificates(server: Server, text: string): Promise<string | undefined> {
  const { call, kind } = server;
  const deadline = performance.now() + CERTIFICATE_SEARCH_MS;
  let first = { file: "", expiresAt: Date.now() + CERTIFICATE_WARNING_MS };
  for (const path of new Set(await kind.certificates?.(server, text))) {
    if (performance.now() > deadline) break;
    // HAProxy loads files with these extensions only as additions to a certificate.
    const names = (await listDirectory(call, path)).filter((name) => !/^\.|\.(key|issuer|ocsp|sctl)$/.test(name));
    for (const file of names.length > 0 ? names.map((name) => join(path, name)) : [path]) {
      if (performance.now() > deadline || managedFiles(call).includes(file)) continue;
      const expiresAt = await readExpiry(call, file);
      if (expiresAt < first.expiresAt) first = { file, expiresAt };
    }
  }
  if (!first.file) return undefined;
  const date = new Date(first.expiresAt).toISOString().slice(0, 10);
  return `certificate ${first.file} ${first.expiresAt < Date.now() ? "expired" : "expires"} on ${date}: renew it`;
}

/** Never, if the file is no certificate: the server's own test reports files that it cannot use. */
async function readExpiry(call: AgentCall, file: string): Promise<number> {
  const { X509Certificate } = await import("node:crypto");
  const text = (await readText(call, file)) ?? "";
  return (
    unlessThrown(() => Date.parse(new X509Certificate(Buffer.from(text, "latin1")).validTo)) ?? Number.POSITIVE_INFINITY
  );
}
