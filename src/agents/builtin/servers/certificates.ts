/** Warns about the certificates of a server before they expire. A renewed file helps only once the server has loaded it. */
import { join } from "node:path";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { AgentCall } from "../agent.js";
import type { ServerProcess } from "../processes.js";
import { managedFiles } from "./configuration.js";
import { listDirectory, readText, statFile } from "./files.js";
import { findLastLoad } from "./last-load.js";
import { type Server, trySaveState } from "./server.js";
import { resourceOf } from "./server-attributes.js";

const WARNING_MS = 14 * 86_400_000;
/** The certificates that could not be read in this time are skipped. */
const SEARCH_MS = 2000;

interface Certificate {
  readonly file: string;
  /** In milliseconds since 1970. */
  readonly expiresAt: number;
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
  const stored = await findFirstToExpire(server, text);
  const loaded = main && (await recallLoaded(server, main, stored));
  if (loaded && expiresSoon(loaded) && loaded.expiresAt < (stored?.expiresAt ?? Infinity))
    return `${name} still serves the old certificate ${loaded.file}, which ${describeExpiry(loaded)}: run 'crm resource reload ${resourceOf(call)}'`;
  return stored && expiresSoon(stored) ? `certificate ${stored.file} ${describeExpiry(stored)}: renew it` : undefined;
}

function expiresSoon({ expiresAt }: Certificate): boolean {
  return expiresAt < Date.now() + WARNING_MS;
}

function describeExpiry({ expiresAt }: Certificate): string {
  return `${expiresAt < Date.now() ? "expired" : "expires"} on ${new Date(expiresAt).toISOString().slice(0, 10)}`;
}

/** Returns the first to expire of the certificates that the server has loaded. `stored` replaces it after a reload. */
async function recallLoaded(
  server: Server,
  main: ServerProcess,
  stored: Certificate | undefined,
): Promise<Certificate | undefined> {
  const { call } = server;
  const load = await findLastLoad(server, main);
  const text = call.loadState("certificate");
  const saved: (Certificate & { readonly load: string }) | undefined = text ? JSON.parse(text) : undefined;
  if (saved?.load === load.id) return saved;
  if (saved && ((await statFile(call, saved.file))?.ctimeMs ?? 0) > load.time) return saved;
  if (stored) trySaveState(call, "certificate", JSON.stringify({ ...stored, load: load.id }));
  else call.clearState("certificate");
  return stored;
}

async function findFirstToExpire(server: Server, text: string): Promise<Certificate | undefined> {
  const { call, kind } = server;
  const deadline = performance.now() + SEARCH_MS;
  let first: Certificate | undefined;
  for (const path of new Set(await kind.certificates?.(server, text))) {
    if (performance.now() > deadline) break;
    // HAProxy loads files with these extensions only as additions to a certificate.
    const names = (await listDirectory(call, path)).filter((name) => !/^\.|\.(key|issuer|ocsp|sctl)$/.test(name));
    for (const file of names.length > 0 ? names.map((name) => join(path, name)) : [path]) {
      if (performance.now() > deadline || managedFiles(call).includes(file)) continue;
      const expiresAt = await readExpiry(call, file);
      if (expiresAt < (first?.expiresAt ?? Infinity)) first = { file, expiresAt };
    }
  }
  return first;
}

/** Never, if the file is no certificate: the server's own test reports files that it cannot use. */
async function readExpiry(call: AgentCall, file: string): Promise<number> {
  const { X509Certificate } = await import("node:crypto");
  const text = (await readText(call, file)) ?? "";
  return (
    unlessThrown(() => Date.parse(new X509Certificate(Buffer.from(text, "latin1")).validTo)) ?? Number.POSITIVE_INFINITY
  );
}
