/** `crm setup list` and `crm setup show`. */
import { EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { OBSCURED } from "../../../core/cib/secrets/passwords.js";
import { addressesOf, listSetups, type StoredSetup } from "../../../core/cib/setups/setups.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { applySetup } from "../../../formats/setups/configuration.js";
import { SetupOptionError } from "../../../formats/setups/option-values.js";
import { printSetups, readSetup, withoutEdits } from "../../../formats/setups/stored.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requireSetup } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import { formatTable } from "../columns.js";
import type { Invocation } from "../command.js";

export async function list({ session }: Invocation): Promise<void> {
  const state = await session.state();
  const rows = listSetups(state.revision.configuration).map(({ name, kind, vips, server }) => {
    const holders = new Set(vips.flatMap(({ id }) => findActiveNodes(id, state, Date.now())));
    const cells = [name, kind, vips.flatMap(addressesOf).join(","), server?.agent.type, [...holders].join(",")];
    return cells.map((cell) => cell || "-");
  });
  if (rows.length === 0) session.info("the cluster has no set-up");
  else session.print(formatTable([["NAME", "KIND", "ADDRESS", "RUNS", "ON"], ...rows]));
}

export async function show({ args: [name], session }: Invocation): Promise<void> {
  const state = await session.state();
  const setups = name === undefined ? listSetups(state.revision.configuration) : [requireSetup(state, name)];
  const text = printSetups(setups);
  if (text.includes(OBSCURED))
    throw new CommandError(
      ExitCode.notPermitted,
      "you may not read all options of the set-up: run the command as root",
    );
  session.print(text.trimEnd().split("\n"));
  for (const warning of setups.flatMap((setup) => describeOmissions(state, setup) ?? [])) session.warn(warning);
  for (const { name } of setups.filter((setup) => readSetup(setup).hasToken))
    session.info(`the token of ${name} is not shown: add token-file to its entry`);
}

/** Says so if the printed entry would not create the same resources in another cluster. */
function describeOmissions({ revision }: ClusterState, setup: StoredSetup): string | undefined {
  try {
    const { configuration } = applySetup(EMPTY_CONFIGURATION, withoutEdits(setup));
    const differing = differingObjects(revision.configuration, configuration).map((path) => path.at(-1));
    const ids = setup.resources.map(({ id }) => id).filter((id) => differing.includes(id));
    if (ids.length === 0) return undefined;
    return `${setup.name} has edits that its entry cannot express: see \`crm configure show ${shellLine(ids)}\``;
  } catch (error) {
    if (!(error instanceof SetupOptionError)) throw error;
    return `${setup.name} has been edited, so its entry is not valid: ${error.option} ${error.message}`;
  }
}
