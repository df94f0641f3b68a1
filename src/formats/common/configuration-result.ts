/**
 * The result type of all configuration parsers, and the validation step that they share.
 *
 * Syntax and validation errors go into one list, sorted by position. A syntax error often causes a validation error at
 * the same position; only the former is reported.
 */

import type { DeclaredFile } from "../../core/cib/applied-file/declarations.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { restoreIds } from "../../core/cib/editing/restore-ids.js";
import type { FenceAgentReport } from "../../core/cib/health/fence-agents.js";
import { translateChange } from "../../core/cib/legacy/translate.js";
import { differingObjects } from "../../core/cib/objects.js";
import { restoreSecrets } from "../../core/cib/secrets/passwords.js";
import { resolveConstraintNames } from "../../core/cib/setups/resource-names.js";
import type { Issue } from "../../core/cib/validation/issue.js";
import { pruneInvalid } from "../../core/cib/validation/prune-invalid.js";
import { validateChange } from "../../core/cib/validation/validate.js";
import type { NodeName } from "../../core/model/names.js";
import type { DeclaredDevice } from "../../core/resources/fencing/declaration.js";
import { createProblemList, type Position, type Problem, type ReportProblem, sortedProblems } from "./problem.js";
import type { SourceMap } from "./source-map.js";
import type { TokenFile } from "./token-file.js";

export interface ConfigurationContext {
  /** All nodes of the cluster with their numeric ids. */
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  /** The metadata of the agents that the key `fence` of quorate.yaml names. */
  readonly fenceAgents?: readonly FenceAgentReport[];
  /** The current configuration. Supplies the passwords that were printed as `******`. */
  readonly base?: Configuration;
  /** Accept features that the scheduler supports but the cluster cannot execute. Used for simulations. */
  readonly simulationOnly?: boolean;
  /** Drop invalid objects with a warning instead of rejecting the whole configuration, unless nothing would remain. */
  readonly dropInvalid?: boolean;
  /** Merges the parsed configuration into `base`. If absent, the parsed configuration replaces `base`. */
  readonly merge?: (parsed: Configuration) => Configuration;
  /** Adds the parts of `base` that a file leaves alone. Unlike `merge`, it gets the file with legacy options translated. */
  readonly complete?: (file: DeclaredFile) => Configuration;
}

export type ConfigurationResult =
  | {
      readonly kind: "ok";
      readonly configuration: Configuration;
      /** The declarations of the text itself, before `complete`. */
      readonly declared: DeclaredFile;
      readonly warnings: readonly Problem[];
      /** Only quorate.yaml has any. */
      readonly tokenFiles?: readonly TokenFile[];
      /** The devices of the key `fence` in quorate.yaml. */
      readonly fenceDevices?: readonly DeclaredDevice[];
      /** Adds a source position to an issue that is found later, for example by checking agent metadata. */
      readonly locate: (issue: Issue) => Problem;
    }
  | {
      readonly kind: "problems";
      readonly problems: readonly Problem[];
      /** The text is not in the expected format at all. */
      readonly wrongFormat?: boolean;
    };

/** Translates and validates a parsed configuration. `source` holds the source positions and the syntax errors found so far. */
export function validateParsed(
  parsed: Configuration,
  context: ConfigurationContext,
  source: {
    readonly file: string;
    readonly sourceMap: SourceMap;
    readonly problems: readonly Problem[];
    readonly report: ReportProblem;
    /** See `DeclaredFile`. */
    readonly defaults?: readonly string[];
    /** See `LegacyContext`. */
    readonly ignoreObsoleteNames?: boolean;
  },
): ConfigurationResult {
  const nodes = Object.keys(context.nodeIds);
  const merged = resolveConstraintNames(context.merge ? context.merge(parsed) : parsed);
  const { configuration: translated, notes } = translateChange(context.base ?? EMPTY_CONFIGURATION, merged, {
    nodes,
    isInInput: (path) => source.sourceMap.has(path),
    ignoreObsoleteNames: source.ignoreObsoleteNames ?? false,
  });
  const declared = { configuration: translated, defaults: source.defaults };
  const completed = context.complete?.(declared) ?? translated;
  const restored = context.base ? restoreHiddenDetails(completed, context.base) : completed;
  // Every translation and every skipped object must be reported, however many there are.
  const warnings = createProblemList(source.file, Number.POSITIVE_INFINITY);
  for (const { path, message } of notes) warnings.report(source.sourceMap.find(path, "key"), message);
  const pruned = context.dropInvalid ? pruneInvalid(restored, { nodes }) : undefined;
  const { configuration, removed: dropped } =
    pruned && !isEmptyConfiguration(pruned.configuration) ? pruned : { configuration: restored, removed: [] };
  for (const { path, part, message, lost } of dropped)
    warnings.report(source.sourceMap.find(path, part), `skipped: ${message} (left out: ${lost})`);
  const issues = validateChange(context.base ?? EMPTY_CONFIGURATION, configuration, { nodes });
  const reportedPositions = new Set(source.problems.map(positionKey));
  for (const { severity, path, part, message, hint, unsupported } of issues) {
    if (unsupported && context.simulationOnly) continue;
    const at = source.sourceMap.find(path, part);
    if (severity === "warning") warnings.report(at, message, hint);
    else if (!reportedPositions.has(positionKey(at))) source.report(at, message, hint);
  }
  if (source.problems.length > 0) return { kind: "problems", problems: sortedProblems(source.problems) };
  const locate = ({ path, part, message, hint }: Issue): Problem => {
    const at = source.sourceMap.find(path, part);
    return { file: source.file, ...at, message, ...(hint === undefined ? {} : { hint }) };
  };
  return { kind: "ok", configuration, declared, warnings: sortedProblems(warnings.problems), locate };
}

export function isEmptyConfiguration(configuration: Configuration): boolean {
  return differingObjects(EMPTY_CONFIGURATION, configuration).length === 0;
}

/** Copies from `base` the details that printed text omits: passwords, ids and XML notes. */
function restoreHiddenDetails(configuration: Configuration, base: Configuration): Configuration {
  const { xmlNotes = base.xmlNotes } = configuration;
  return { ...restoreIds(restoreSecrets(configuration, base), base), ...(xmlNotes ? { xmlNotes } : {}) };
}

function positionKey({ line, column }: Position): string {
  return `${line}:${column}`;
}
