/**
 * `crm cib`: manages shadow CIBs (cli/operations/backends/shadow.ts), private copies of the configuration for testing
 * changes.
 */
import { isDeepStrictEqual } from "node:util";
import { EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { formatVersion } from "../../core/cib/revisions/revision.js";
import { shellQuote } from "../../core/model/shell.js";
import { confirmationRequest } from "../../core/protocol/client-api.js";
import { alreadyExists, CommandError, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { ShadowCib, shadowNames } from "../operations/backends/shadow.js";
import { formatChanges } from "../operations/change-lines.js";
import { readInput } from "../operations/configuration-text.js";
import type { Session } from "../operations/session.js";
import type { Commands, Invocation } from "./command.js";
import { readConfiguration } from "./configure/reader.js";

export const CIB: Commands = {
  new: {
    arguments: "<name> [keywords...]",
    summary: "Create a shadow CIB from the live configuration. Syntax: NAME [empty] [withstatus] [force]",
    run: createShadow,
  },
  use: {
    arguments: "[name]",
    summary: "Switch the shell to a shadow CIB or, without a name, back to the live cluster.",
    run: useShadow,
  },
  diff: { arguments: "[name]", summary: "Compare a shadow CIB with the live configuration.", run: diff },
  commit: { arguments: "[name]", summary: "Apply a shadow CIB to the cluster.", run: commit },
  reset: { arguments: "<name>", summary: "Overwrite a shadow CIB with the live configuration.", run: reset },
  delete: { arguments: "<name>", summary: "Delete a shadow CIB.", run: deleteShadow },
  list: {
    summary: "List the shadow CIBs.",
    run: async ({ session }) => {
      session.print(await shadowNames());
    },
  },
  import: {
    arguments: "<file> [name]",
    summary: "Create a shadow CIB from a file in CIB XML, crm syntax or YAML.",
    run: importFile,
  },
};

async function createShadow({ args, session }: Invocation): Promise<void> {
  const [name = "", ...flags] = args;
  const unknownFlag = flags.find((word) => !["empty", "force", "withstatus"].includes(word));
  if (unknownFlag !== undefined) throw usageError(`unknown argument '${unknownFlag}': use empty, withstatus or force`);
  await checkNameIsFree(name, session, flags.includes("force"));
  const live = await session.liveState();
  const { configuration } = live.revision;
  await session.approveLocal(`create the shadow CIB ${name}`);
  await new ShadowCib(name, session).create(
    flags.includes("empty") ? EMPTY_CONFIGURATION : configuration,
    live,
    flags.includes("withstatus"),
  );
  session.info(`${name} shadow CIB created`);
  switchToShadow(name, session);
}

async function checkNameIsFree(name: string, { options }: Session, force: boolean): Promise<void> {
  if (force || options.force || !(await shadowNames()).includes(name)) return;
  throw alreadyExists(`shadow CIB ${name} already exists; add --force to overwrite it`);
}

async function useShadow({ args, session }: Invocation): Promise<void> {
  const [name] = args;
  // Reading the shadow throws if it does not exist.
  if (name !== undefined && name !== "live") await new ShadowCib(name, session).state();
  switchToShadow(name === "live" ? undefined : name, session);
}

/** Refuses to switch while there are pending changes, because they belong to the current CIB. */
function switchToShadow(name: string | undefined, session: Session): void {
  if (session.pendingChanges.hasChanges)
    throw usageError("there are pending changes; run `commit` or `refresh` at the configure level first");
  session.shadow = name;
}

function selectedShadow({ args, session }: Invocation): ShadowCib {
  const name = args[0] ?? session.shadow;
  if (name === undefined) throw usageError("specify a shadow CIB; see `crm cib list`");
  return new ShadowCib(name, session);
}

async function diff(call: Invocation): Promise<void> {
  const live = await call.session.liveState();
  const { revision } = await selectedShadow(call).overlay(live);
  call.session.print(formatChanges(live.revision.configuration, revision.configuration));
}

/** Fails if the live configuration changed after the shadow was created, unless forced. */
async function commit(call: Invocation): Promise<void> {
  const { session, line } = call;
  const shadow = selectedShadow(call);
  const live = await session.liveState();
  const { configuration, version } = (await shadow.overlay(live)).revision;
  const liveVersion = live.revision.version;
  if (isDeepStrictEqual(configuration, live.revision.configuration)) {
    await session.requestLive(confirmationRequest(live));
    session.info(`the live configuration already matches ${shadow.name}; nothing was changed`);
    return;
  }
  if (formatVersion(version) !== formatVersion(liveVersion) && !session.options.force) {
    const reason = `${shadow.name} is based on version ${formatVersion(version)}, but the live configuration is now ${formatVersion(liveVersion)}`;
    throw new CommandError(
      ExitCode.outdated,
      `${reason}; review \`crm cib diff ${shellQuote(shadow.name)}\`, then add --force to overwrite the newer changes`,
    );
  }
  await session.requestLive({ kind: "replace-configuration", configuration, base: liveVersion, comment: line });
  session.info(`committed '${shadow.name}' shadow CIB to the cluster`);
}

async function reset(call: Invocation): Promise<void> {
  const shadow = selectedShadow(call);
  const live = await call.session.liveState();
  // Reading the shadow throws if it does not exist.
  await shadow.text();
  await call.session.approveLocal(`overwrite the shadow CIB ${shadow.name}`);
  await shadow.create(live.revision.configuration, live);
  call.session.info(`copied live CIB to '${shadow.name}'`);
}

async function deleteShadow(call: Invocation): Promise<void> {
  const shadow = selectedShadow(call);
  await call.session.approveLocal(`delete the shadow CIB ${shadow.name}`);
  await shadow.delete();
  if (call.session.shadow === shadow.name) switchToShadow(undefined, call.session);
  call.session.info(`${shadow.name} shadow CIB deleted`);
}

async function importFile({ args, session }: Invocation): Promise<void> {
  const [file = "", explicitName] = args;
  const name = explicitName ?? (file.split("/").at(-1) ?? "").replace(/\.[^.]*$/, "");
  await checkNameIsFree(name, session, false);
  const live = await session.liveState();
  const readOptions = { file, method: "replace", checkAgents: false, dropInvalid: session.options.force } as const;
  const { configuration, warnings } = await readConfiguration(await readInput(session, file), live, readOptions);
  for (const warning of warnings) session.warn(warning);
  await session.approveLocal(`create the shadow CIB ${name}`);
  await new ShadowCib(name, session).create(configuration, live);
  session.info(`${name} shadow CIB created`);
}
