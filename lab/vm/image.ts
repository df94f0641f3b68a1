/** The VM lab's image (scripts/vm-image.sh). It is made before the lab is entered, because the lab cannot reach a mirror. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LabError, runOrFail } from "../common/command.js";
import { whyPackageUnavailable } from "../common/debian-package.js";
import { PROJECT } from "../common/project.js";

const VARIABLE = "QUORATE_LAB_VM_IMAGE";

/**
 * Makes the image from the latest build, unless the environment names one. It is removed when this process exits.
 * Rejects if this host cannot run the lab.
 */
export async function prepareVmLab(): Promise<void> {
  if (process.env[VARIABLE] !== undefined) return;
  const problem = process.arch === "x64" ? whyPackageUnavailable() : "its kernel and package are for x86-64";
  if (problem) throw new LabError(`cannot run the VM lab: ${problem}`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-vm-image-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const env = { QUORATE_NODE: process.execPath };
  await runOrFail([join(PROJECT, "scripts/vm-image.sh"), directory], { env, timeoutMs: 1_200_000 });
  process.env[VARIABLE] = directory;
}

/** Returns the directory that `prepareVmLab` has made. */
export function vmImage(): string {
  const directory = process.env[VARIABLE];
  if (directory === undefined) throw new LabError("call prepareVmLab before entering the lab");
  return directory;
}
