/**
 * The filters of `show`, `save` and `edit`: `ID`, `changed`, `type:primitive`, `tag:web` and `related:vip`. Several
 * filters select the union of their matches, or the intersection if joined by `and`.
 *
 * An object is related to everything that its statement names: a constraint to its resources, a group to its members, a
 * primitive to its agent.
 */
import type { Configuration } from "../../../core/cib/configuration.js";
import { nodeIdsByName } from "../../../core/cib/membership/membership-config.js";
import { expandResourceName, resourceNames } from "../../../core/cib/setups/resource-names.js";
import { parseIpAddress } from "../../../core/model/ip-address.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { crmStatements, type PrintedStatement } from "../../../formats/crm/printer.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { objectIds, unknownObject } from "../../operations/object-names.js";

/** Returns the ids that match, or undefined if there are no filters. `changed` compares with `before`. */
export function selectObjects(
  words: readonly string[],
  { revision, membership }: ClusterState,
  before: Configuration,
): readonly string[] | undefined {
  if (words.length === 0) return undefined;
  const nodeIds = nodeIdsByName(membership);
  const context = {
    statements: crmStatements(revision.configuration, nodeIds),
    before: crmStatements(before, nodeIds),
    configuration: revision.configuration,
  };
  const allIds = context.statements.map(({ id }) => id);
  const matchesByAlternative = splitAlternatives(words).map((filters) =>
    filters.map((word) => applyFilter(word, context)),
  );
  return allIds.filter((id) =>
    matchesByAlternative.some((matchesByFilter) => matchesByFilter.every((ids) => ids.includes(id))),
  );
}

/** Splits the filters into alternatives. Filters joined by `and` form one alternative. */
function splitAlternatives(words: readonly string[]): readonly (readonly string[])[] {
  const alternatives: string[][] = [];
  let followsAnd = false;
  for (const [index, word] of words.entries()) {
    const isLast = index === words.length - 1;
    if (word !== "and" && word !== "or") {
      if (followsAnd) alternatives.at(-1)?.push(word);
      else alternatives.push([word]);
      followsAnd = false;
    } else if (alternatives.length === 0 || isLast || followsAnd)
      throw usageError(`'${word}' must be between two filters, as in: type:group ${word} related:vip`);
    else followsAnd = word === "and";
  }
  return alternatives;
}

interface FilterContext {
  readonly statements: readonly PrintedStatement[];
  readonly before: readonly PrintedStatement[];
  readonly configuration: Configuration;
}

const FILTERS = ["type", "tag", "related", "obscure"];

function applyFilter(word: string, { statements, before, configuration }: FilterContext): readonly string[] {
  const { tags = [] } = configuration;
  const [, filter = "", value = ""] = parseIpAddress(word) ? [] : (/^([a-z]+):(.+)$/.exec(word) ?? []);
  const idsWhere = (matches: (statement: PrintedStatement) => boolean) =>
    statements.filter(matches).map(({ id }) => id);
  switch (filter) {
    case "type":
      return idsWhere(({ lines }) => statementKeyword(lines) === resolveType(value));
    case "tag": {
      const tag = tags.find(({ id }) => id === value);
      if (tag) return [tag.id, ...tag.members];
      const tagIds = tags.map(({ id }) => id);
      throw noSuchObject(`there is no tag ${value}${suggestName(value, tagIds)}`);
    }
    case "related": {
      const ids = expandResourceName(configuration, value, "all");
      return idsWhere(({ id, lines }) => [id, ...referencedNames(lines)].some((each) => ids.includes(each)));
    }
    case "": {
      if (word === "changed") return idsWhere(({ id, lines }) => statementText(before, id) !== lines.join("\n"));
      const ids = idsWhere(({ id }) => id === word);
      const parts = expandResourceName(configuration, word, "all");
      if (ids.length > 0) return parts.includes(word) ? parts : ids;
      if (!parts.includes(word)) return parts;
      throw unknownObject(word, [
        ...objectIds(configuration),
        ...resourceNames(configuration),
        ...idsWhere(() => true),
      ]);
    }
    default:
      throw usageError(`unknown filter '${filter}:'${suggestName(filter, FILTERS)}; known: ${FILTERS.join(", ")}`);
  }
}

function statementText(statements: readonly PrintedStatement[], id: string): string | undefined {
  return statements.find((statement) => statement.id === id)?.lines.join("\n");
}

function statementKeyword([first = ""]: readonly string[]): string {
  return first.split(" ")[0] ?? "";
}

const TYPES = [
  ...["node", "rsc_template", "primitive", "group", "clone", "tag", "colocation", "location", "order"],
  ...["fencing_topology", "rsc_ticket", "property", "rsc_defaults", "op_defaults", "role", "acl_target", "alert"],
];
const TYPE_ALIASES: Readonly<Record<string, string>> = { ms: "clone", master: "clone", resource: "primitive" };

function resolveType(word: string): string {
  const type = TYPE_ALIASES[word] ?? word;
  if (TYPES.includes(type)) return type;
  throw usageError(`unknown type '${word}'${suggestName(word, TYPES)}`);
}

/** Returns the identifiers that a statement refers to, ignoring NAME=VALUE pairs. */
function referencedNames(lines: readonly string[]): readonly string[] {
  const isTopology = statementKeyword(lines) === "fencing_topology";
  const words = (isTopology ? lines : lines.slice(0, 1)).flatMap((line) => line.split(/[\s,]+/));
  return words
    .slice(1)
    .filter((word) => !word.includes("="))
    .flatMap((word) => [word, ...word.split(":"), word.replace(/^@/, "")]);
}
