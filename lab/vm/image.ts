/** The VM lab's image (scripts/vm-image.sh). It is made before the lab is entered, because the lab cannot reach a mirror. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LabError, runOrFail } from "../common/command.js";
import { whyPackageUnavailable } from "../common/debian-package.js";
import { PROJECT } from "../common/project.js";

export type Architecture = "x64" | "arm64";

const VARIABLES = { x64: "QUORATE_LAB_VM_IMAGE", arm64: "QUORATE_LAB_VM_ARM64_IMAGE" };

/**
 * Makes the image from the latest build, unless the environment names one. It is removed when this process exits.
 * Rejects if this host cannot run the lab.
 */
export function prepareVmLab(): Promise<void> {
  return prepareImage("x64", "scripts/vm-image.sh");
}

/** Prepares the image of an emulated arm64 node. The native nodes still need `prepareVmLab`. */
export function prepareArm64Image(): Promise<void> {
  return prepareImage("arm64", "scripts/vm-arm64-image.sh");
}

async function prepareImage(architecture: Architecture, script: string): Promise<void> {
  if (process.env[VARIABLES[architecture]] !== undefined) return;
  const problem = process.arch === "x64" ? whyPackageUnavailable() : "its kernel and package are for x86-64";
  if (problem) throw new LabError(`cannot run the VM lab: ${problem}`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-vm-image-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const env = { QUORATE_NODE: process.execPath };
  await runOrFail([join(PROJECT, script), directory], { env, timeoutMs: 1_200_000 });
  process.env[VARIABLES[architecture]] = directory;
}

/** Returns the directory of an image that has been prepared. */
export function vmImage(architecture: Architecture = "x64"): string {
  const directory = process.env[VARIABLES[architecture]];
  if (directory === undefined) throw new LabError(`prepare the image for ${architecture} before entering the lab`);
  return directory;
}
