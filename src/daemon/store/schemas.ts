/** Schemas of the values that several state files contain. */
import * as z from "zod/mini";

export const countSchema = z.int().check(z.gte(0));

export const revisionVersionSchema = z.object({
  generation: z.optional(countSchema),
  epoch: countSchema,
  number: countSchema,
});
