/**
 * `show N`, `diff A B` and `transition save N`: the configuration that was current at a transition. The journal
 * identifies the revision, and the daemon stores the newest hundred.
 */

import { obscureAlerts } from "../../../core/access/secret-masking.js";
import { nodeIdsByName } from "../../../core/cib/membership/membership-config.js";
import { findRevision, isEmptyVersion } from "../../../core/cib/revisions/history.js";
import { compareVersions, formatVersion, type Revision } from "../../../core/cib/revisions/revision.js";
import { obscureUrlPasswords } from "../../../core/cib/secrets/url-secrets.js";
import { entriesOf, entryKey, type JournalEntry } from "../../../core/journal/entry.js";
import { shellQuote } from "../../../core/model/shell.js";
import { escapeText } from "../../../formats/xml/printer.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { formatChanges } from "../../operations/change-lines.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { findTransition, readJournal, showSelection } from "./journal.js";

const LIVE = "live";

interface ConfigurationSnapshot {
  readonly entry: JournalEntry | undefined;
  readonly revision: Revision;
}

async function resolveSnapshot(reference: string, session: Session): Promise<ConfigurationSnapshot> {
  const revisions = (await session.revisions()).filter(({ version }) => !isEmptyVersion(version));
  const currentRevision = revisions.at(-1);
  if (!currentRevision) throw noSuchObject("the cluster has never been configured");
  if (reference === LIVE) return { entry: undefined, revision: currentRevision };
  const journal = await readJournal(session);
  const entry = findTransition(reference, journal);
  const earlier = journal.slice(0, journal.indexOf(entry));
  const committed = entriesOf(earlier, "revision").findLast(({ event }) => !event.orphaned);
  const eventRevision = committed && findRevision(revisions, committed.event.version);
  // Fall back to timestamps for a revision that is older than the journal.
  const revision = eventRevision ?? revisions.findLast(({ time }) => time <= entry.time);
  if (revision) return { entry, revision };
  throw noSuchObject(
    `the configuration of transition ${reference} is no longer stored; see \`crm configure history\` for the stored revisions`,
  );
}

/** Prints the configuration of a transition: `show N [status]`. With `status`, it prints the cluster status instead. */
export async function showConfiguration(call: Invocation): Promise<void> {
  const { args, session } = call;
  const [reference = "", status] = args;
  if (status === "status") return (await import("./replay.js")).showStatus(reference, call);
  if (status !== undefined) throw usageError(`unexpected argument '${status}' after ${reference}`);
  const { revision } = await resolveSnapshot(reference, session);
  const { printCrmText } = await import("../../../formats/crm/printer.js");
  const { membership } = await session.liveState();
  session.info(`revision ${formatVersion(revision.version)} by ${revision.author}: ${revision.comment}`);
  const text = printCrmText(obscureAlerts(revision.configuration), nodeIdsByName(membership));
  session.print(obscureUrlPasswords(text).trimEnd().split("\n"));
}

/**
 * Prints the configuration changes for `diff A B [status] [html]`, where A and B are transitions or `live`. `status`
 * adds the operations in between.
 */
export async function diff(call: Invocation): Promise<void> {
  const { args, session } = call;
  const [from = "", to = "", ...keywords] = args;
  const unknown = keywords.find((word) => word !== "status" && word !== "html");
  if (unknown !== undefined) throw usageError(`unknown argument '${unknown}': use status or html`);
  const before = await resolveSnapshot(from, session);
  const after = await resolveSnapshot(to, session);
  const versions = [before, after].map(({ revision }) => formatVersion(revision.version));
  const lines = formatChanges(before.revision.configuration, after.revision.configuration);
  if (lines.length === 0) session.info(`the configurations are identical (${versions.join(", ")})`);
  session.print(keywords.includes("html") ? formatHtml(`Changes from ${versions.join(" to ")}`, lines) : lines);
  if (keywords.includes("status")) await showOperationsBetween([before, after], call);
}

function formatHtml(title: string, lines: readonly string[]): readonly string[] {
  return [
    "<!DOCTYPE html>",
    `<meta charset="utf-8"><title>${escapeText(title)}</title>`,
    `<h1>${escapeText(title)}</h1>`,
    ...["<ul>", ...lines.map((line) => `<li>${escapeText(line)}`), "</ul>"],
  ];
}

async function showOperationsBetween(snapshots: readonly ConfigurationSnapshot[], call: Invocation): Promise<void> {
  const journal = await readJournal(call.session);
  const positions = snapshots.map(({ entry }) =>
    entry ? journal.findIndex(({ id }) => entryKey(id) === entryKey(entry.id)) : journal.length,
  );
  const between = journal.slice(Math.min(...positions), Math.max(...positions));
  const operations = entriesOf(between, "operation").filter(({ event }) => event.operation !== "monitor");
  return showSelection(call, operations);
}

/** Saves the configuration of a transition as a shadow CIB: `transition save [N] [NAME]`. */
export async function saveAsShadow(reference: string, { args, session }: Invocation): Promise<void> {
  const { ShadowCib, shadowNames } = await import("../../operations/backends/shadow.js");
  const { revision } = await resolveSnapshot(reference, session);
  const name = args[0] ?? `revision-${formatVersion(revision.version)}`;
  if ((await shadowNames()).includes(name) && !session.options.force)
    throw usageError(`shadow CIB ${name} already exists; choose another name or add --force`);
  const live = await session.liveState();
  await session.approveLocal(`create the shadow CIB ${name}`);
  await new ShadowCib(name, session).create(revision.configuration, live);
  const ageNote = compareVersions(revision.version, live.revision.version) < 0 ? " from an earlier revision" : "";
  session.info(`${name} shadow CIB created${ageNote}; to use it, run: crm -c ${shellQuote(name)}`);
}
