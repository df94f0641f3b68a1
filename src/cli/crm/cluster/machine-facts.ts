/** Reads the local inputs of `crm cluster health`: quorate.yaml, key file, free disk space, clock status and runtime. */
import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { promisify } from "node:util";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { bundledRuntime } from "../../common/installation.js";
import type { LocalHealth } from "./health.js";
import { readNodeConfig } from "./node-files.js";

export async function readLocalHealth(): Promise<LocalHealth> {
  const config = readNodeConfig();
  const { keyFile, stateDir } = config ?? DEFAULT_PATHS;
  const disk = await statfs(stateDir).catch(() => statfs("/"));
  return {
    config,
    keyProblem: checkKeyFile(keyFile),
    freeBytes: disk.bavail * disk.bsize,
    clockSynchronized: await isClockSynchronized(),
    runtime: await bundledRuntime(),
  };
}

function checkKeyFile(path: string): string {
  const file = statSync(path, { throwIfNoEntry: false });
  if (!file) return `${path} is missing, so quorated cannot restart; copy it from another node`;
  return file.mode & 0o077 ? `${path} is accessible to other users; run: chmod 600 ${path}` : "";
}

async function isClockSynchronized(): Promise<boolean | undefined> {
  const query = promisify(execFile)("timedatectl", ["show", "--property=NTPSynchronized", "--value"]);
  const output = await query.then(({ stdout }) => stdout.trim()).catch(() => "");
  return output === "yes" || (output === "no" ? false : undefined);
}
