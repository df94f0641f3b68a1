/**
 * Runs the calling test file again inside new namespaces, where `tests` defines its tests. The output is inherited, so
 * the test runner sees the results. If namespaces are unavailable, reports one skipped test with the reason.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Lab, type LabSettings } from "../../../lab/lab.js";
import { insideLab, runIsolated, whyLabUnavailable } from "../../../lab/namespaces/isolation.js";
import { requireExitAfterLastTest } from "../../runner/exit-deadline.js";

/** Closing a lab ends its machines. */
const EXIT_DEADLINE_MS = 30_000;

export async function inLab(url: string, tests: () => void): Promise<void> {
  if (insideLab()) {
    requireExitAfterLastTest(EXIT_DEADLINE_MS);
    return tests();
  }
  const reason = whyLabUnavailable();
  if (reason) {
    test("lab tests", { skip: reason });
    return;
  }
  process.exitCode = await runIsolated(fileURLToPath(url), [], { graceMs: 0 });
}

/** Opens one lab for all tests of the file, and removes its directory afterwards. */
export function openLabForFile(settings: Omit<LabSettings, "directory"> = {}): () => Lab {
  let lab: Lab | undefined;
  const directory = mkdtempSync(join(tmpdir(), "quorate-lab-test-"));
  before(async () => {
    lab = await Lab.open({ ...settings, directory });
  });
  after(async () => {
    await lab?.close();
    // Deleting the disks of container hosts can take longer than the deadline, which only looks for open handles.
    process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  });
  return () => {
    if (!lab) throw new Error("the lab is not open yet");
    return lab;
  };
}
