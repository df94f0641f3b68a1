/** Warns about the certificates of a server before they expire. A renewed file helps only once the server has loaded it. */

import { join } from "node:path";
import { EXPIRY_WARNING_MS } from "../../../core/cib/health/served-certificates.js";
import { migrateCertificateRecord } from "../../../core/cib/migrations/served-certificate.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { AgentCall } from "../agent.js";
import type { ServerProcess } from "../processes.js";
import { managedFiles } from "./configuration.js";
import { listDirectory, readText, statFile } from "./files.js";
import { findLastLoad, isSameLoad } from "./inputs/last-load.js";
import { type Load, type Server, trySaveState } from "./server.js";
import { resourceCommand } from "./server-attributes.js";

/** The certificates that could not be read in this time are skipped. */
const SEARCH_MS = 2000;
/** The start of a process is known only in clock ticks, so a file from just before a reload can seem newer. */
const CLOCK_ERROR_MS = 50;

interface Certificate {
  readonly file: string;
  /** Both in milliseconds since 1970. */
  readonly expiresAt: number;
  readonly changedAt: number;
}

/**
 * Returns a warning about the certificate that expires first, in the files or in the running server `main`. The cluster
 * reports managed files itself, once for all nodes.
 */
export async function checkCertificates(
  server: Server,
  text: string,
  main: ServerProcess | undefined,
): Promise<string | undefined> {
  const { call, name } = server;
  const certificates = await readCertificates(server, text);
  const [stored] = certificates;
  const served = main && (await recallServed(server, main, certificates));
  const cure = `run '${resourceCommand(call, "reload")}'`;
  if (served && expiresSoon(served) && served.expiresAt < (stored?.expiresAt ?? Infinity))
    return `${name} still serves the old certificate ${served.file}, which ${describeExpiry(served)}: ${cure}`;
  if (stored && expiresSoon(stored)) return `certificate ${stored.file} ${describeExpiry(stored)}: renew it`;
  return undefined;
}

function expiresSoon({ expiresAt }: Certificate): boolean {
  return expiresAt < Date.now() + EXPIRY_WARNING_MS;
}

function describeExpiry({ expiresAt }: Certificate): string {
  return `${expiresAt < Date.now() ? "expired" : "expires"} on ${new Date(expiresAt).toISOString().slice(0, 10)}`;
}

/**
 * Returns the first to expire of the certificates that the server has loaded. The first check after a load decides, and
 * leaves out a file that has already changed by then. The monitor reports such a file.
 */
async function recallServed(
  server: Server,
  main: ServerProcess,
  stored: readonly Certificate[],
): Promise<Certificate | undefined> {
  const { call } = server;
  const load = await findLastLoad(server, main);
  const text = call.loadState("certificate");
  const saved =
    text && migrateCertificateRecord<{ readonly load: Load; readonly first?: Certificate }>(JSON.parse(text));
  if (saved && isSameLoad(saved.load, load)) return saved.first;
  const first = stored.find(({ changedAt }) => changedAt <= load.time + CLOCK_ERROR_MS);
  trySaveState(call, "certificate", JSON.stringify({ load, first }));
  return first;
}

/** Returns the certificates in the files, beginning with the first to expire. */
async function readCertificates(server: Server, text: string): Promise<Certificate[]> {
  const { call, kind } = server;
  const deadline = performance.now() + SEARCH_MS;
  const certificates: Certificate[] = [];
  for (const path of new Set(await kind.certificates?.(server, text))) {
    if (performance.now() > deadline) break;
    // HAProxy loads files with these extensions only as additions to a certificate.
    const names = (await listDirectory(call, path)).filter((name) => !/^\.|\.(key|issuer|ocsp|sctl)$/.test(name));
    for (const file of names.length > 0 ? names.map((name) => join(path, name)) : [path]) {
      if (performance.now() > deadline || managedFiles(call).includes(file)) continue;
      const expiresAt = await readExpiry(call, file);
      if (expiresAt) certificates.push({ file, expiresAt, changedAt: (await statFile(call, file))?.ctimeMs ?? 0 });
    }
  }
  return certificates.sort((a, b) => a.expiresAt - b.expiresAt);
}

/** Returns undefined if the file is no certificate: the server's own test reports files that it cannot use. */
async function readExpiry(call: AgentCall, file: string): Promise<number | undefined> {
  const { X509Certificate } = await import("node:crypto");
  const text = (await readText(call, file)) ?? "";
  return unlessThrown(() => Date.parse(new X509Certificate(Buffer.from(text, "latin1")).validTo));
}
