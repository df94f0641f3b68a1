/**
 * A line of `crm`, carried out for a screen that has no room for a terminal: what it says, on whichever stream. In a process of its own, so
 * that `crm_mon` need not carry all of `crm` with it.
 */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";

const CRM = fileURLToPath(new URL("../../../../bin/crm.js", import.meta.url));

export function crmAnswer(words: readonly string[]): Promise<readonly string[]> {
  return new Promise((resolve) => {
    execFile(process.execPath, [CRM, ...words], (error, stdout, stderr) => {
      const said = `${stdout}${stderr}`.trimEnd();
      resolve((said || (error ? error.message : "done")).split("\n"));
    });
  });
}
