/** The shapes of the API's responses. */
import { z } from "zod";

export const HEALTHY = z.object({ node: z.string() });

const STRINGS = z.array(z.string());
const TIME = z.number().describe("Milliseconds since 1970.");
const LABEL = z.object({ text: z.string(), tone: z.enum(["good", "warning", "bad", "quiet"]) });

const VERDICT = z.object({
  level: z.enum(["ok", "warning", "critical"]),
  service: LABEL.extend({ state: z.enum(["up", "degraded", "down", "unknown", "none"]) }),
  redundancy: LABEL.extend({ survives: z.boolean().describe("The services would survive the loss of any one node.") }),
  problems: z.array(z.object({ critical: z.boolean(), text: z.string() })),
});

const NODE_ROW = z.object({
  name: z.string(),
  addresses: STRINGS,
  state: LABEL,
  online: z.boolean(),
  dc: z.boolean(),
  votes: z.number(),
  resources: STRINGS,
  links: LABEL.optional(),
  fencing: LABEL.optional(),
});

const RESOURCE_ROW = z.object({
  id: z.string(),
  kind: z.enum(["group", "primitive", "fence-device"]),
  group: z.string().optional(),
  clone: z.string().optional(),
  agent: z.string(),
  address: z.string().optional(),
  nodes: STRINGS.describe("Where the resource is or may be active."),
  promoted: STRINGS,
  state: LABEL,
  serving: z.boolean(),
  disabled: z.boolean(),
  since: TIME.optional(),
  failures: z.number(),
  lastFailure: z.object({ time: TIME, node: z.string(), text: z.string() }).optional(),
  standby: LABEL.extend({ ready: z.boolean(), node: z.string().optional(), reason: z.string().optional() }).optional(),
});

/** See status/overview/types.ts. */
export const OVERVIEW = z.object({
  cluster: z.string(),
  self: z.string().describe("The node that reports this state."),
  dc: z.string().optional(),
  quorate: z.boolean(),
  quorum: z.string(),
  revision: z.string(),
  time: TIME,
  verdict: VERDICT,
  nodes: z.array(NODE_ROW),
  links: z.array(
    z.object({ from: z.string(), to: z.string(), link: z.number(), address: z.string(), up: z.boolean(), since: TIME }),
  ),
  resources: z.array(RESOURCE_ROW),
  backends: z.array(
    z.object({
      resource: z.string(),
      name: z.string(),
      nodes: STRINGS,
      up: z.number(),
      total: z.number(),
      state: LABEL,
    }),
  ),
  tickets: z.array(
    z.object({ name: z.string(), state: LABEL, lastGranted: TIME.optional(), arbitration: LABEL.optional() }),
  ),
});

/** See status/incidents/incident.ts. */
export const INCIDENTS = z.array(
  z.object({
    id: z.string(),
    kind: z.string().describe("For example node-loss, quorum-loss, resource-failure or planned-change."),
    severity: z.enum(["info", "warning", "critical"]),
    outcome: z.string().describe("For example ongoing, recovered, completed or unresolved."),
    time: TIME,
    durationMs: z.number().optional(),
    title: z.string(),
    result: z.string(),
    summary: z.string(),
    phases: z.array(
      z.object({
        kind: z.string().describe("For example detection, fencing, lease-expiry, stop or start."),
        label: z.string(),
        start: TIME,
        end: TIME.optional(),
        state: z.enum(["running", "done", "failed", "interrupted"]),
      }),
    ),
    events: z.array(z.object({ time: TIME, text: z.string() })),
    omittedEvents: z.number(),
  }),
);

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
    .array(z.object({ resource: z.string(), reason: z.string() }))
    .describe("The resources on the node that would stay down, also considering quorum, fence devices and readiness."),
  steps: z.array(z.string()).describe("The changes as text."),
  lines: z.array(z.string()).describe("The changes with their reasons, as text."),
});
