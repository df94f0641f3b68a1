/**
 * Parses the operations of a primitive in crm syntax.
 *
 *     [operations $id=ID] op NAME [NAME=VALUE...] [op_params SET]... [op_meta SET]...
 */

import type { OperationConfig, Options } from "../../core/cib/configuration.js";
import { definedNames, effectiveValues, isPlain } from "../../core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../core/cib/options/operation-attributes.js";
import type { Path } from "../../core/cib/path.js";
import { LIMITS } from "../../core/cib/validation/limits.js";
import { operationPaths } from "../../core/cib/validation/resource-paths.js";
import { formatDuration, type Millis, parseDuration } from "../../core/model/duration.js";
import { makeXmlId } from "../cib-xml/ids.js";
import { defined } from "../common/defined.js";
import { type Position, quoted } from "../common/problem.js";
import type { RelativePosition } from "../common/source-map.js";
import { withSpelling } from "../common/spelling.js";
import type { Word } from "./lexer.js";
import { type ParsedAttributes, pairPositions, readOptions } from "./options.js";
import { findSections, isPairNamed, type Reporter, readPairs, readValues, type Section } from "./pairs.js";

interface ParsedOperation {
  readonly config: OperationConfig;
  /** With paths relative to the primitive. */
  readonly positions: readonly RelativePosition[];
}

interface OperationClause {
  readonly name: Word;
  readonly words: readonly Word[];
  /** The `op_params` and `op_meta` sections. */
  readonly sections: Section[];
}

/** Validation applies the limit after duplicates have been removed, so the parser stops only far beyond it. */
const MAX_CLAUSES = 10 * LIMITS.operations;

/** Returns the operations of a primitive with their source positions, given all of its sections. */
export function readOperations(sections: readonly Section[], report: Reporter): readonly ParsedOperation[] {
  const clauses = groupClauses(sections, report);
  const excess = clauses[MAX_CLAUSES];
  if (excess) {
    report(excess.name.at, `too many operations: ${clauses.length}, and the limit is ${LIMITS.operations}`);
    return [];
  }
  const listId = readListId(sections, report);
  const paths = operationPaths(
    [],
    clauses.map(({ name }) => ({ name: name.text })),
  );
  return clauses.map((clause, index) => {
    const { config, positions } = readOperation(clause, paths[index] ?? [], report);
    return { config: listId === undefined ? config : { id: idInList(listId, config), ...config }, positions };
  });
}

/**
 * Returns the id of an operation in the list `listId`. A list of operations has no id in the model. Its id survives in
 * those of its operations, for later references.
 */
export function idInList(listId: string, { name, interval, options }: OperationConfig): string {
  return makeXmlId(listId, name, formatDuration(interval), ...(options.role === undefined ? [] : [options.role]));
}

/** Reports an invalid interval and returns 0 for it. */
export function readInterval(text: string, at: Position, report: Reporter): Millis {
  const interval = parseDuration(text);
  if (interval === undefined) report(at, `interval is ${quoted(text)}, but must be a duration such as 10s or 500ms`);
  return interval ?? 0;
}

function readListId(sections: readonly Section[], report: Reporter): string | undefined {
  let id: string | undefined;
  for (const word of findSections(sections, "operations").flatMap(({ words }) => words)) {
    if (isPairNamed(word, "$id")) id = word.text.slice(word.equals + 1);
    else report(word.at, `unexpected ${quoted(word.text)}: operations must be followed by $id=ID or $id-ref=ID`);
  }
  return id;
}

function groupClauses(sections: readonly Section[], report: Reporter): readonly OperationClause[] {
  const clauses: OperationClause[] = [];
  for (const section of sections) {
    const [name, ...words] = section.words;
    if (section.keyword === "op") {
      if (name && name.equals < 0) clauses.push({ name, words, sections: [] });
      else report(section.at, "op: the name of an operation is missing");
    } else if (section.keyword.startsWith("op_")) {
      if (clauses.length === 0) report(section.at, `${section.keyword} must follow an op`);
      clauses.at(-1)?.sections.push(section);
    }
  }
  return clauses;
}

function readOperation({ name, words, sections }: OperationClause, path: Path, report: Reporter): ParsedOperation {
  const pairs = readPairs(words, report);
  // crmsh keeps the last value of a repeated property.
  const properties = pairs.filter((pair) => OPERATION_ATTRIBUTES.has(pair.name) || pair.name === "$id");
  const parameters = pairs.filter((pair) => !properties.includes(pair));
  const lastValues = Object.entries(readValues(properties.toReversed(), report)).reverse();
  const { interval = "0", $id, id = $id, ...options } = Object.fromEntries(lastValues);
  const ownParameters = readValues(parameters, report);
  const params = readOptions(findSections(sections, "op_params"), [...path, "params"], report);
  const meta = readOptions(findSections(sections, "op_meta"), [...path, "meta"], report);
  const paramSets = setsUnlessMergeable(params, (key) => !OPERATION_ATTRIBUTES.has(key));
  const metaSets = setsUnlessMergeable(meta, (key) => OPERATION_ATTRIBUTES.has(key) && !IDENTIFYING.includes(key));
  const intervalAt = pairs.find((pair) => pair.name === "interval")?.at ?? name.at;
  const parsed = {
    name: name.text,
    interval: readInterval(interval, intervalAt, report),
    options: {
      ...(metaSets ? {} : effectiveValues(meta.options)),
      ...options,
      ...ownParameters,
      ...(paramSets ? {} : effectiveValues(params.options)),
    },
    ...defined({ paramSets, metaSets, id }),
  };
  const config = withSpelling(parsed, { interval });
  const ownPosition = { path, at: name.at };
  return { config, positions: [ownPosition, ...pairPositions(path, pairs), ...params.positions, ...meta.positions] };
}

/** These properties have no effect as meta-attributes. */
const IDENTIFYING = ["id", "name", "interval", "role"];

/**
 * Returns the attribute sets, or undefined if their values can be merged into the operation's options. Among an
 * operation's options, the name decides between a property and a parameter. Values whose names would put them on the
 * wrong side stay in a set.
 */
function setsUnlessMergeable(
  { options }: ParsedAttributes,
  isMergeable: (name: string) => boolean,
): Options | undefined {
  return isPlain(options) && definedNames(options).every(isMergeable) ? undefined : options;
}
