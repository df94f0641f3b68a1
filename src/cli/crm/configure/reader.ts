/** Parses and validates a configuration in any supported format, reporting all errors with their source positions. */

import type { Configuration } from "../../../core/cib/configuration.js";
import { EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { nodeIdsByName } from "../../../core/cib/membership-config.js";
import { describeOperatingState, keepOperatingState } from "../../../core/cib/operating-state.js";
import type { Path } from "../../../core/cib/path.js";
import { isSameVersion, type Revision } from "../../../core/cib/revision.js";
import { pick } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { formatProblem, type Problem, problemText, sortedProblems } from "../../../formats/common/problem.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { changedResources, findAgentIssues } from "../../operations/configuration-issues.js";
import { detectFormat, type TextFormat } from "../../operations/configuration-text.js";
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
  readonly method: LoadMethod;
  /** Whether to check parameters against the metadata of the locally installed agents. */
  readonly checkAgents: boolean;
  /** Whether to skip unsupported or invalid objects with a warning instead of failing. */
  readonly dropInvalid?: boolean;
  /** Whether the user has edited the current configuration, so that an omission is deliberate. */
  readonly isEdited?: boolean;
  /** Whether to end the operating state that the text does not name (core/cib/operating-state.ts). */
  readonly resetsState?: boolean;
  /** Fetches the revisions, which tell the state that an earlier file has set from that of a command. */
  readonly history?: () => Promise<readonly Revision[]>;
  /** The required format. By default it is detected from the text. */
  readonly format?: TextFormat;
}

export interface ParsedConfiguration {
  readonly configuration: Configuration;
  readonly warnings: readonly string[];
  /** Finds the source position of a part of the configuration. */
  readonly locate: (path: Path) => Problem;
}

/** Throws CommandError with one line per error. */
export async function readConfiguration(
  text: string,
  state: ClusterState,
  options: ReadOptions,
): Promise<ParsedConfiguration> {
  const { file, method, checkAgents, dropInvalid = false, format } = options;
  const base = state.revision.configuration;
  const merge = method === "update" ? { merge: (loaded: Configuration) => mergeConfiguration(base, loaded) } : {};
  const context = { nodeIds: nodeIdsByName(state.membership), base, dropInvalid, ...merge };
  const formatter = file === undefined ? problemText : formatProblem;
  const parse = await loadParser(text, format ?? detectFormat(text));
  const result = parse(text, file === "-" ? "stdin" : (file ?? ""), context);
  if (result.kind === "problems")
    throw problemsError(result.problems, formatter, result.wrongFormat ? ExitCode.data : undefined);
  const loaded = method === "push" ? applyPush(base, result.configuration) : result.configuration;
  const { configuration, warnings: stateWarnings } = await mergeOperatingState(state, loaded, options);
  const issues = checkAgents ? await findAgentIssues(changedResources(configuration, base), configuration) : [];
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw problemsError(errors.map(result.locate), formatter);
  const warnings = [...result.warnings, ...issues.map(result.locate)];
  const locate = (path: Path) => result.locate({ severity: "warning", path, part: "key", message: "" });
  return { configuration, warnings: [...sortedProblems(warnings).map(formatter), ...stateWarnings], locate };
}

/** Keeps the options and node attributes of `base`, and takes all other objects from `loaded`. */
function applyPush(base: Configuration, loaded: Configuration): Configuration {
  const kept = pick(base, "properties", "rscDefaults", "opDefaults", "nodes", "xmlNotes");
  return mergeConfiguration({ ...EMPTY_CONFIGURATION, ...kept }, loaded);
}

/** Loads only the parser that is needed. */
async function loadParser(text: string, format: TextFormat) {
  if (format === "xml") return (await import("../../../formats/cib-xml/parser.js")).parseCibXml;
  if (format === "crm") return (await import("../../../formats/crm/parser.js")).parseCrmText;
  // Only quorate.yaml has this key.
  if (/^cluster *:/m.test(text))
    return (await import("../../../formats/node-config/file-configuration.js")).parseFileConfiguration;
  return (await import("../../../formats/cluster-yaml/parser.js")).parseClusterYaml;
}

function problemsError(
  problems: readonly Problem[],
  formatter: (problem: Problem) => string,
  exitCode: number = ExitCode.invalidConfiguration,
): CommandError {
  const lines = sortedProblems(problems).map(formatter);
  return new CommandError(exitCode, lines.join("\n"));
}

/** Keeps a loaded file from silently undoing commands such as `crm node standby`. Reports what it keeps and ends. */
async function mergeOperatingState({ revision }: ClusterState, loaded: Configuration, options: ReadOptions) {
  const base = revision.configuration;
  if (options.isEdited) return { configuration: loaded, warnings: [] };
  let result = options.resetsState ? { configuration: loaded, kept: [] } : keepOperatingState(base, loaded);
  if (result.kept.length > 0 && options.history) {
    // A CIB file has no history, and an ACL may hide it. Keeping the state is then the safe choice.
    const history = await options.history().catch(() => []);
    const position = history.findIndex(({ version }) => isSameVersion(version, revision.version));
    result = keepOperatingState(base, loaded, history.slice(0, position + 1));
  }
  const { configuration, kept } = result;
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
