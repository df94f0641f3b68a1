/** Finds the virtual addresses of a keepalived on this machine, which cannot serve as a node's address. */
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import {
  configurationPaths,
  findContainerizedKeepalived,
  findMainProcesses,
  readCommand,
} from "../../../agents/host-programs.js";
import { readMatchingFiles } from "../../../agents/keepalived-files.js";

/**
 * Returns keepalived's virtual addresses in canonical form. Reads the configuration of the running keepalived, or else
 * the default one. Never rejects.
 */
export async function findKeepalivedAddresses(): Promise<string[]> {
  const commands = findMainProcesses("keepalived").map(readCommand);
  const paths = (commands.length > 0 ? commands : [[]]).flatMap((command) => configurationPaths("keepalived", command));
  const inContainer = findContainerizedKeepalived();
  const root = /^\/proc\/\d+\/root/.exec(inContainer ?? "")?.[0] ?? "";
  const files = (inContainer ? [inContainer] : paths).flatMap((path) => readMatchingFiles(resolve(path)));
  if (files.length === 0) return [];
  const { readStatements } = await import("../../../formats/keepalived/statements.js");
  const { readSettings } = await import("../../../formats/keepalived/settings.js");
  const node = hostname().split(".")[0] ?? "";
  const ignore = () => undefined;
  const include = (pattern: string, file: string) =>
    readMatchingFiles(resolve(dirname(file), pattern.replace(/^\//, `${root}/`)));
  return files
    .flatMap(
      (file) => readSettings(readStatements(file, { node, include, reportError: ignore }), node, ignore).instances,
    )
    .flatMap(({ addresses }) => addresses.map(({ canonical }) => canonical));
}
