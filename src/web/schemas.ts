/** The shapes of the responses that only the API has. The others are defined in src/status. */
import { z } from "zod";

export const HEALTHY = z.object({ node: z.string() });

export const EVENTS = z.array(
  z.object({
    id: z.string().describe("The same on all nodes."),
    cause: z.string().nullable().describe("The id of the event that led to this one."),
    time: z.string().describe("ISO 8601, by the clock of `node`."),
    node: z.string(),
    kind: z.string(),
    text: z.string(),
    details: z.array(z.string()),
  }),
);

const COMMAND = z.string().describe("The command that gives the same answer.");

const ACTIONS = z
  .array(z.object({ description: z.string(), command: z.string() }))
  .describe("The shell commands that apply in the current state.");

export type NamedAvailability = z.infer<typeof AVAILABILITY>[number];
export type Explanation = z.infer<typeof EXPLANATION>;
export type FailureSimulation = z.infer<typeof FAILURE_SIMULATION>;

export const EXPLANATION = z.object({
  resource: z.string(),
  command: COMMAND,
  actions: ACTIONS,
  paragraphs: z.array(
    z.object({
      heading: z.string(),
      points: z.array(
        z.object({ text: z.string(), command: z.string().optional().describe("A command that removes this cause.") }),
      ),
    }),
  ),
});

export const FAILURE_SIMULATION = z.object({
  node: z.string(),
  command: COMMAND,
  actions: ACTIONS,
  changes: z.array(
    z.object({ change: z.string(), subject: z.string(), from: z.string().optional(), to: z.string().optional() }),
  ),
  outages: z.array(
    z.object({
      resource: z.string(),
      duration: z
        .union([z.number(), z.enum(["unknown", "indefinite"])])
        .describe("Milliseconds, without the time for detection and for fencing or lease expiry."),
      fencing: z.array(z.string()).describe("The nodes that must be fenced first."),
    }),
  ),
  unrecovered: z
    .array(
      z.object({
        resource: z.string(),
        reason: z.string(),
        isConditional: z.boolean().optional().describe("It recovers if `reason` comes true."),
        isPartial: z.boolean().optional().describe("It recovers, but not for all clients."),
      }),
    )
    .describe("The services that would stay down, also considering quorum, fence devices, readiness and checks."),
  consequences: z
    .array(z.object({ text: z.string(), tone: z.enum(["good", "warning", "bad", "quiet"]) }))
    .describe("The fate of each service that would notice the loss."),
  steps: z.array(z.string()).describe("The changes as text."),
  lines: z.array(z.string()).describe("The changes with their reasons, as text."),
});

export const AVAILABILITY = z.array(
  z.object({
    service: z.string(),
    name: z.string().describe("The name of its set-up, or else `service`."),
    unknownSince: z.number().optional().describe("Since then, this node cannot tell whether clients are served."),
    since: z.number().describe("The start of the time that the journal accounts for, in milliseconds since 1970."),
    spanMs: z.number(),
    outageMs: z.number(),
    isExact: z
      .boolean()
      .describe(
        "False if `outageMs` is an upper bound, because all nodes were down, or could not tell whether clients were served.",
      ),
  }),
);

const SAMPLE = z.object({
  time: z.number().describe("Milliseconds since 1970."),
  rate: z.number().describe("HTTP requests, and connections of TCP frontends, per second."),
  sessions: z.number(),
});

export const TRAFFIC = z.object({
  time: z.number(),
  proxies: z.array(
    z.object({
      resource: z.string(),
      node: z.string(),
      current: SAMPLE,
      servers: z.array(z.object({ name: z.string(), sessions: z.number() })),
    }),
  ),
  histories: z.array(z.object({ resource: z.string(), node: z.string(), samples: z.array(SAMPLE) })),
});
