/** Reads commands from the manual, so that tests and examples run what it says. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LabError } from "./command.js";
import { PROJECT } from "./project.js";

/** The guides use the addresses for documentation of RFC 5737. */
export const DOCUMENTED_SUBNET = "192.0.2.";
export const LAB_SUBNET = "198.18.0.";

/** Returns the output with the guides' addresses. They are one character shorter, so a table gets one more space. */
export function withDocumentedAddresses(output: string): string {
  return output.replace(/198\.18\.0\.\d+(?: \+\d+)?(?= {2})/g, "$& ").replaceAll(LAB_SUBNET, DOCUMENTED_SUBNET);
}

/**
 * Returns an `sh` block under the heading of a guide in docs/how-to, with the lab's addresses. `index` counts the blocks
 * from 0. `crm setup` asks no question.
 */
export function documentedCommands(guide: string, heading: string, index = 0): string {
  const [, section = ""] = readFileSync(join(PROJECT, "docs/how-to", guide), "utf8").split(`# ${heading}\n`);
  const commands = [...section.matchAll(/```sh\b[^\n]*\n(.*?)```/gs)][index]?.[1];
  if (commands === undefined) throw new LabError(`${guide} has no commands under "${heading}"`);
  return commands.replaceAll("crm setup ", "crm --yes setup ").replaceAll(DOCUMENTED_SUBNET, LAB_SUBNET);
}
