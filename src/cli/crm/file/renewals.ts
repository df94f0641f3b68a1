/** Lets the cluster remember a push of certificates that fails (core/cib/files/refused-renewals.ts). */
import { resolve } from "node:path";
import type { ManagedFile, Renewal } from "../../../core/cib/files/managed-files.js";
import { MAX_RENEWAL_COMMAND_LENGTH } from "../../../core/cib/files/refused-renewals.js";
import type { NodeName } from "../../../core/model/names.js";
import { shellLine } from "../../../core/model/shell.js";
import { CommandEnded, CommandError, Interrupted } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { isDescriptor } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";

/** Returns the renewal that a push of `files` on `node` is, or undefined if there is no certificate among them. */
export function renewalOf({ options }: Invocation, files: readonly ManagedFile[], node: NodeName): Renewal | undefined {
  const paths = files.filter(({ expires }) => expires !== undefined).map(({ path }) => path);
  if (paths.length === 0) return undefined;
  const sources = Array.isArray(options.from) ? options.from.map(String) : [];
  const words = [
    ...files.map(({ path }) => path),
    // A pipe cannot be read again.
    ...sources.flatMap((source) => ["--from", isDescriptor(source) ? "FILE" : resolve(source)]),
    ...(options.keepPrevious === true ? ["--keep-previous"] : []),
  ];
  const command = `crm file push ${shellLine(words)}`;
  return { paths, node, ...(command.length <= MAX_RENEWAL_COMMAND_LENGTH && { command }) };
}

/** Records a renewal that `error` has ended before its rollout began. Warns if the cluster cannot record it. */
export async function recordRefusal(session: Session, renewal: Renewal, error: unknown): Promise<void> {
  const isWithdrawn = error instanceof CommandEnded || error instanceof Interrupted || session.options.dryRun;
  if (isWithdrawn || session.hasChanged || !(error instanceof CommandError)) return;
  if (error.exitCode === ExitCode.notPermitted || error.exitCode === ExitCode.outcomeUnknown) return;
  await session.request({ kind: "record-refused-renewal", renewal, comment: "record a refused renewal" }).then(
    // The exit code must still say that the push has changed nothing.
    () => session.noteUndone(),
    () => session.warn("the cluster cannot record the failed renewal, so the status will not remind you to repeat it"),
  );
}
