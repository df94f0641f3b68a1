/** Stores the record of who answers on a local port, in a file that survives a reboot. All checks of the port share it. */
import { join } from "node:path";
import type { ListenerRecord } from "../../../core/cib/health/check-listeners.js";
import type { CheckPort } from "../../../core/cib/health/check-settings.js";
import { listKeptFiles, readKeptFile, writeKeptFile } from "../../kept-files.js";

const FILE_NAME = /^answerer-(tcp|udp)-(.+)-(\d+)\.json$/;

export function recordFile(directory: string, { protocol, host, port }: CheckPort): string {
  const name = encodeURIComponent(host === "localhost" ? "127.0.0.1" : host).slice(0, 200);
  return join(directory, `answerer-${protocol}-${name}-${port}.json`);
}

/** Returns the ports that have a record. */
export function listRecordedPorts(directory: string): CheckPort[] {
  return listKeptFiles(directory).flatMap((name) => {
    const [, protocol, host = "", port] = FILE_NAME.exec(name) ?? [];
    return protocol === "tcp" || protocol === "udp"
      ? { protocol, host: decodeURIComponent(host), port: Number(port) }
      : [];
  });
}

/** Returns undefined only if the port has never been checked. A damaged file must not make the next listener the first. */
export function readRecord(file: string): ListenerRecord | undefined {
  try {
    const text = readKeptFile(file);
    if (text === undefined) return undefined;
    const stored: ListenerRecord = JSON.parse(text);
    return Array.isArray(stored.peers) ? stored : { peers: [] };
  } catch {
    return { peers: [] };
  }
}

/** Replaces the record, or removes it if `record` is undefined. It holds at once, even if the disk is slow. */
export function writeRecord(file: string, record: ListenerRecord | undefined): Promise<void> {
  return writeKeptFile(file, record && `${JSON.stringify(record)}\n`);
}
