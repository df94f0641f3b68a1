/** `crm configure show` and `save`: print all or part of the configuration as crm syntax, YAML or CIB XML. */

import { writePrivateFile } from "../../../agents/safe-path.js";
import { allResources, type Configuration, descendantsOf } from "../../../core/cib/configuration.js";
import { filterSections, sectionIds } from "../../../core/cib/editing/removal.js";
import { nodeIdsByName } from "../../../core/cib/membership/membership-config.js";
import { describeOperatingState } from "../../../core/cib/operating-state.js";
import { formatPath, type Path } from "../../../core/cib/path.js";
import type { Revision } from "../../../core/cib/revisions/revision.js";
import { describeParamOwner, isSecretName, mapParams, obscureSecrets } from "../../../core/cib/secrets/passwords.js";
import { SECRET_PLACEHOLDER } from "../../../core/cib/secrets/secret-values.js";
import { compilePattern, type Pattern } from "../../../core/model/pattern.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { failingAs, invalidConfiguration, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { splitLines } from "../../common/output.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { selectObjects } from "./selection.js";

export async function show({ args, session }: Pick<Invocation, "args" | "session">): Promise<void> {
  const { text, problem } = await configurationText(args, session, "masked");
  if (problem) session.warn(problem);
  session.print(splitLines(text));
}

/**
 * Writes the configuration to a file, or to standard output for `-`. A saved file must be loadable again, so it
 * includes passwords and is readable by its owner only.
 */
export async function save({ args, session }: Invocation): Promise<void> {
  const file = args.at(-1) ?? "";
  if (file === "-") await show({ args: args.slice(0, -1), session });
  else saveFile(file, await loadableText(args.slice(0, -1), session, "included"));
  const { revision } = await session.pendingChanges.state();
  warnAboutOmissions(session, revision, file);
  const state = describeOperatingState(revision.configuration);
  const isComplete = args.slice(0, -1).every((word) => word === "yaml" || word === "xml");
  if (state.length > 0 && isComplete && file !== "-")
    session.warn(`${file} includes ${state.join(", ")}, which loading it will set again`);
}

export async function exportCib({ args: [file = ""], session }: Invocation): Promise<void> {
  const { exportForPacemaker } = await import("../../../formats/cib-xml/pacemaker-export.js");
  const { revision, membership } = await session.pendingChanges.state();
  const configuration = file === "-" ? obscureSecrets(revision.configuration, isSecretName) : revision.configuration;
  const { text, warnings } = exportForPacemaker(configuration, { nodeIds: nodeIdsByName(membership) });
  for (const warning of warnings) session.warn(warning);
  if (file === "-") session.print(text.trimEnd().split("\n"));
  else saveFile(file, text);
  warnAboutOmissions(session, revision, file);
}

/**
 * Warns of the secrets and managed files that the output lacks. An exported configuration is easily mistaken for a
 * backup. Passwords are masked only on standard output.
 */
function warnAboutOmissions(session: Session, { configuration, files }: Revision, file: string): void {
  const omitted: string[] = [];
  mapParams(configuration, (owner, name, value) => {
    if (value === SECRET_PLACEHOLDER) omitted.push(`the secret ${name} of ${describeParamOwner(owner)}`);
    else if (file === "-" && isSecretName(name)) omitted.push(`the parameter ${name} of ${describeParamOwner(owner)}`);
    return value;
  });
  omitted.push(...(files?.current ?? []).map(({ path }) => `the managed file ${path}`));
  if (omitted.length > 0)
    session.warn(`the output omits ${omitted.join(", ")}; for a complete copy, run: crm cluster backup FILE`);
}

function saveFile(file: string, text: string): void {
  failingAs(ExitCode.cannotCreate, `cannot write ${file}`, () => writePrivateFile(file, text));
}

/**
 * Returns `configurationText` for text that will be loaded again. Throws CommandError if loading it would change its
 * meaning.
 */
export async function loadableText(
  args: readonly string[],
  session: Session,
  secrets: "masked" | "included",
): Promise<string> {
  const { text, problem } = await configurationText(args, session, secrets);
  if (problem) throw invalidConfiguration(problem);
  return text;
}

interface ConfigurationText {
  readonly text: string;
  /** Set if the text does not parse back to the configuration. */
  readonly problem?: string;
}

/** Formats the configuration. `args` is `[xml|yaml] [FILTER...]`, plus `obscure:GLOB` to mask more parameters. */
async function configurationText(
  args: readonly string[],
  session: Session,
  secrets: "masked" | "included",
): Promise<ConfigurationText> {
  const format = args.find((word) => word === "yaml" || word === "xml");
  const globs = args.flatMap((word) => (word.startsWith("obscure:") ? [globPattern(word.slice(8))] : []));
  const filters = args.filter((word) => word !== format && !word.startsWith("obscure:"));
  const state = await session.pendingChanges.state({ kind: "configuration" });
  const ids = filters.length > 0 ? selectObjects(filters, state, await session.pendingChanges.before()) : undefined;
  const isMasked = (name: string) =>
    (secrets === "masked" && isSecretName(name)) || globs.some((glob) => glob.test(name));
  return formatConfiguration(obscureSecrets(state.revision.configuration, isMasked), state, format, ids);
}

async function formatConfiguration(
  configuration: Configuration,
  { membership }: ClusterState,
  format: string | undefined,
  ids: readonly string[] | undefined,
): Promise<ConfigurationText> {
  const nodeIds = nodeIdsByName(membership);
  if (format === undefined) {
    const { printCheckedCrmText } = await import("../../../formats/crm/checked-printer.js");
    const { text, misread } = printCheckedCrmText(configuration, nodeIds, ids);
    const objects = misread.filter((path) => !ids || isShown(path, ids, configuration)).map(formatPath);
    if (objects.length === 0) return { text };
    const advice = "correct or delete that with cibadmin, or work on other objects only: crm configure edit ID";
    return {
      text,
      problem: `crm syntax cannot express ${objects.join(", ")}, so loading this text would change it; ${advice}`,
    };
  }
  const selected = ids ? onlyObjects(configuration, ids) : configuration;
  if (format === "yaml")
    return { text: (await import("../../../formats/cluster-yaml/printer.js")).printClusterYaml(selected) };
  const { printCib } = await import("../../../formats/cib-xml/printer.js");
  return { text: printCib(selected, { nodeIds: ids ? {} : nodeIds }) };
}

/**
 * Returns whether `ids` select the object at `path`. Cluster options and fencing levels are selected by other ids than
 * those in their paths.
 */
function isShown(path: Path, ids: readonly string[], configuration: Configuration): boolean {
  const isSection = path.length === 1 || path[0] === "fencing_topology";
  return (isSection ? sectionIds(configuration) : path.slice(-1)).some((id) => ids.includes(id));
}

/** Reduces the configuration to `ids`. A selected resource keeps its children and moves to the top level. */
function onlyObjects(configuration: Configuration, ids: readonly string[]): Configuration {
  const { templates = [], tags = [], alerts = [], aclRoles = [], aclTargets = [], nodes } = configuration;
  const isSelected = ({ id }: { readonly id: string }) => ids.includes(id);
  const resources = allResources(configuration).filter(isSelected);
  const containedIds = new Set(resources.flatMap((resource) => descendantsOf(resource).map(({ id }) => id)));
  return {
    ...filterSections(configuration, (id) => ids.includes(id)),
    fencingTopology: ids.includes("fencing_topology") ? configuration.fencingTopology : [],
    nodes: Object.fromEntries(Object.entries(nodes).filter(([name]) => ids.includes(name))),
    resources: resources.filter(({ id }) => !containedIds.has(id)),
    constraints: configuration.constraints.filter(isSelected),
    templates: templates.filter(isSelected),
    tags: tags.filter(isSelected),
    alerts: alerts.filter(isSelected),
    aclRoles: aclRoles.filter(isSelected),
    aclTargets: aclTargets.filter(isSelected),
  };
}

function globPattern(glob: string): Pattern {
  const escaped = glob.replace(/[.+^${}()|[\]\\]/g, "\\$&");
  const pattern = compilePattern(`^${escaped.replace(/\*/g, ".*").replace(/\?/g, ".")}$`);
  if (glob === "" || !pattern) throw usageError("expected: obscure:NAME, as in obscure:*key*");
  return pattern;
}
