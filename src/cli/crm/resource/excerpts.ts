/** Asks the nodes what the programs behind some findings have said (core/protocol/diagnosis.ts). */

import { setTimeout as delay } from "node:timers/promises";
import { WHOLE_NODE } from "../../../core/cib/health/readiness.js";
import { truncate } from "../../../core/journal/truncation.js";
import { at } from "../../../core/model/collections.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { Excerpt } from "../../../core/protocol/diagnosis.js";
import type { Finding } from "../../../status/problems/group.js";
import { withoutTimesAndPids } from "../../../status/repetitions.js";
import { CommandError } from "../../common/command-error.js";
import { refusalExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import type { Detail } from "./why-detail.js";

const MAX_NODES_PER_RESOURCE = 3;
const MAX_RESOURCES = 4;
/** The node that has the problem may be the one that hangs. */
const TIMEOUT_MS: Millis = 8000;
const HIDDEN = "Only root can see the programs' own logs and all details: run this command with sudo.";

type Suspect = Pick<Finding, "resource" | "nodes"> & Partial<Finding>;

type Answer =
  | { readonly kind: "excerpts"; readonly node: NodeName; readonly excerpts: readonly Excerpt[] }
  | { readonly kind: "unavailable"; readonly note: string };

/** Returns what the nodes with these findings say, or why they cannot be asked. */
export async function readExcerpts(session: Session, findings: readonly Suspect[]): Promise<Answer[]> {
  if (!session.isLive) return [];
  const byResource = Map.groupBy(
    findings.filter(({ resource }) => resource !== WHOLE_NODE),
    ({ resource }) => resource,
  );
  return Promise.all(
    [...byResource].slice(0, MAX_RESOURCES).flatMap(([resource, own]) => {
      const nodes = [...new Set(own.flatMap((finding) => finding.nodes))].slice(0, MAX_NODES_PER_RESOURCE);
      return nodes.sort().map((node) => ask(session, node, taskSubject(own, resource, node)));
    }),
  );
}

/** Returns the lines that quote the nodes' logs. Nodes that say the same share one excerpt. */
export function excerptLines(answers: readonly Answer[], detail: Detail): string[] {
  const excerpts = answers.flatMap((answer) =>
    answer.kind === "excerpts" ? answer.excerpts.map((excerpt) => ({ ...excerpt, node: answer.node })) : [],
  );
  const alike = Map.groupBy(excerpts, ({ source, lines }) =>
    [source, ...new Set(lines.map(withoutTimesAndPids))].sort().join("\n"),
  );
  const byLog = Map.groupBy([...alike.values()], (group) => at(group, 0).command);
  const shown = detail.quotesEveryNode ? [...alike.values()] : [...byLog.values()].map((groups) => at(groups, 0));
  const quoted = shown.flatMap((group) => {
    const { node, source, command } = at(group, 0);
    const others = [...new Set(group.map((each) => each.node))].filter((each) => each !== node);
    return [
      `On ${node}${others.length > 0 ? ` (likewise ${others.join(", ")})` : ""}, ${source}:`,
      ...selectLines(at(group, 0), detail.quotedLines).map((line) => `  | ${truncate(line, detail.quoteLength)}`),
      `  for more, run there: ${command}`,
    ];
  });
  return [...quoted, ...new Set(answers.flatMap((answer) => (answer.kind === "unavailable" ? answer.note : [])))];
}

/** Returns at most `count` lines in their original order. The key lines are chosen first, and then the last ones. */
function selectLines({ lines, keyLines = [] }: Excerpt, count: number): string[] {
  const keyIndexes = keyLines.map((line) => lines.lastIndexOf(line)).filter((index) => index >= 0);
  const chosen = [...new Set([...keyIndexes, ...[...lines.keys()].reverse()])].slice(0, count);
  return lines.filter((_, index) => chosen.includes(index));
}

/** Adds the time of the newest failure on the node, unless the resource still has another problem there. */
function taskSubject(findings: readonly Suspect[], resource: ResourceId, node: NodeName): string {
  const own = findings.flatMap(({ problems = [] }) => problems.filter((problem) => problem.node === node));
  const time = own.every(({ kind }) => kind === "failed-action") ? own[0]?.since : undefined;
  return time === undefined ? resource : `${resource} ${time}`;
}

async function ask(session: Session, node: NodeName, subject: string): Promise<Answer> {
  const unavailable = (reason: string): Answer => ({
    kind: "unavailable",
    note: `The logs of ${node} cannot be read: ${reason}.`,
  });
  try {
    const request = session.request({ kind: "inspect-host", node, task: "diagnose", subject });
    const reply = await Promise.race([request, delay(TIMEOUT_MS, undefined, { ref: false })]);
    if (reply === undefined) return unavailable("it does not answer");
    return { kind: "excerpts", node, excerpts: JSON.parse(reply) };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return error.exitCode === refusalExitCode("not-permitted")
      ? { kind: "unavailable", note: HIDDEN }
      : unavailable(error.message);
  }
}
