/** Stores the record of who answers on a local port, in a file that survives a reboot. All checks of the port share it. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { ListenerRecord } from "../../../core/cib/health/check-listeners.js";
import type { CheckPort } from "../../../core/cib/health/check-settings.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { readIfPresent, replaceRunFile } from "../agent.js";

const FILE_NAME = /^answerer-(tcp|udp)-(.+)-(\d+)\.json$/;

/** By file. A record that cannot be written still holds while this process lives. */
const records = new Map<string, ListenerRecord>();

export function recordFile(directory: string, { protocol, host, port }: CheckPort): string {
  const name = encodeURIComponent(host === "localhost" ? "127.0.0.1" : host).slice(0, 200);
  return join(directory, `answerer-${protocol}-${name}-${port}.json`);
}

/** Returns the ports that have a record. */
export function listRecordedPorts(directory: string): CheckPort[] {
  return readdirSync(directory).flatMap((name) => {
    const [, protocol, host = "", port] = FILE_NAME.exec(name) ?? [];
    return protocol === "tcp" || protocol === "udp"
      ? { protocol, host: decodeURIComponent(host), port: Number(port) }
      : [];
  });
}

/** Returns undefined only if the port has never been checked. A damaged file must not make the next listener the first. */
export function readRecord(file: string): ListenerRecord | undefined {
  if (!records.has(file) && existsSync(file)) {
    const stored: ListenerRecord | undefined = unlessThrown(() => JSON.parse(readIfPresent(file)));
    records.set(file, stored && Array.isArray(stored.peers) ? stored : { peers: [] });
  }
  return records.get(file);
}

/** Throws if the file cannot be written. It is synced in the background, so that a slow disk delays no check. */
export function writeRecord(file: string, record: ListenerRecord): void {
  records.set(file, record);
  replaceRunFile(file, `${JSON.stringify(record)}\n`);
  void open(file)
    .then((handle) => handle.sync().finally(() => handle.close()))
    .catch(() => undefined);
}

export function removeRecord(file: string): void {
  records.delete(file);
  rmSync(file, { force: true });
}
