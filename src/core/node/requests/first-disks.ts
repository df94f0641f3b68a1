/**
 * Tests the mounts in quorate.yaml on all nodes, as a command would, before the DC loads the file.
 *
 * Only the DC can compare the nodes. It repeats a failed test, because the cure usually lies outside the file.
 *
 * Never: the file is loaded on the strength of an earlier round. Scenarios: test/scenario/first-configuration
 */

import type { Configuration } from "../../cib/configuration.js";
import type { Millis } from "../../model/duration.js";
import type { Name, NodeName } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import type { Response } from "../../protocol/client-api.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { hasDisks, planDiskTrials, queryOf } from "../../storage/disk-trials.js";
import { DISK_FINDINGS, type DiskFinding, describeDiskFinding, isRefusal } from "../../storage/findings.js";
import { type DiskAnswers, judgeDisks } from "../../storage/judge.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { setDiskRefusal } from "../peers/node-file.js";
import { relayToMember } from "./host-tasks.js";
import type { DiskRound, StepContext } from "./state.js";
import { setRequestsDcState } from "./writer.js";

const RETRY_MS: Millis = 10_000;
/** A node runs a few programs one after another, each for at most 10 s. */
const ANSWER_MS: Millis = 60_000;
/** The ids of the DC's own requests lie above those of its clients. */
const FIRST_REQUEST_ID = 2 ** 48;

/** Advances the test, and returns whether the file may be loaded in this step. */
export function testFirstDisks(context: StepContext, digest: string, configuration: Configuration): boolean {
  if (!hasDisks(configuration)) return true;
  const { now } = context;
  const round = context.dc.requests.diskRound;
  if (round?.digest !== digest || now.mono >= round.nextAt) {
    setRequestsDcState(context, { diskRound: beginRound(context, digest, configuration) });
    return false;
  }
  const isComplete = round.tests.every(({ trial, answers }) =>
    trial.nodes.every((node) => Object.hasOwn(answers, node)),
  );
  if (round.isJudged || (!isComplete && now.mono < round.answersDueAt)) return false;
  setRequestsDcState(context, { diskRound: { ...round, isJudged: true, nextAt: now.mono + RETRY_MS } });

  const findings = round.tests.flatMap(({ trial, answers }) =>
    judgeDisks(trial, answers).map((finding) => ({ setup: trial.setup, finding })),
  );
  const refusals = findings.filter(({ finding }) => isRefusal(finding));
  const [first] = refusals;
  if (!setDiskRefusal(context, digest, first && summarize(first.setup, first.finding))) return !first;
  for (const { setup, finding } of refusals) {
    const text = `cannot load quorate.yaml: ${setup}: ${describeDiskFinding(finding)}`;
    context.trace("error", "config.disk-refused", { setup, finding: finding.kind }, text);
  }
  return !first;
}

function beginRound(context: StepContext, digest: string, configuration: Configuration): DiskRound {
  const input = currentSchedulerInput(context);
  const current = tryView(input);
  const next = tryView({ ...input, configuration });
  // The scheduler starts nothing of a configuration that it cannot read.
  const tests = (current && next ? planDiskTrials(current, next) : []).map((trial) => {
    const id = FIRST_REQUEST_ID + context.allocateCorrelationId();
    const subject = JSON.stringify(queryOf(trial));
    const answers = trial.nodes.flatMap((node) => {
      const request = { kind: "inspect-host", node, task: "inspect-disks", subject } as const;
      const refusal = relayToMember(context, { node: context.self, id }, request);
      return refusal ? [[node, { error: refusal.message }]] : [];
    });
    return { id, trial, answers: Object.fromEntries(answers) };
  });
  const answersDueAt = context.now.mono + ANSWER_MS;
  return { digest, tests, answersDueAt, isJudged: false, nextAt: answersDueAt + RETRY_MS };
}

/** Records a node's answer, and returns false if it is meant for a client instead. */
export function receiveDiskAnswer(context: StepContext, from: NodeName, id: number, response: Response): boolean {
  if (id < FIRST_REQUEST_ID) return false;
  const round = context.dc.requests.diskRound;
  if (!round || (response.kind !== "done" && response.kind !== "refused")) return true;
  const answer: DiskAnswers[NodeName] =
    response.kind === "done" ? JSON.parse(response.message) : { error: response.message };
  const tests = round.tests.map((test) =>
    test.id === id ? { ...test, answers: { ...test.answers, [from]: answer } } : test,
  );
  setRequestsDcState(context, { diskRound: { ...round, tests } });
  return true;
}

/** The paths and the output of programs are not public, so the status names the command that shows them. */
function summarize(setup: Name, { kind, nodes }: DiskFinding): PublicText {
  const cause = publicText`${setup} was refused on ${joinPublic(nodes, ", ")}: ${DISK_FINDINGS[kind].summary}`;
  return publicText`is not loaded, because ${cause}; it loads by itself after the repair, for which see \`crm --dry-run configure apply /etc/quorate/quorate.yaml\``;
}
