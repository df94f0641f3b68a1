/** The commands that the benchmark times, their goals, and its table. */
import type { Millis } from "../../../../src/core/model/duration.js";
import { formatMarkdownTable, type Series, summarize } from "../../series.js";

/** The times of each command, by its label. */
export type Measured = ReadonlyMap<string, readonly Millis[]>;

export interface StackResults {
  readonly name: string;
  readonly memoryMiB: number;
  readonly one: Measured;
  readonly many: Measured;
}

/** The medians with one service and with many. */
interface Pair {
  readonly one: Millis;
  readonly many: Millis;
}

/** Returns the highest times that meet a goal. `nodejs` is the time of `node -e 0`. */
type Goal = (times: { readonly ours: Pair; readonly theirs: Pair; readonly nodejs: Pair }) => Partial<Pair>;

interface TimedCommand {
  readonly label: string;
  /** The label by default. LOCAL and OTHER stand for the names of nodes. */
  readonly line?: string;
  /** Is not timed. */
  readonly undo?: string;
  readonly isOursOnly?: true;
  readonly goal?: Goal;
}

const NODEJS = "node -e 0";
export const APPLY = "crm configure apply";

const LIGHT: Goal = ({ ours, nodejs }) => ({ one: 2 * nodejs.one, many: 1.5 * ours.one });
const HALF: Goal = ({ theirs }) => ({ one: theirs.one / 2, many: theirs.many / 2 });
const LIKE_PACEMAKER: Goal = ({ theirs, nodejs }) => ({ many: theirs.many + 2 * nodejs.many });

export const COMMANDS: readonly TimedCommand[] = [
  { label: NODEJS, line: "/usr/lib/quorate/bin/node -e 0", isOursOnly: true },
  { label: "crm --help", goal: LIGHT },
  { label: "crm_node -l", goal: LIGHT },
  { label: "crm_attribute --query", line: "crm_attribute -N LOCAL -n colour -G -d none", goal: LIGHT },
  {
    label: "crm_attribute --update",
    line: "crm_attribute -N LOCAL -n colour -v red",
    undo: "crm_attribute -N LOCAL -n colour -D",
    goal: LIGHT,
  },
  { label: "crm resource locate", line: "crm resource locate site1", goal: LIGHT },
  { label: "crm status", goal: HALF },
  { label: "crm configure show", goal: HALF },
  { label: "crm node standby", line: "crm --force node standby OTHER", undo: "crm node online OTHER", goal: HALF },
  { label: "crm_mon -1", goal: LIKE_PACEMAKER },
  { label: "crm_mon --output-as=xml", goal: LIKE_PACEMAKER },
  { label: "cibadmin -Q", goal: LIKE_PACEMAKER },
  { label: "crm why", line: "crm why site1", isOursOnly: true, goal: ({ ours }) => ({ many: 1.5 * ours.one }) },
];

/** crmsh's counterpart neither tests the services nor waits for them, so its time is not shown. */
const FIRST_APPLY: TimedCommand = { label: APPLY, isOursOnly: true, goal: ({ ours }) => ({ many: 4 * ours.one }) };

export function listSeries({ name, one, many }: StackResults): Series[] {
  return Object.entries({ one, many }).flatMap(([size, times]) =>
    [...times].map(([label, values]) => ({ label: `${name}, ${size}: ${label}`, unit: "ms", values })),
  );
}

export function formatReport(quorate: StackResults, pacemaker: StackResults, services: number): string {
  const nodejs = mediansOf(quorate, NODEJS);
  const rows = [...COMMANDS, FIRST_APPLY].map(({ label, isOursOnly, goal }) => {
    const ours = mediansOf(quorate, label);
    const theirs = mediansOf(pacemaker, label);
    const limits = goal?.({ ours, theirs, nodejs }) ?? {};
    const cells = (["one", "many"] as const).flatMap((size) => [
      ours[size].toFixed(0),
      isOursOnly ? "" : theirs[size].toFixed(0),
      judge(ours[size], limits[size]),
    ]);
    return [`\`${label}\``, ...cells];
  });
  const header = [1, services].flatMap((count) => [`Quorate, ${count}`, `Pacemaker, ${count}`, "At most"]);
  const memory = [
    quorate.memoryMiB.toFixed(0),
    pacemaker.memoryMiB.toFixed(0),
    judge(quorate.memoryMiB, pacemaker.memoryMiB),
  ];
  return [
    formatMarkdownTable(["In ms, by the number of services", ...header], rows),
    formatMarkdownTable(
      ["In MiB", "Quorate", "Pacemaker", "At most"],
      [["Memory (PSS) of the largest node", ...memory]],
    ),
  ].join("\n\n");
}

function mediansOf({ one, many }: StackResults, label: string): Pair {
  const median = (times: Measured) => summarize(times.get(label) ?? [])?.median ?? Number.NaN;
  return { one: median(one), many: median(many) };
}

function judge(value: number, limit: number | undefined): string {
  if (limit === undefined) return "";
  return `${limit.toFixed(0)}: ${value <= limit ? "met" : "**missed**"}`;
}
