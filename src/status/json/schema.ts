/** The shape of the JSON status (json.ts). `quorate-web` publishes it in its OpenAPI document. */
import { z } from "zod";
import { EXPECTATIONS } from "../../core/cib/health/backend-expectations.js";
import type { Shape } from "../shape.js";

export type StatusJson = Shape<typeof STATUS>;
export type LabelJson = Shape<typeof LABEL>;
export type InstanceJson = Shape<typeof INSTANCE>;
export type GroupJson = Shape<typeof GROUP>;

const STRINGS = z.array(z.string());
const VALUES = z.record(z.string(), z.string());
const TIME = z.iso.datetime();
const NODE_MESSAGE = z.object({ node: z.string(), message: z.string() });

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
      .enum(["up", "degraded", "down", "unknown", "not monitored", "none"])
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
        resources: z.array(z.string()).describe("The primitives that the problem concerns."),
        nodes: z.array(z.string()).describe("The nodes that have the problem."),
      }),
    )
    .describe("Critical ones first."),
});

const NODE_LOSS = z.object({
  node: z.string(),
  outcome: z
    .enum(["survives", "impaired", "fails", "conditional", "unknown"])
    .describe(
      "`impaired`: it would move to a node that serves less than the holder. `conditional`: it depends on the service's own failover, its agent, a retry or the network.",
    ),
  nodes: STRINGS.optional().describe("Where the service would run."),
  reason: z.string().optional(),
  lacks: z.string().optional().describe("What an impaired service would lose, such as `port 443`."),
  servesNobody: z.boolean().optional().describe("An impaired service would lose all its ports."),
  condition: z.string().optional().describe("An impaired service would move only if this comes true."),
  caveat: z
    .object({
      kind: z.enum(["not-compared", "unconfirmed", "provider-untested", "fencing-untested", "untested"]),
      aspects: STRINGS.optional().describe("What could not be tested, such as `firewall`."),
    })
    .optional()
    .describe(
      "No fault is known, but the comparison of the standby with the holder is incomplete, or a fence device has no result yet.",
    ),
  unmanaged: z.boolean().optional().describe("The service would fail because it is in maintenance."),
});

/** A `ServiceAssessment` (core/health/forecast/assessment.ts). */
const SERVICE = z.object({
  id: z.string().describe("A top-level resource."),
  kind: z
    .enum(["main", "background", "optional"])
    .describe("`background`: an ordinary clone that no main service needs. `optional`: it has `critical=false`."),
  resources: STRINGS.describe("The primitives that the service needs."),
  state: z
    .enum(["up", "degraded", "down", "unknown", "passive", "starting", "not monitored"])
    .describe("As its clients see it. `unknown`: another partition may run it. `passive`: it only lacks a ticket."),
  nodes: STRINGS.describe("The nodes that serve clients."),
  cause: z.string().optional(),
  nextStep: z.string().optional(),
  losses: z
    .array(NODE_LOSS)
    .describe("What the loss of each online node would do. Empty unless a node serves clients."),
});

const CHECK = z.object({
  id: z.string().describe("A check, or a managed resource that has one."),
  description: z.string().describe("What it tests."),
  node: z.string(),
  state: z.enum(["passing", "failing"]),
  status: LABEL.describe("The state, and whether it is a problem. Some checks pass on one node by design."),
  since: TIME,
  reason: z.string().describe("For example `HTTP status 503`."),
  output: z.string().optional().describe("The end of a failing command's output. Absent in the public view."),
});

const EXPECTATION = z.enum(EXPECTATIONS).describe("Which servers of the backend are meant to be up.");

const BACKEND = z.object({
  resource: z.string(),
  name: z.string(),
  nodes: STRINGS.describe("The nodes whose proxies see the backend this way. Nodes that disagree have separate rows."),
  up: z.number(),
  total: z.number(),
  expectation: EXPECTATION,
  state: LABEL.describe("For example `2/3 up`."),
});

const SERVER_STATE = z.enum(["ready", "drain", "maint"]);

/** A `BackendServer` (status/health/backends.ts) with a label. */
const SERVER = z.object({
  resource: z.string(),
  backend: z.string(),
  server: z.string(),
  state: SERVER_STATE,
  health: z.enum(["up", "down", "unchecked", "partial", "missing", "unknown"]),
  reason: z
    .string()
    .optional()
    .describe("Why it is down or out of service, such as `connection refused` or `status 503`."),
  weight: z.number().optional(),
  sessions: z.number().optional(),
  override: z.object({ state: SERVER_STATE.exclude(["ready"]).optional(), weight: z.number().optional() }),
  pendingOn: STRINGS.describe("The nodes on which the override from `crm backend` is not in force yet."),
  expectation: EXPECTATION,
  isUnused: z.boolean().describe("No frontend sends clients to the backend, so it is optional by default."),
  faultyOn: STRINGS.describe("The nodes on which the server is down, although it is expected to be up."),
  reports: z.array(
    z.object({
      node: z.string(),
      state: SERVER_STATE,
      health: z.enum(["up", "down", "unchecked"]),
      reason: z.string().optional().describe("Why it is down from this node."),
      weight: z.number(),
      sessions: z.number().optional(),
    }),
  ),
  status: LABEL.describe("Combines `state` and `health`, for example `up`, `down on lb2`, `draining` or `disabled`."),
});

const SUMMARY = z.object({
  stack: z.string(),
  cluster: z.string(),
  version: z.string(),
  reportedBy: z.string().describe("The node that reported this status."),
  dc: z.string().nullable(),
  quorate: z.boolean(),
  quorum: z.string(),
  view: z.object({ id: z.string(), members: STRINGS }).nullable(),
  revision: z.object({ version: z.string(), time: TIME.nullable(), author: z.string(), comment: z.string() }),
  fencing: z.boolean(),
  maintenance: z.boolean(),
  activity: z.string().describe("The DC's current activity. Empty on other nodes."),
});

const QUORUM = z.object({
  quorate: z.boolean(),
  note: z.string(),
  votes: z.int(),
  expected: z.int(),
  needed: z.int().describe("The votes needed for quorum."),
  options: VALUES,
  voters: STRINGS.describe("The nodes whose votes currently count."),
  reconfiguring: z.boolean().describe("True during a change of nodes or votes."),
});

const WITNESS = z.object({
  address: z.string(),
  port: z.int(),
  algorithm: z.string(),
  contact: z
    .enum(["none", "answers", "silent"])
    .describe("Whether the witness answered this node's last query. `none` before the first query."),
  votes: z.int(),
  maxVotes: z.int().describe("The most votes that the witness can grant."),
  reason: z.string(),
  leaseLeftMs: z.number(),
});

const OPERATION = z.object({
  resource: z.string(),
  operation: z.string(),
  interval: z.int().describe("Milliseconds. 0 for a non-recurring operation."),
  callId: z.int(),
  outcome: z.enum(["pending", "complete", "timed-out", "not-run"]),
  rc: z.int(),
  rcText: z.string(),
  exitReason: z.string(),
  lastRcChange: TIME.nullable(),
  execMs: z.number(),
  queueMs: z.number(),
});

const NODE = z.object({
  name: z.string(),
  id: z.int().nullable(),
  votes: z.int(),
  statusText: z.string().describe("The node's state as crm_mon displays it."),
  state: z.enum(["unseen", "member", "lost", "fenced", "left"]),
  online: z.boolean(),
  pending: z.boolean(),
  unclean: z.string().nullable().describe("The reason why the node must be fenced."),
  restartGrace: z
    .object({ since: TIME, until: TIME })
    .nullable()
    .describe("The period in which a node's exited daemon may restart before the node is fenced."),
  watchdogMs: z.number().nullable(),
  standby: z.boolean(),
  maintenance: z.boolean(),
  shutdown: z.boolean(),
  holds: STRINGS.describe("The service addresses that the node answers for."),
  attributes: VALUES,
  operations: z.array(OPERATION),
});

const RESOURCE = z.object({ id: z.string(), managed: z.boolean(), disabled: z.boolean() });

const INSTANCE = RESOURCE.extend({
  kind: z.literal("primitive"),
  agent: z.string(),
  activeOn: z.array(
    z.object({
      node: z.string(),
      role: z.string(),
      pending: z.string().optional(),
      failed: z.boolean(),
      failureIgnored: z.boolean(),
      unclean: z.boolean().describe("The node is unclean, so the resource may or may not be running there."),
    }),
  ),
  pending: z.object({ task: z.string(), node: z.string() }).optional(),
  maintenance: z.boolean(),
  blocked: z.boolean(),
  lockedTo: z.string().optional(),
  targetRole: z.string().optional(),
  orphan: z.boolean(),
});

const GROUP = RESOURCE.extend({ kind: z.literal("group"), members: z.array(INSTANCE) });

const CLONE = RESOURCE.extend({
  kind: z.literal("clone"),
  child: z.string(),
  promotable: z.boolean(),
  unique: z.boolean(),
  instances: z.array(z.union([INSTANCE, GROUP])),
});

const REQUEST = z.object({
  kind: z.enum(["move", "restart", "fence"]),
  resource: z.string().optional(),
  to: z.string().optional(),
  from: z.string().optional(),
  after: z.record(z.string(), z.int()).optional(),
  node: z.string().optional(),
  action: z.string().optional(),
});

const LOCATION = z.object({
  kind: z.literal("location"),
  id: z.string(),
  resource: z.string(),
  node: z.string(),
  score: z.int(),
  role: z.string().optional(),
  until: z.string().optional(),
});

const TICKET = z.object({
  name: z.string(),
  granted: z.boolean(),
  standby: z.boolean(),
  lastGranted: TIME.nullable(),
  attributes: VALUES,
  arbitration: z
    .object({
      phase: z.string(),
      holder: z.string().optional(),
      target: z.string().optional(),
      waitMs: z.number().optional(),
      until: TIME.nullable(),
      problem: z.string().optional(),
      sites: STRINGS.optional(),
    })
    .nullable()
    .describe("Null for a manual ticket."),
});

const MANAGED_FILE = z.object({
  path: z.string(),
  version: z.int(),
  owner: z.string(),
  group: z.string(),
  mode: z.string().describe("In octal."),
  secret: z.boolean(),
  resources: STRINGS,
  author: z.string(),
  time: TIME,
  expires: TIME.nullable().describe("When the file's certificate expires."),
  nodes: z.array(
    z.object({
      node: z.string(),
      state: z.enum(["current", "candidate", "drifted", "outdated", "offline"]),
      detail: z.string(),
    }),
  ),
});

const FILE_PROBLEM = z.object({
  kind: z.enum(["drifted", "unloaded", "outdated", "expiring", "expired", "orphaned", "refused-renewal", "exposed"]),
  path: z.string(),
  node: z.string().optional(),
  resources: STRINGS.describe("The primitives that read the file."),
  text: z.string(),
  remedy: z.string(),
});

const READINESS_PROBLEM = z.object({
  node: z.string(),
  resource: z.string().describe("Empty for a problem of the node as a whole, as is `service`."),
  service: z.string(),
  state: z.enum(["warning", "unready", "blocked"]),
  reason: z.string(),
  since: TIME,
});

const FAILURE_BAN = z.object({
  resource: z.string(),
  node: z.string(),
  reason: z.string(),
  until: TIME.nullable().describe("Null if the ban lasts until cleanup."),
  retryAt: TIME.optional(),
});

const FENCING = z.object({
  id: z.string(),
  target: z.string(),
  action: z.enum(["reboot", "off", "on"]),
  origin: z.string(),
  delegate: z.string(),
  device: z.string(),
  state: z.enum(["pending", "succeeded", "failed"]),
  reason: z.string(),
  progress: z.string(),
  time: TIME,
  until: z.number().optional().describe("When the watchdog will have reset the target, in milliseconds since 1970."),
  tookMs: z.number().optional(),
  cause: z.string().optional().describe("Why the node is fenced."),
  interrupted: z.boolean().optional().describe("It failed only because the view changed before its result arrived."),
});

const MISMATCH = NODE_MESSAGE.extend({
  setting: z.enum(["token", "key", "key-file", "cluster", "protocol", "address", "file", "node-list", "firewall"]),
});

const STALL = z.object({
  node: z.string(),
  lateMs: z.number().describe("How long the daemon stalled."),
  tokenMs: z.number(),
  suggestedTokenMs: z.number(),
  time: TIME,
});

export const STATUS = z.object({
  format: z.literal("quorate-status/1").describe("Changes with every incompatible change. Fields may be added."),
  time: TIME,
  health: z
    .object({ exitCode: z.literal([0, 1, 2]), text: z.string() })
    .describe("The result of `crm_mon -s`: 0 OK, 1 WARN, 2 CRIT."),
  verdict: VERDICT,
  summary: SUMMARY,
  quorum: QUORUM,
  nodes: z.array(NODE),
  witness: WITNESS.nullable(),
  etcd: z
    .object({ endpoints: STRINGS, problems: z.array(NODE_MESSAGE) })
    .optional()
    .describe("Absent if the cluster does not use etcd."),
  faults: z
    .array(NODE_MESSAGE)
    .optional()
    .describe("Partial failures, each with the node that detected it. Absent if there are none."),
  mismatches: z
    .array(MISMATCH)
    .optional()
    .describe("Settings in which a node differs from the local node. Absent if there are none."),
  stalls: z.array(STALL),
  links: z.array(z.object({ peer: z.string(), link: z.int(), address: z.string(), up: z.boolean(), since: TIME })),
  resources: z.array(z.union([INSTANCE, GROUP, CLONE])),
  requests: z.array(REQUEST).describe("Pending move, restart and fencing requests."),
  cliConstraints: z.array(LOCATION).describe("The unexpired location constraints created by move and ban."),
  bans: z.array(LOCATION),
  failureBans: z.array(FAILURE_BAN),
  services: z.array(SERVICE),
  checks: z.array(CHECK).describe("The results of the health checks on the online nodes."),
  backends: z.array(BACKEND),
  servers: z.array(SERVER).describe("The servers of HAProxy and LVS. Other proxies report only `backends`."),
  readiness: z.array(READINESS_PROBLEM).describe("The problems that the readiness tests of online nodes have found."),
  files: z
    .object({
      managed: z.array(MANAGED_FILE),
      problems: z.array(FILE_PROBLEM),
      rollout: z.object({ paths: STRINGS, step: z.string().optional() }).nullable(),
    })
    .optional()
    .describe("The managed files (`crm file`). Absent until one has been added."),
  tickets: z.array(TICKET).optional().describe("Absent if no ticket has a state or a constraint."),
  failures: z.array(OPERATION.extend({ node: z.string() })),
  fencing: z.array(FENCING),
});
