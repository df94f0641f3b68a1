/** A hand-written journal, in which lb1 is lost and fenced, and its address moves to lb2. */
import type { EntryId, JournalEntry } from "../../../src/core/journal/entry.js";
import type { JournalEvent } from "../../../src/core/journal/event.js";

/** The time of the failover. Entry times are offsets from it. */
const START = Date.UTC(2020, 10, 21, 9, 20, 30);

export function id(view: string, number: number): EntryId {
  const [epoch, node = ""] = view.split("@");
  return { view: { epoch: Number(epoch), node, incarnation: 1 }, number };
}

export function entry(
  entryId: EntryId,
  offsetMs: number,
  event: JournalEvent,
  overrides: Partial<JournalEntry> = {},
): JournalEntry {
  return { id: entryId, time: START + offsetMs, node: entryId.view.node, event, ...overrides };
}

const FENCING = {
  progress: "",
  id: "lb1.1",
  target: "lb1",
  action: "reboot",
  origin: "quorated@lb2",
  delegate: "",
  device: "",
  state: "pending",
  reason: "lb1 is unclean: it left the cluster unexpectedly",
  time: START,
} as const;

export const START_ON_LB2 = { resource: "vip", operation: "start", interval: 0, node: "lb2" } as const;
export const SUCCESS = { outcome: "complete", rc: 0, expectedRc: 0, exitReason: "", execMs: 120, queueMs: 0 } as const;

export const JOURNAL: readonly JournalEntry[] = [
  entry(id("6@lb1", 1), -3_600_000, {
    kind: "view",
    members: ["lb1", "lb2", "lb3"],
    joined: ["lb3"],
    lost: [],
    left: [],
  }),
  entry(id("6@lb1", 2), -60_000, {
    kind: "command",
    author: "root",
    command: { request: "move", resource: "vip", to: "lb9", names: [], comment: "" },
    refused: { code: "no-such-object", message: 'Node "lb9" is not a cluster node' },
  }),
  entry(id("6@lb1", 3), -50_000, {
    kind: "command",
    author: "anna",
    command: {
      request: "edit property",
      names: ["stonith-timeout"],
      comment: "crm configure property stonith-timeout=30s",
    },
  }),
  entry(
    id("6@lb1", 4),
    -49_900,
    {
      kind: "revision",
      version: { epoch: 6, number: 5 },
      author: "anna",
      comment: "crm configure property stonith-timeout=30s",
      time: START - 49_950,
      orphaned: false,
    },
    { cause: id("6@lb1", 3) },
  ),
  entry(id("7@lb2", 1), 0, { kind: "view", members: ["lb2", "lb3"], joined: [], lost: ["lb1"], left: [] }),
  entry(
    id("7@lb2", 2),
    10,
    {
      kind: "decided",
      transition: 1,
      why: "view 7",
      summary: [
        {
          change: "fence",
          subject: "lb1",
          because: ["lb1 is unclean: it left the cluster unexpectedly"],
        },
        {
          change: "move",
          subject: "vip",
          from: "lb1",
          to: "lb2",
          because: ["lb2 has the highest score (0)", "lb1 is unclean"],
        },
      ],
      more: 0,
    },
    { cause: id("7@lb2", 1) },
  ),
  entry(
    id("7@lb2", 3),
    10,
    { kind: "ordered", actions: [{ resource: "", operation: "fence", interval: 0, node: "lb1" }] },
    { cause: id("7@lb2", 2) },
  ),
  entry(id("7@lb2", 4), 11, { kind: "fencing", record: FENCING }, { cause: id("7@lb2", 2) }),
  entry(id("7@lb2", 5), 900, { kind: "stall", lateMs: 700, tokenMs: 1000, suggestedTokenMs: 3500 }, { node: "lb3" }),
  entry(
    id("7@lb2", 6),
    1300,
    { kind: "fencing", record: { ...FENCING, state: "succeeded", delegate: "lb3", device: "fence-lb1" } },
    { cause: id("7@lb2", 4) },
  ),
  entry(id("7@lb2", 7), 1301, { kind: "ordered", actions: [START_ON_LB2] }, { cause: id("7@lb2", 2) }),
  entry(id("7@lb2", 8), 1450, { kind: "operation", ...START_ON_LB2, ...SUCCESS }, { cause: id("7@lb2", 2) }),
  entry(
    id("7@lb2", 9),
    1510,
    { kind: "transition-ended", transition: 1, how: "complete", why: "", uneventfulMonitors: 2 },
    { cause: id("7@lb2", 2) },
  ),
  entry(id("7@lb2", 10), 60_000, {
    kind: "operation",
    resource: "vip",
    operation: "monitor",
    interval: 10_000,
    node: "lb2",
    outcome: "complete",
    rc: 7,
    expectedRc: 0,
    exitReason: "the address is gone",
    execMs: 40,
    queueMs: 0,
  }),
  entry(
    id("7@lb2", 11),
    61_000,
    { kind: "disk", what: "configuration", condition: "refuses", detail: "" },
    { node: "lb3" },
  ),
];
