/** The data of the overview (status/overview.ts). `quorate-web` publishes the schema in its OpenAPI document. */
import { z } from "zod";
import type { Shape } from "../shape.js";

export type Overview = Shape<typeof OVERVIEW>;
export type Verdict = Overview["verdict"];
export type ServiceRow = Overview["services"][number];
export type CheckRow = Overview["checks"][number];
export type NodeRow = Overview["nodes"][number];
export type LinkRow = Overview["links"][number];
export type ResourceRow = Overview["resources"][number];
export type BackendRow = Overview["backends"][number];
export type ServerRow = Overview["servers"][number];
export type FileRow = Overview["files"][number];
export type TicketRow = Overview["tickets"][number];
export type Standby = Shape<typeof STANDBY>;
export type Label = Shape<typeof LABEL>;
export type Tone = Label["tone"];

const STRINGS = z.array(z.string());
const TIME = z.number().describe("Milliseconds since 1970.");

/** A state in words. The text is sufficient without the tone. */
const LABEL = z.object({
  text: z.string(),
  tone: z
    .enum(["good", "warning", "bad", "quiet"])
    .describe("`quiet` needs no attention and is not active either, such as a disabled resource."),
});

const VERDICT = z.object({
  level: z.enum(["ok", "warning", "critical"]).describe("As in `crm_mon -s`."),
  service: LABEL.extend({
    state: z
      .enum(["up", "degraded", "down", "unknown", "none"])
      .describe("`degraded`: some services are down. `unknown`: another partition may run them."),
  }),
  redundancy: LABEL.extend({ survives: z.boolean().describe("The services would survive the loss of any one node.") }),
  problems: z
    .array(
      z.object({
        critical: z.boolean(),
        text: z.string(),
        advice: z.string().optional().describe("The cause and the next step, unless `text` has them."),
        subject: z.object({ kind: z.enum(["node", "resource"]), id: z.string() }).optional(),
      }),
    )
    .describe("Critical ones first."),
});

const NODE_LOSS = z.object({
  node: z.string(),
  outcome: z
    .enum(["survives", "fails", "conditional", "unknown"])
    .describe("`conditional`: it depends on the service's own failover, or on its agent."),
  nodes: STRINGS.optional().describe("Where the service would survive."),
  reason: z.string().optional(),
});

/** A `ServiceAssessment` (core/impact/assessment.ts). */
export const SERVICE_ROW = z.object({
  id: z.string().describe("A top-level resource."),
  kind: z
    .enum(["main", "background", "optional"])
    .describe("`background`: an ordinary clone that no main service needs. `optional`: it has `critical=false`."),
  resources: STRINGS.describe("The primitives that the service needs."),
  state: z
    .enum(["up", "degraded", "down", "unknown", "passive"])
    .describe("As its clients see it. `unknown`: another partition may run it. `passive`: it only lacks a ticket."),
  nodes: STRINGS.describe("The nodes that serve clients."),
  cause: z.string().optional(),
  nextStep: z.string().optional(),
  losses: z
    .array(NODE_LOSS)
    .describe("What the loss of each online node would do. Empty unless a node serves clients."),
});

export const CHECK_ROW = z.object({
  id: z.string().describe("A check, or a managed resource that has one."),
  description: z.string().describe("What it tests."),
  node: z.string(),
  state: z.enum(["passing", "failing"]),
  status: LABEL.describe("The state, and whether it is a problem. Some checks pass on one node by design."),
  since: TIME,
  reason: z.string().describe("For example `HTTP status 503`."),
  output: z.string().optional().describe("The end of a failing command's output. Absent in the public view."),
});

const NODE_ROW = z.object({
  name: z.string(),
  addresses: STRINGS,
  state: LABEL.describe("For example `online`, `standby`, `UNCLEAN (offline)` or `OFFLINE (fenced)`."),
  online: z.boolean(),
  unreachable: z.boolean().describe("The node has neither left nor been fenced, so it may run more than `resources`."),
  dc: z.boolean(),
  votes: z.number(),
  resources: STRINGS.describe("The primitives that are or may be active on the node, without fence devices."),
  holds: STRINGS.describe("The service addresses that the node answers for."),
  drains: STRINGS.describe("One sentence for each address that has left the node, but still has connections there."),
  links: LABEL.optional().describe("The links from `self`, for example `1/2 up`. Absent for that node itself."),
  fencing: LABEL.optional().describe("Absent if the cluster has no fence device."),
});

const LINK_ROW = z.object({
  from: z.string(),
  to: z.string(),
  link: z.number(),
  address: z.string(),
  up: z.boolean(),
  since: TIME,
});

/** `text` is short, such as `lb2 ready`, `running` (other instances of a clone) or `none`. */
const STANDBY = LABEL.extend({
  ready: z.boolean(),
  node: z.string().optional().describe("The node that would take over."),
  reason: z.string().optional().describe("Why the resource would not be recovered, or on what that depends."),
});

const RESOURCE_ROW = z.object({
  id: z.string(),
  kind: z.enum(["group", "primitive", "fence-device"]),
  group: z.string().optional(),
  clone: z.string().optional(),
  agent: z.string().describe("Empty for a group."),
  address: z.string().optional().describe("The IP addresses that the resource manages, separated by spaces."),
  nodes: STRINGS.describe("Where the resource is or may be active."),
  promoted: STRINGS,
  state: LABEL.describe("For example `Started`, `Started 2/3`, `FAILED` or `Stopped (disabled)`."),
  serving: z.boolean().describe("At least one instance is running on a reachable node and has not failed."),
  servingOn: STRINGS.describe("The nodes of those instances."),
  disabled: z.boolean(),
  since: TIME.optional().describe("When the resource entered its state, if known."),
  failures: z.number().describe("The sum of the fail counts on all nodes, at most 1000000 (INFINITY)."),
  lastFailure: z
    .object({ time: TIME, node: z.string(), text: z.string() })
    .optional()
    .describe("The latest failed operation, with the agent's exit reason."),
  standby: STANDBY.optional().describe("What happens if its node fails. Absent unless a service that is up needs it."),
});

const BACKEND_ROW = z.object({
  resource: z.string(),
  name: z.string(),
  nodes: STRINGS.describe("The nodes whose proxies see the backend this way. Nodes that disagree have separate rows."),
  up: z.number(),
  total: z.number(),
  state: LABEL.describe("For example `2/3 up`."),
});

const SERVER_STATE = z.enum(["ready", "drain", "maint"]);

/** A `BackendServer` (status/backends.ts) with a label. */
const SERVER_ROW = z.object({
  resource: z.string(),
  backend: z.string(),
  server: z.string(),
  state: SERVER_STATE,
  health: z.enum(["up", "down", "unchecked", "partial", "missing", "unknown"]),
  weight: z.number().optional(),
  sessions: z.number().optional(),
  override: z.object({ state: SERVER_STATE.exclude(["ready"]).optional(), weight: z.number().optional() }),
  pendingOn: STRINGS.describe("The nodes on which the override from `crm backend` is not in force yet."),
  reports: z.array(
    z.object({
      node: z.string(),
      state: SERVER_STATE,
      health: z.enum(["up", "down", "unchecked"]),
      weight: z.number(),
      sessions: z.number().optional(),
    }),
  ),
  status: LABEL.describe("Combines `state` and `health`, for example `up`, `down on lb2`, `draining` or `disabled`."),
});

const FILE_ROW = z.object({
  path: z.string(),
  version: z.number(),
  time: TIME,
  resources: STRINGS.describe("The primitives that read the file."),
  state: LABEL.describe("For example `current` or `drifted on lb2`."),
  certificate: LABEL.optional().describe("For example `expires in 20 days`. Absent if the file has no certificate."),
});

const TICKET_ROW = z.object({
  name: z.string(),
  state: LABEL.describe("For example `granted` or `revoked (standby)`."),
  lastGranted: TIME.optional(),
  arbitration: LABEL.optional().describe("The phase and the holder of an automatic ticket."),
});

export const OVERVIEW = z.object({
  cluster: z.string(),
  self: z.string().describe("The node that reports this state."),
  dc: z.string().optional(),
  quorate: z.boolean(),
  quorum: z.string().describe("For example `2 of 3 votes`."),
  revision: z.string(),
  time: TIME,
  verdict: VERDICT,
  services: z.array(SERVICE_ROW),
  checks: z.array(CHECK_ROW).describe("One row for each check and online node that has a result."),
  nodes: z.array(NODE_ROW),
  links: z.array(LINK_ROW).describe("The links from `self` to its peers."),
  resources: z
    .array(RESOURCE_ROW)
    .describe("In configuration order. The members of a group follow it. The instances of a clone share one row."),
  backends: z.array(BACKEND_ROW),
  servers: z.array(SERVER_ROW).describe("The servers of HAProxy and LVS. Other proxies report only `backends`."),
  files: z.array(FILE_ROW).describe("The managed files. `time` is when the current version was rolled out."),
  tickets: z.array(TICKET_ROW),
});
