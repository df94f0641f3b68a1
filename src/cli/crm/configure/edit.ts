/**
 * `crm configure edit`: edits all or part of the configuration in $EDITOR. Objects removed from the text are deleted.
 * If the text is invalid, the user can edit it again, and the file is kept otherwise.
 */
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withConfiguration } from "../../../core/change/change.js";
import { removeObjects, sectionIds } from "../../../core/cib/editing/removal.js";
import { decodeText } from "../../../core/model/text.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { definedIds } from "../../../formats/crm/parser.js";
import { CommandError, commandFailed } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { withoutProgress } from "../../common/terminal.js";
import type { Session } from "../../operations/session.js";
import { stageChange } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { readConfiguration } from "./reader.js";
import { planRemoval } from "./removal.js";
import { selectObjects } from "./selection.js";
import { loadableText } from "./show.js";

export async function edit(call: Invocation): Promise<number> {
  const { args, session } = call;
  const state = await session.pendingChanges.state();
  const ids = selectObjects(args, state, await session.pendingChanges.before());
  const originalText = await loadableText(args, session, "masked");
  const directory = await mkdtemp(join(tmpdir(), "crm-"));
  const file = join(directory, "configuration.crm");
  await writeFile(file, originalText, { mode: 0o600 });
  for (;;) {
    await withoutProgress(() => runEditor(file));
    const text = decodeText(await readFile(file));
    try {
      const exitCode = text === originalText ? reportUnchanged(session) : await stageEdited(call, state, text, ids);
      await rm(directory, { recursive: true });
      return exitCode;
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (!(await shouldEditAgain(session, error)))
        throw new CommandError(
          error.exitCode,
          `${error.message}\nnothing was changed; your edits are saved in ${file}`,
        );
    }
  }
}

function reportUnchanged(session: Session): number {
  session.info("nothing was changed");
  return ExitCode.ok;
}

/** Asks only on a terminal and without --yes or --force: a script would repeat the same error forever. */
async function shouldEditAgain(session: Session, { message }: CommandError): Promise<boolean> {
  const { yes, force } = session.options;
  if (!session.terminal.isTty || yes || force) return false;
  return session.confirm("Do you want to edit it again", message.split("\n"));
}

/**
 * Stages the edited text, and returns the exit code. `ids` lists the objects that were edited, or is undefined for the
 * whole configuration.
 */
async function stageEdited(
  call: Invocation,
  state: ClusterState,
  text: string,
  ids: readonly string[] | undefined,
): Promise<number> {
  const readOptions = {
    file: "edited",
    checkAgents: !call.session.options.force,
    kind: "crm text",
    isEdited: true,
  } as const;
  if (!ids) {
    const { configuration, warnings } = await readConfiguration(text, state, { ...readOptions, method: "replace" });
    return stageChange(call, state, configuration, warnings);
  }
  // Empty the edited option sets first, so that options removed from the text are deleted.
  const { configuration: wholeConfiguration } = state.revision;
  const sections = sectionIds(wholeConfiguration).filter((id) => ids.includes(id));
  const base = withConfiguration(state, removeObjects(wholeConfiguration, sections).configuration);
  const { configuration, warnings } = await readConfiguration(text, base, { ...readOptions, method: "update" });
  const idsInText = definedIds(text);
  const removedIds = ids.filter((id) => !idsInText.includes(id) && !sections.includes(id));
  const edited = withConfiguration(state, configuration);
  const remaining =
    removedIds.length > 0 ? planRemoval(removedIds, edited, call.session.options.force).configuration : configuration;
  return stageChange(call, state, remaining, warnings);
}

/** Runs the editor through the shell, because EDITOR may include arguments. */
async function runEditor(file: string): Promise<void> {
  const editor = process.env.VISUAL || process.env.EDITOR || "vi";
  const child = spawn("/bin/sh", ["-c", `${editor} "$1"`, "sh", file], { stdio: "inherit" });
  const code = await new Promise<number | null>((resolve) => child.once("close", resolve));
  if (code !== 0) throw commandFailed(`the editor (${editor}) failed; nothing was changed`);
}
