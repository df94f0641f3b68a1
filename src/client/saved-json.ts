/**
 * Parses the JSON files that hold core types in their TypeScript form: saved scheduler inputs and the journal in a
 * report. Each function throws an Error that names the first invalid field.
 */
import * as z from "zod/mini";
import { migrateSavedStatus } from "../core/cib/migrations/saved-status.js";
import type { JournalEntry } from "../core/journal/entry.js";
import type { ScheduleInput } from "../core/resources/scheduler/input.js";
import { type Codec, DecodeError } from "../wire/codec.js";
import { configuration } from "../wire/codecs/configuration.js";
import { deletion } from "../wire/codecs/deletion.js";
import { journalEntry } from "../wire/codecs/journal.js";
import { clusterStatus } from "../wire/codecs/status.js";

/** Validates a value by passing it through its wire codec, so that large types need no second schema. */
function codecSchema<T>(codec: Codec<T>) {
  return z.pipe(
    z.looseObject({}),
    z.transform((value, { issues }) => {
      try {
        return codec.fromWire(codec.toWire(value as T));
      } catch (error) {
        // Encoding assumes a well-formed value, and throws a TypeError otherwise.
        const message = error instanceof DecodeError ? error.message : "a field is missing or has the wrong type";
        issues.push({ code: "custom", message, input: value });
        return z.NEVER;
      }
    }),
  );
}

const statusSchema = z.pipe(z.transform(migrateSavedStatus), codecSchema(clusterStatus));

/** `satisfies` makes a field that is missing here a compile error, even an optional one. */
const schedulerInputSchema = z.strictObject({
  configuration: codecSchema(configuration),
  status: statusSchema,
  deletions: z.exactOptional(z.array(codecSchema(deletion))),
  nodeIds: z.record(z.string(), z.number()),
  quorate: z.boolean(),
  leases: z.exactOptional(z.enum(["none", "running", "over"])),
  dc: z.exactOptional(z.string()),
  losesQuorum: z.exactOptional(z.boolean()),
  twoNode: z.exactOptional(z.boolean()),
  hasWitness: z.exactOptional(z.boolean()),
  awaitsAddressProbes: z.exactOptional(z.boolean()),
  awaitsProviderReports: z.exactOptional(z.boolean()),
  assumeWatchdog: z.exactOptional(z.boolean()),
  now: z.number(),
} satisfies Record<keyof ScheduleInput, z.ZodMiniType>);

const journalSchema = z.array(codecSchema(journalEntry));

export function parseSchedulerInput(json: string): ScheduleInput {
  return parse(schedulerInputSchema, json);
}

export function parseJournal(json: string): readonly JournalEntry[] {
  return parse(journalSchema, json);
}

function parse<T>(schema: z.ZodMiniType<T>, json: string): T {
  const result = schema.safeParse(JSON.parse(json));
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw new Error(`${issue?.path.join(".") || "top level"}: ${issue?.message}`);
}
