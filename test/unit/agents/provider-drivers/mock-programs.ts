/** Runs a driver with shell scripts in place of the programs that would reach a provider. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

export interface DriverRun {
  /** The driver's path in the repository, and its arguments. */
  readonly command: readonly [string, ...string[]];
  /** The script of each mock, by the name of the program. */
  readonly mocks: Readonly<Record<string, string>>;
  readonly metadataUrl: string;
}

/** Returns the exit code, the standard output and the standard error, separated by `|`. */
export function runWithMocks(context: TestContext, { command, mocks, metadataUrl }: DriverRun): Promise<string> {
  const directory = temporaryDirectory(context);
  for (const [name, script] of Object.entries(mocks))
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const [driver, ...args] = command;
  const path = join(process.env.QUORATE_ROOT ?? process.cwd(), driver);
  const env = { PATH: `${directory}:${dirname(process.execPath)}:/usr/bin:/bin`, QUORATE_METADATA_URL: metadataUrl };
  const { promise, resolve } = Promise.withResolvers<string>();
  const child = execFile(path, args, { env }, (error, stdout, stderr) =>
    resolve([error?.code ?? 0, stdout.trim(), stderr.trim()].join("|")),
  );
  // A driver that needs no token may exit before it has read one.
  child.stdin?.on("error", () => {}).end("token\n");
  return promise;
}
