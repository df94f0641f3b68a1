/** Runs the sections of a how-to guide in the VM lab. See "Test a page of the manual" in CONTRIBUTING.md for its blocks. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DOCUMENTED_SUBNET, LAB_SUBNET } from "../../../lab/common/guides.js";
import { PROJECT } from "../../../lab/common/project.js";
import { parseSteps, type Step } from "../../../lab/manual/page.js";
import { quote, type VmNode } from "../../../lab/vm/node.js";

/** Returns the steps under a heading, with the lab's addresses and with each emulated node's own data disk. */
export function readSection(guide: string, heading: string): Step[] {
  const markdown = readFileSync(join(PROJECT, "docs/how-to", guide), "utf8")
    .replaceAll(DOCUMENTED_SUBNET, LAB_SUBNET)
    .replace(/\/dev\/disk\/by-id\/[\w-]+/g, "/dev/disk/by-id/data");
  const section = markdown.split(/^(?=## )/m).find((text) => text.startsWith(`## ${heading}\n`)) ?? "";
  const steps = parseSteps(guide, section, "lb1");
  assert.notEqual(steps.length, 0, `${guide} has no steps under "${heading}"`);
  return steps;
}

/** Returns the shell script of a step. It answers a question with yes. */
export function scriptOf({ action, samples, location }: Step): string {
  assert.ok(action.kind !== "replace-keys" && samples.length === 0, `${location}: the VM lab cannot test this block`);
  if (action.kind === "run") return action.commands.trimEnd().replaceAll("crm setup ", "crm --yes setup ");
  return `mkdir -p ${quote(dirname(action.path))}; printf %s ${quote(action.text)} >${quote(action.path)}`;
}

/** Runs the steps in turn, each on all its machines at once. Rejects if a command fails. */
export async function runSteps(steps: readonly Step[], machine: (name: string) => VmNode): Promise<void> {
  for (const step of steps) await Promise.all(step.machines.map((name) => machine(name).sh(scriptOf(step))));
}
