/** STATE/address-repair: the last offline repair (core/cib/membership/address-repair.ts). Only the repair command writes it. */
import { join } from "node:path";
import * as z from "zod/mini";
import type { AddressRepair } from "../../core/cib/membership/address-repair.js";
import { formatLine, splitLines } from "./checksummed-line.js";
import { readStateFile, replaceFile } from "./durable-file.js";
import { revisionVersionSchema } from "./schemas.js";
import { StateDirectoryError } from "./state-owner.js";

const FILE = "address-repair";

const addresses = z.array(z.string());
const schema = z.object({
  since: revisionVersionSchema,
  nodes: z.array(z.object({ node: z.string(), stored: addresses, addresses })),
});

/**
 * Returns the recorded address repair, or undefined if there was none. Throws StateDirectoryError if the file is
 * damaged.
 */
export async function readAddressRepair(directory: string): Promise<AddressRepair | undefined> {
  const path = join(directory, FILE);
  const { content } = await readStateFile(path);
  if (!content) return undefined;
  const repair = schema.safeParse(splitLines(content).lines[0]?.record).data;
  if (!repair) throw new StateDirectoryError(`${path} is damaged: delete it, or run \`quorated --repair-addresses\``);
  return repair;
}

export function writeAddressRepair(directory: string, repair: AddressRepair): Promise<void> {
  return replaceFile(join(directory, FILE), formatLine(repair));
}
