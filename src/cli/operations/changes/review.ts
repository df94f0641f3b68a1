/**
 * The step that every change passes before it is made: validate it, predict its impact, and report that or ask.
 * See docs/internals/changes.md.
 *
 * Never: a trial that is not inert runs in a preview or before a question, unless `--run-checks` asks for it.
 */

import type { Change } from "../../../core/change/change.js";
import { type Consequence, describeImpact, type Impact, type Severity } from "../../../core/change/consequence.js";
import { applyChanges } from "../../../core/change/predict.js";
import type { Trial } from "../../../core/change/trials.js";
import type { Request } from "../../../core/protocol/client-api.js";
import { CommandEnded, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Confirmation } from "../pending-changes.js";
import { reportDeclined, type SessionServices } from "../session-services.js";
import { changedSetups, describeChanges } from "./plan-text.js";
import { describeDoubts, type Prediction, predictChange } from "./prediction.js";
import { describePrediction, describeUntried, printTrials } from "./preview.js";

export const DRY_RUN_NOTE = "This was a dry run; nothing was changed.";

/** A preview reports these as warnings or errors, as the change itself does. */
const TRIAL_FINDINGS: readonly Consequence["kind"][] = [
  "cannot-start",
  "check-will-fail",
  "exposed-path",
  "broken-setup",
];

/**
 * A yes does not accept these. The plan of a set-up always ends with a question, so a yes does not show that the user
 * wants a broken one. A move that the provider does not follow can only be waited out.
 */
const ALWAYS_FORCED: readonly Consequence["kind"][] = ["broken-setup", "no-access"];

interface Review {
  readonly changes: readonly Change[];
  /** False for a shadow CIB or a file, whose changes affect no service. */
  readonly isLive: boolean;
  readonly confirmation: Confirmation | undefined;
  /** The consequences that earlier changes of the same command have reported. */
  readonly reported: Impact;
  /** The primitives whose consequences are left out, because the command has described them itself. */
  readonly explained: readonly string[];
}

/**
 * Who answers for a change. A dry run ends before any question, and says what its mode would refuse.
 *
 * | Mode | Selected by | A harm | A consequence that needs consent | A danger |
 * |---|---|---|---|---|
 * | `decline` | `--no` | Declines | Declines | Declines |
 * | `ask` | A terminal | Asks | Asks | Asks |
 * | `script` | No terminal | Warns | Refuses | Refuses |
 * | `consented` | `--yes` | Warns | Warns | Refuses |
 * | `forced`, `tool` | `--force`, or a tool of Pacemaker | Warns | Warns | Warns |
 *
 * Every mode warns of an expected consequence. If there is a question, the warning comes before it.
 * Every mode refuses a fatal finding on a new mount.
 */
type Mode = "decline" | "ask" | "script" | "consented" | "forced" | "tool";

function modeOf({ options, terminal }: SessionServices): Mode {
  if (options.isTool) return "tool";
  if (options.no) return "decline";
  if (options.force) return "forced";
  if (options.yes) return "consented";
  return terminal.isTty ? "ask" : "script";
}

function asks(mode: Mode): boolean {
  return mode === "ask" || mode === "decline";
}

function acceptsDanger(mode: Mode): boolean {
  return mode === "forced" || mode === "tool";
}

/** Returns the impact if the changes may be made. Otherwise throws CommandError, or CommandEnded after a dry run. */
export async function review(session: SessionServices, subject: Review): Promise<Impact> {
  const { changes, isLive, confirmation } = subject;
  if (session.options.dryRun) return endDryRun(session, subject);
  const mode = modeOf(session);
  const isPreview = mode === "decline" || (mode === "script" && confirmation !== undefined);
  // A prediction is wasted if the question cannot be answered with yes, unless it completes a plan.
  if (isPreview && confirmation && !confirmation.hasShownChanges) await ask(session, confirmation);

  const mayRunCommands = session.options.runChecks === true || !(isPreview || asks(mode));
  const policy = { ...policyOf(subject), isPreview, mayRunCommands };
  const prediction = isLive ? await predictChange(session, changes, policy) : { impact: [] };
  for (const doubt of describeDoubts(prediction)) session.warn(doubt);
  const { results = [], withheld = [] } = prediction.trials ?? {};
  // Even a harmless configuration runs its commands once it is committed, so `--no` always gets a question to decline.
  const declinesConfiguration =
    mode === "decline" && isLive && changes.some(({ kind }) => kind === "replace-configuration");
  const awaitsConsent = declinesConfiguration || (withheld.length > 0 && !mayRunCommands);
  const impact = await decide(session, subject, prediction, awaitsConsent);
  if (!awaitsConsent) return impact;

  const complete = await predictChange(session, changes, { ...policy, mayRunCommands: true }, results);
  const added = complete.trials?.results.slice(results.length) ?? [];
  const trials = complete.trials && { ...complete.trials, results: added, disks: [] };
  const confirmed = { ...subject, confirmation: undefined, reported: [...subject.reported, ...impact] };
  return decide(session, confirmed, { ...complete, ...(trials && { trials }) }, false);
}

/** Prints what the changes would do to the running cluster. Throws CommandError if they would be refused. */
export async function preview(
  session: SessionServices,
  subject: Pick<Review, "changes" | "explained" | "confirmation">,
): Promise<void> {
  const policy = { ...policyOf(subject), isPreview: true, mayRunCommands: session.options.runChecks === true };
  const prediction = await predictChange(session, subject.changes, policy);
  for (const doubt of describeDoubts(prediction)) session.warn(doubt);
  const impact = withoutExplained(prediction.impact, subject);
  const isRefused = impact.some(({ severity }) => severity === "dangerous") && !acceptsDanger(modeOf(session));
  const findings = impact.filter(({ kind, severity }) => TRIAL_FINDINGS.includes(kind) && severity !== "harmless");
  await printPrediction(session, subject, prediction, findings, true);
  refuseIfFatal(findings, describeImpact(findings));
  if (isRefused) {
    const refusal = "this change would be refused because of its impact, unless you add --force";
    throw unsafe([...describeImpact(findings), refusal].join("\n"));
  }
  for (const line of describeImpact(findings)) session.warn(line);
  if (impact.some(needsConsent)) session.info("this change needs a confirmation, or --yes in a script");
}

function policyOf({ explained, confirmation }: Pick<Review, "explained" | "confirmation">) {
  return { explained, requiresPassingChecks: confirmation?.requiresPassingChecks === true };
}

function withoutExplained<T extends Consequence | Trial>(
  items: readonly T[],
  { explained }: Pick<Review, "explained">,
): T[] {
  return items.filter((each) => !("resource" in each && explained.includes(each.resource)));
}

/** Reports the prediction, and then refuses, asks or warns. `awaitsConsent` forces a question. */
async function decide(
  session: SessionServices,
  subject: Review,
  prediction: Prediction,
  awaitsConsent: boolean,
): Promise<Impact> {
  const { changes, isLive, confirmation } = subject;
  const mode = modeOf(session);
  const impact = withoutExplained(prediction.impact, subject);
  const known = new Set(subject.reported.map((each) => JSON.stringify(each)));
  const news = impact.filter((each) => !known.has(JSON.stringify(each)));
  const lines = (...severities: readonly Severity[]) =>
    describeImpact(news.filter(({ severity }) => severities.includes(severity)));
  const harms = lines("dangerous", "harmful", "requested", "expected");
  // An invalid change must get its error, not a warning or a question about an impact that it cannot have.
  if (isLive && harms.length > 0) await validate(session, changes);

  const isDetailed = awaitsConsent || confirmation?.hasShownChanges === true || changesSetup(changes, prediction);
  const warnings = impact.filter(({ severity }) => severity !== "harmless");
  if (mode !== "tool") await printPrediction(session, subject, prediction, warnings, isDetailed);

  refuseIfFatal(impact, harms);
  const needsForce = news.some(
    ({ kind, severity }) => severity === "dangerous" && (!asks(mode) || ALWAYS_FORCED.includes(kind)),
  );
  if (needsForce && !acceptsDanger(mode)) {
    const isBroken = news.some(({ kind }) => kind === "broken-setup");
    const advice = isBroken ? "correct that first. If the finding is wrong" : "to make the change anyway";
    throw unsafe([...harms, `nothing was changed; ${advice}, run the command again with --force`].join("\n"));
  }

  const unconfirmed = describeImpact(news.filter(needsConsent));
  if (unconfirmed.length > 0 && mode === "script")
    throw unsafe([...unconfirmed, "nothing was changed; to accept this, run the command again with --yes"].join("\n"));

  const asksAboutImpact = asks(mode) && lines("dangerous", "harmful", "requested").length > 0;
  const hasQuestion = confirmation !== undefined || asksAboutImpact || awaitsConsent;
  if (hasQuestion) {
    const notice = [...(confirmation?.notice ?? []), ...harms.map((line) => `WARNING: ${line}`)];
    if (mode === "decline") for (const line of harms) session.warn(line);
    await ask(session, { question: confirmation?.question ?? "Do you want to make this change", notice });
  }
  if (!(hasQuestion && asks(mode))) for (const line of lines("dangerous", "harmful", "expected")) session.warn(line);
  return impact;
}

/** Throws CommandError, with `lines`, if no mode accepts the impact. */
function refuseIfFatal(impact: Impact, lines: readonly string[]): void {
  if (!impact.some((each) => each.kind === "broken-setup" && each.isFatal)) return;
  throw unsafe(
    [...lines, "nothing was changed; this refusal protects your data, so --force does not override it"].join("\n"),
  );
}

function changesSetup(changes: readonly Change[], { trials }: Prediction): boolean {
  if (!trials || !changes.some(({ kind }) => kind === "replace-configuration")) return false;
  return changedSetups(trials.before.revision.configuration, trials.after.revision.configuration).length > 0;
}

/** Prints the prediction except for the `warnings`. Unless `isDetailed`, prints only the remarks of the trials. */
async function printPrediction(
  session: SessionServices,
  subject: Pick<Review, "explained" | "confirmation">,
  prediction: Prediction,
  warnings: Impact,
  isDetailed: boolean,
): Promise<void> {
  const { options } = session;
  const { trials } = prediction;
  if (trials) await printTrials(session, { ...trials, results: withoutExplained(trials.results, subject) }, isDetailed);
  if (!isDetailed && !options.showResources) return;
  // A takeover adopts running resources, which the simulation would start or stop.
  const isPartial = subject.explained.length > 0 && !subject.confirmation?.hasShownChanges;
  const impact = isPartial ? withoutExplained(prediction.impact, subject) : prediction.impact;
  session.print([
    ...(trials ? describeUntried(trials, options) : []),
    ...describePrediction({ ...prediction, impact }, warnings, isPartial, options),
  ]);
}

/** Returns whether a script must accept the consequence with `--yes`, because it is easy to cause unawares. */
function needsConsent(consequence: Consequence): boolean {
  if (consequence.kind === "worse-node") return true;
  if ("isUnasked" in consequence && consequence.isUnasked) return true;
  if (consequence.kind === "stop") return consequence.deletesService === true && consequence.successor === undefined;
  if (consequence.kind === "deferred-stop") return consequence.deletesService;
  if (consequence.kind === "drop-address") return consequence.isInSetup;
  return consequence.kind === "unprotected" && consequence.protection.kind === "availability-mode";
}

async function ask(session: SessionServices, { question, notice }: Confirmation): Promise<void> {
  if (!(await session.confirm(question, notice))) throw new CommandEnded(reportDeclined(session));
}

async function validate(session: SessionServices, changes: readonly Change[]): Promise<void> {
  // A forced operation runs on the local node, and a signal replaces a stop that the DC refuses.
  const isForDc = (change: Change): change is Request =>
    !["local", "stop-nodes", "force-operation"].includes(change.kind);
  for (const request of changes.filter(isForDc)) await session.validate(request);
}

async function endDryRun(session: SessionServices, subject: Review): Promise<never> {
  const { changes, isLive, confirmation } = subject;
  if (isLive) await validate(session, changes);
  const steps = changes.flatMap((change) => (change.kind === "local" ? `Would ${change.description}.` : []));
  session.print([...steps, ...(confirmation?.hasShownChanges ? [] : await configurationChanges(session, subject))]);
  if (isLive) await preview(session, subject);
  session.print([DRY_RUN_NOTE]);
  throw new CommandEnded(ExitCode.ok);
}

async function configurationChanges(session: SessionServices, { changes, isLive }: Review): Promise<string[]> {
  // The differences of a secret would show its value.
  const edits = changes.filter(({ kind }) => kind === "edit" || kind === "replace-configuration");
  if (edits.length === 0) return [];
  const state = await (isLive ? session.liveState() : session.state());
  const { configuration } = applyChanges(state, edits, Date.now()).revision;
  return describeChanges(state.revision.configuration, configuration, session.options);
}
