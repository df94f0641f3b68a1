/** Parses and validates a configuration in any supported format, reporting all errors with their source positions. */

import { ALERT_USER, fillAlertUsers, keepAlertUsers, PACEMAKER_ALERT_USER } from "../../../core/cib/alert-users.js";
import type { DeclaredFile } from "../../../core/cib/applied-file/declarations.js";
import { mergeFile, pruneToFile } from "../../../core/cib/applied-file/merge.js";
import {
  exclusiveKeys,
  type FileIdentity,
  identifyFile,
  keysOf,
  listRecords,
} from "../../../core/cib/applied-file/record.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { findUserChanges } from "../../../core/cib/health/check-users.js";
import { nodeIdsByName } from "../../../core/cib/membership/membership-config.js";
import { describeOperatingState, keepOperatingState, operatingStateKeys } from "../../../core/cib/operating-state.js";
import { definedNames, effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import type { Path } from "../../../core/cib/path.js";
import type { AppliedFile } from "../../../core/cib/revisions/revision.js";
import { pick } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { DeclaredDevice } from "../../../core/resources/fencing/declaration.js";
import type { ConfigurationContext, ConfigurationResult } from "../../../formats/common/configuration-result.js";
import { formatProblem, type Problem, problemText, sortedProblems } from "../../../formats/common/problem.js";
import type { TokenFile } from "../../../formats/common/token-file.js";
import { detectKind, type FileKind } from "../../../formats/file-kind.js";
import type { QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { CommandError, invalidConfiguration } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { changedResources, findAgentIssues } from "../../operations/configuration-issues.js";
import { describeSource } from "./file-source.js";
import type { ImportPolicy } from "./import-review.js";
import { mergeConfiguration } from "./merge.js";

/**
 * - `replace`: the text becomes the whole configuration.
 * - `update`: the text is merged into the current configuration.
 * - `push`: like `update`, but objects missing from the text are deleted.
 */
export const LOAD_METHODS = ["replace", "update", "push"] as const;
export type LoadMethod = (typeof LOAD_METHODS)[number];

export interface ReadOptions {
  /** The file name for messages (`-` is standard input). Omitted for a command line, whose errors have no position. */
  readonly file?: string;
  /** The path of the file of which the text is a new version, if that is not `file`. */
  readonly alias?: string | undefined;
  /**
   * `apply` keeps what neither this text nor its previous version has declared (core/cib/applied-file). `prune` keeps only
   * the cluster's name and what other files declare.
   */
  readonly method: LoadMethod | "apply" | "prune";
  /** Whether to check parameters against the metadata of the locally installed agents. */
  readonly checkAgents: boolean;
  /** Whether to skip unsupported or invalid objects with a warning instead of failing. */
  readonly dropInvalid?: boolean;
  /** Whether the user has edited the current configuration, so that an omission is deliberate. */
  readonly isEdited?: boolean;
  /** Whether to end the operating state that the text does not name (core/cib/operating-state.ts). */
  readonly resetsState?: boolean;
  /** The required kind. By default it is detected from the text. */
  readonly kind?: FileKind;
  /** Set if the text is a configuration of Pacemaker. */
  readonly importPolicy?: ImportPolicy | undefined;
}

export interface ParsedConfiguration {
  readonly configuration: Configuration;
  readonly declared: DeclaredFile;
  readonly identity: FileIdentity;
  readonly warnings: readonly string[];
  /** The name of the text in messages. */
  readonly file: string;
  readonly tokenFiles: readonly TokenFile[];
  readonly fenceDevices: readonly DeclaredDevice[];
  /** Finds the source position of a part of the configuration. */
  readonly locate: (path: Path) => Problem;
}

/** Throws CommandError with one line per error. */
export async function readConfiguration(
  text: string,
  state: ClusterState,
  options: ReadOptions,
): Promise<ParsedConfiguration> {
  const { file, method, checkAgents, dropInvalid = false } = options;
  const kind = options.kind ?? (await detectKind(text));
  const base = state.revision.configuration;
  const merge = method === "update" ? { merge: (loaded: Configuration) => mergeConfiguration(base, loaded) } : {};
  const { applied } = state.revision;
  const listsNodes = kind === "quorate.yaml" && (await readNodeSettings(text)) !== undefined;
  const source = await describeSource(listsNodes, file ?? "-", options.alias, applied);
  const identify = (declared: DeclaredFile) => identifyFile(applied, source, declared);
  const context = {
    nodeIds: nodeIdsByName(state.membership),
    base,
    dropInvalid,
    ...merge,
    ...(method === "apply" && { complete: (declared: DeclaredFile) => mergeFile(base, identify(declared), declared) }),
    ...(method === "prune" && {
      complete: (declared: DeclaredFile) => pruneToFile(base, identify(declared), declared),
    }),
  };
  const formatter = file === undefined ? problemText : formatProblem;
  const name = file === "-" ? "stdin" : (file ?? "");
  const parse = await loadParser(text, kind, name);
  const result = parse(text, name, context);
  if (result.kind === "problems")
    throw problemsError(result.problems, formatter, result.wrongFormat ? ExitCode.data : undefined);
  const policy = options.importPolicy ?? (comesFromPacemaker(result.configuration, base) ? "warn" : undefined);
  // A YAML file can have Pacemaker's version from an import, but its alerts are written for Quorate.
  const isImport = policy !== undefined && (kind === "CIB XML" || kind === "crm text");
  const identity = identify(result.declared);
  const superseded = supersededKeys(method, identity, applied);
  const withUsers = completeAlertUsers(state, result.configuration, superseded, options, isImport);
  const loaded = withKeptParts(method, base, withUsers.configuration);
  const { configuration, warnings: stateWarnings } = mergeOperatingState(state, loaded, superseded, options);
  const userWarnings = [...withUsers.warnings, ...reviewCheckUsers(base, configuration, result.declared, options)];
  const issues = checkAgents ? await findAgentIssues(changedResources(configuration, base), configuration) : [];
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw problemsError(errors.map(result.locate), formatter);
  const warnings = [...result.warnings, ...issues.map(result.locate)];
  const importWarnings = policy
    ? (await import("./import-review.js")).reviewImport(text, result.configuration, policy)
    : [];
  const locate = (path: Path) => result.locate({ severity: "warning", path, part: "key", message: "" });
  return {
    configuration,
    declared: result.declared,
    identity,
    warnings: [...sortedProblems(warnings).map(formatter), ...importWarnings, ...stateWarnings, ...userWarnings],
    file: name,
    tokenFiles: result.tokenFiles ?? [],
    fenceDevices: result.fenceDevices ?? [],
    locate,
  };
}

/** Returns the keys of the earlier declarations that end unless the text repeats them. */
function supersededKeys(
  method: ReadOptions["method"],
  identity: FileIdentity,
  applied: AppliedFile | undefined,
): ReadonlySet<string> {
  if (method === "update") return new Set();
  return method === "apply" || method === "prune" ? exclusiveKeys(identity) : keysOf(listRecords(applied));
}

/** Returns the configuration in which alerts keep the user that they had, here or under Pacemaker, and a warning for each. */
function completeAlertUsers(
  { revision }: ClusterState,
  loaded: Configuration,
  superseded: ReadonlySet<string>,
  options: ReadOptions,
  isImport: boolean,
) {
  const { method, isEdited, importPolicy } = options;
  const base = revision.configuration;
  const kept = isEdited || method === "prune" ? loaded : keepAlertUsers(base, loaded, superseded);
  // A plain load can contain the cluster's own alerts, which must not gain rights.
  const ownIds = new Set(importPolicy ? [] : base.alerts?.map(({ id }) => id));
  const configuration = fillAlertUsers(kept, ({ id }) =>
    isImport && !ownIds.has(id) ? PACEMAKER_ALERT_USER : undefined,
  );
  const warnings = (configuration.alerts ?? [])
    .filter(({ meta }, index) => meta.user !== loaded.alerts?.[index]?.meta.user && meta.user !== ALERT_USER)
    .map(
      ({ id, meta }) =>
        `the alert ${id} keeps running as ${meta.user}; unless it needs that user's rights, give it meta user=${ALERT_USER}`,
    );
  return { configuration, warnings };
}

/** Returns a warning for each check that loses its user. Throws CommandError if the merge of `apply` misplaces a user. */
function reviewCheckUsers(
  base: Configuration,
  loaded: Configuration,
  declared: DeclaredFile,
  options: ReadOptions,
): string[] {
  if (options.isEdited) return [];
  const changes = findUserChanges(base, loaded, declared.configuration);
  const errors = options.method === "apply" ? changes.filter(({ kind }) => kind === "misplaced") : [];
  if (errors.length > 0)
    throw new CommandError(ExitCode.invalidConfiguration, errors.map(({ message }) => message).join("\n"));
  return changes.map(({ message }) => message);
}

function withKeptParts(method: ReadOptions["method"], base: Configuration, loaded: Configuration): Configuration {
  if (method === "push") return applyPush(base, loaded);
  return method === "prune" ? keepClusterName(base, loaded) : loaded;
}

/**
 * Returns `loaded`, with the cluster name of `base` if it has none. `crm cluster init` and `crm cluster rename` set the
 * name, so a file rarely has it.
 */
function keepClusterName(base: Configuration, loaded: Configuration): Configuration {
  const name = effectiveValues(base.properties)["cluster-name"];
  if (name === undefined || definedNames(loaded.properties).includes("cluster-name")) return loaded;
  const properties = changeUnconditionalSets(loaded.properties, { set: { "cluster-name": name }, remove: [] });
  return { ...loaded, properties };
}

/** Keeps the options and node attributes of `base`, and takes all other objects from `loaded`. */
function applyPush(base: Configuration, loaded: Configuration): Configuration {
  const kept = pick(base, "properties", "rscDefaults", "opDefaults", "nodes", "xmlNotes");
  return mergeConfiguration({ ...EMPTY_CONFIGURATION, ...kept }, loaded);
}

/** Returns whether the loaded configuration comes from Pacemaker, which writes its version into every CIB. */
function comesFromPacemaker(loaded: Configuration, base: Configuration): boolean {
  const version = effectiveValues(loaded.properties)["dc-version"];
  return version !== undefined && version !== effectiveValues(base.properties)["dc-version"];
}

/** Loads only the parser that is needed. Throws CommandError for a file that holds no cluster configuration. */
async function loadParser(text: string, kind: FileKind, file: string) {
  switch (kind) {
    case "CIB XML":
      return (await import("../../../formats/cib-xml/parser.js")).parseCibXml;
    case "crm text":
      return (await import("../../../formats/crm/parser.js")).parseCrmText;
    case "cluster YAML":
      return (await import("../../../formats/cluster-yaml/parser.js")).parseClusterYaml;
    case "quorate.yaml":
      return loadFileParser(text);
    case "witness.yaml":
      throw invalidConfiguration(`${file} is a ${kind}, which only quorate-witness reads`);
    case "corosync.conf":
    case "keepalived.conf":
      throw invalidConfiguration(`${file} is a ${kind}: convert it with \`crm configure import\``);
  }
}

/** Returns the settings of a quorate.yaml, or undefined if a daemon could not start from them. */
export async function readNodeSettings(text: string): Promise<QuorateConfig | undefined> {
  const parsed = (await import("../../../formats/node-config/quorate-yaml.js")).parseQuorateYaml(text, "");
  return parsed.kind === "ok" ? parsed.config : undefined;
}

async function loadFileParser(text: string) {
  const { parseFileConfiguration } = await import("../../../formats/node-config/file-configuration.js");
  const { listFenceAgents } = await import("../../../formats/node-config/fence-entries.js");
  const agents = listFenceAgents(text);
  const fenceAgents =
    agents.length > 0 ? await (await import("../../../agents/fence-reports.js")).readFenceAgents(agents) : [];
  return (_text: string, file: string, context: ConfigurationContext): ConfigurationResult =>
    parseFileConfiguration(text, file, { ...context, fenceAgents });
}

function problemsError(
  problems: readonly Problem[],
  formatter: (problem: Problem) => string,
  exitCode: number = ExitCode.invalidConfiguration,
): CommandError {
  // One entry of `fence` can declare several devices with the same mistake.
  const lines = [...new Set(sortedProblems(problems).map(formatter))];
  return new CommandError(exitCode, lines.join("\n"));
}

/** Keeps a loaded file from silently undoing commands such as `crm node standby`. Reports what it keeps and ends. */
function mergeOperatingState(
  { revision }: ClusterState,
  loaded: Configuration,
  superseded: ReadonlySet<string>,
  options: ReadOptions,
) {
  const base = revision.configuration;
  if (options.isEdited) return { configuration: loaded, warnings: [] };
  const ending = options.resetsState ? new Set(operatingStateKeys(base)) : superseded;
  const { configuration, kept } = keepOperatingState(base, loaded, ending);
  const remaining = describeOperatingState(configuration);
  const ended = describeOperatingState(base).filter((each) => !remaining.includes(each));
  const advice = "to end that, give another value, or run `crm configure apply FILE --reset-state`";
  return {
    configuration,
    warnings: [
      ...(kept.length > 0 ? [`keeping ${kept.join(", ")}; ${advice}`] : []),
      ...(ended.length > 0 ? [`this ends ${ended.join(", ")}`] : []),
    ],
  };
}
