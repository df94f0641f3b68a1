/** Compares versions of a file. The content of a secret file is never printed. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { containsPrivateKey } from "../../formats/managed-files/content.js";
import { splitLines } from "../common/output.js";

/** One side of a comparison. */
export interface FileVersion {
  readonly label: string;
  readonly content: Buffer;
  /** Content with a private key is secret in any case. */
  readonly secret: boolean;
}

/** Returns a unified diff, or no lines if the contents are equal. */
export function compareVersions(path: string, before: FileVersion, after: FileVersion): string[] {
  if (before.content.equals(after.content)) return [];
  if ([before, after].some(({ secret, content }) => secret || containsPrivateKey(content)))
    return [`Secret files ${path} (${before.label}) and (${after.label}) differ`];
  const directory = mkdtempSync(join(tmpdir(), "crm-"));
  try {
    writeFileSync(join(directory, "before"), before.content);
    const labels = [before, after].flatMap(({ label }) => ["--label", `${path} (${label})`]);
    const options = { input: after.content, encoding: "utf8", maxBuffer: Infinity } as const;
    const { stdout } = spawnSync("diff", ["-u", ...labels, join(directory, "before"), "-"], options);
    return stdout ? splitLines(stdout) : [`Files ${path} (${before.label}) and (${after.label}) differ`];
  } finally {
    rmSync(directory, { recursive: true });
  }
}
