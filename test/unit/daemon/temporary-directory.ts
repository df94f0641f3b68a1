import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { settleWrites } from "../../../src/agents/kept-files.js";

/** Creates an empty directory that is removed after the test. */
export function temporaryDirectory(context: TestContext): string {
  const path = mkdtempSync(join(tmpdir(), "quorate-test-"));
  const remove = () => rmSync(path, { recursive: true, force: true });
  context.after(async () => {
    await settleWrites();
    try {
      remove();
    } catch {
      // A daemon that a later hook kills is still writing to the directory.
      process.once("exit", remove);
    }
  });
  return path;
}
