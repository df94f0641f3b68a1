/**
 * The step that every change passes before it is made: validate it, predict its impact, and report that or ask.
 * `Session.approve` is the only caller. See docs/internals/changes.md.
 */
import type { Change } from "../../../core/change/change.js";
import { type Consequence, describeImpact, type Impact, type Severity } from "../../../core/change/consequence.js";
import { applyChanges } from "../../../core/change/predict.js";
import type { Request } from "../../../core/protocol/client-api.js";
import { CommandEnded, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Confirmation } from "../pending-changes.js";
import { reportDeclined, type SessionServices } from "../session-services.js";
import { assess } from "./assessment.js";

export const DRY_RUN_NOTE = "This was a dry run; nothing was changed.";

export interface Proposal {
  readonly changes: readonly Change[];
  /** False for a shadow CIB or a file, whose changes affect no service. */
  readonly isLive: boolean;
  readonly confirmation: Confirmation | undefined;
  /** The consequences that earlier changes of the same command have reported. */
  readonly reported: Impact;
  /** The primitives whose consequences are left out, because the command has described them itself. */
  readonly explained: readonly string[];
}

/** Returns the impact if the changes may be made. Otherwise throws CommandError, or CommandEnded after a dry run. */
export async function review(session: SessionServices, proposal: Proposal): Promise<Impact> {
  const { changes, isLive, confirmation } = proposal;
  const { dryRun, force, yes, no, isTool } = session.options;
  // A prediction is wasted if the question cannot be answered with yes.
  const mayAgree = !no && (session.terminal.isTty || yes || force);
  if (confirmation && !dryRun && !mayAgree) await ask(session, confirmation);
  const predicted = isLive ? await assess(session, changes) : [];
  const impact = predicted.filter((each) => !("resource" in each && proposal.explained.includes(each.resource)));
  const known = new Set(proposal.reported.map((each) => JSON.stringify(each)));
  const news = impact.filter((each) => !known.has(JSON.stringify(each)));
  const lines = (...severities: readonly Severity[]) =>
    describeImpact(news.filter(({ severity }) => severities.includes(severity)));
  const harms = lines("dangerous", "harmful", "requested");
  const isInteractive = no || (session.terminal.isTty && !yes && !force);
  const isRefused = lines("dangerous").length > 0 && !force && !isTool && !isInteractive;
  // An invalid change must get its error, not a warning or a question about an impact that it cannot have.
  if (isLive && (dryRun || harms.length > 0)) await validate(session, changes);

  if (dryRun) await printDryRun(session, proposal, impact);
  if (isRefused) {
    const advice = "nothing was changed; to make the change anyway, run the command again with --force";
    const refusal = "this change would be refused because of its impact, unless you add --force";
    throw unsafe(dryRun ? refusal : [...harms, advice].join("\n"));
  }
  if (dryRun) throw new CommandEnded(ExitCode.ok);

  const unconfirmed = describeImpact(news.filter(needsConsent));
  if (unconfirmed.length > 0 && !isInteractive && !yes && !force && !isTool)
    throw unsafe([...unconfirmed, "nothing was changed; to accept this, run the command again with --yes"].join("\n"));

  const asksAboutImpact = isInteractive && harms.length > 0;
  if (confirmation || asksAboutImpact) {
    const notice = [...(confirmation?.notice ?? []), ...harms.map((line) => `WARNING: ${line}`)];
    if (no) for (const line of harms) session.warn(line);
    await ask(session, { question: confirmation?.question ?? "Do you want to make this change", notice });
  }
  if (!asksAboutImpact) for (const line of lines("dangerous", "harmful")) session.warn(line);
  return impact;
}

/** A script must accept these with `--yes`, because they are easy to cause by an omission. */
function needsConsent(consequence: Consequence): boolean {
  if (consequence.kind === "drop-address") return consequence.isInSetup;
  return consequence.kind === "unprotected" && consequence.protection.kind === "availability-mode";
}

async function ask(session: SessionServices, { question, notice }: Confirmation): Promise<void> {
  if (!(await session.confirm(question, notice))) throw new CommandEnded(reportDeclined(session));
}

async function validate(session: SessionServices, changes: readonly Change[]): Promise<void> {
  // A forced operation runs on the local node, so the DC cannot validate it.
  const isForDc = (change: Change): change is Request =>
    !["local", "stop-nodes", "force-operation"].includes(change.kind);
  for (const request of changes.filter(isForDc)) await session.validate(request);
}

async function printDryRun(
  session: SessionServices,
  { changes, isLive, confirmation }: Proposal,
  impact: Impact,
): Promise<void> {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`), ""] : [];
  const steps = changes.flatMap((change) => (change.kind === "local" ? change.description : []));
  const isLocal = steps.length === changes.length;
  const differences = confirmation?.hasShownChanges ? [] : await configurationChanges(session, changes, isLive);
  session.print([
    ...steps.map((step) => `Would ${step}.`),
    ...section("Changes to the configuration:", differences),
    ...(isLive && !isLocal
      ? section("Impact:", impact.length > 0 ? describeImpact(impact) : ["no service is affected"])
      : []),
    DRY_RUN_NOTE,
  ]);
}

async function configurationChanges(session: SessionServices, changes: readonly Change[], isLive: boolean) {
  // The differences of a secret would show its value.
  const edits = changes.filter(({ kind }) => kind === "edit" || kind === "replace-configuration");
  if (edits.length === 0) return [];
  const { formatChanges } = await import("../change-lines.js");
  const state = await (isLive ? session.liveState() : session.state());
  return formatChanges(state.revision.configuration, applyChanges(state, edits, Date.now()).revision.configuration);
}
