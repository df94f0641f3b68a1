/**
 * Runs a `crm` command for the live screen and returns its standard output and error as lines. A child process keeps
 * the code of `crm` out of `crm_mon`.
 */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";

const CRM_PATH = fileURLToPath(new URL("../../../../bin/crm.js", import.meta.url));

export function runCrm(args: readonly string[]): Promise<readonly string[]> {
  return new Promise((resolve) => {
    execFile(process.execPath, [CRM_PATH, ...args], (error, stdout, stderr) => {
      const output = `${stdout}${stderr}`.trimEnd();
      resolve((output || (error ? error.message : "done")).split("\n"));
    });
  });
}
