/**
 * The filters of `show`, `save` and `edit`: `ID`, `changed`, `type:primitive`, `tag:web` and `related:vip`. Several
 * filters select the union of their matches, or the intersection if joined by `and`.
 *
 * An object is related to everything that its statement names: a constraint to its resources, a group to its members, a
 * primitive to its agent.
 */
import type { Configuration } from "../../../core/cib/configuration.js";
import { nodeIdsByName } from "../../../core/cib/membership-config.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { crmStatements, type PrintedStatement } from "../../../formats/crm/printer.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { objectIds, unknownObject } from "../../operations/object-names.js";

/** Returns the ids that match, or undefined if there are no filters. `changed` compares with `before`. */
export function select(
  words: readonly string[],
  { revision, layout }: ClusterState,
  before: Configuration,
): readonly string[] | undefined {
  if (words.length === 0) return undefined;
  const nodeIds = nodeIdsByName(layout);
  const facts = {
    statements: crmStatements(revision.configuration, nodeIds),
    before: crmStatements(before, nodeIds),
    tags: revision.configuration.tags ?? [],
    objects: objectIds(revision.configuration),
  };
  const all = facts.statements.map(({ id }) => id);
  const found = alternatives(words).map((filters) => filters.map((word) => idsOf(word, facts)));
  return all.filter((id) => found.some((lists) => lists.every((ids) => ids.includes(id))));
}

/** Splits the filters into alternatives. Filters joined by `and` form one alternative. */
function alternatives(words: readonly string[]): readonly (readonly string[])[] {
  const groups: string[][] = [];
  let joined = false;
  for (const [index, word] of words.entries()) {
    const isLast = index === words.length - 1;
    if (word !== "and" && word !== "or") {
      if (joined) groups.at(-1)?.push(word);
      else groups.push([word]);
      joined = false;
    } else if (groups.length === 0 || isLast || joined) throw usageError(`'${word}' must be between two filters`);
    else joined = word === "and";
  }
  return groups;
}

interface Facts {
  readonly statements: readonly PrintedStatement[];
  readonly before: readonly PrintedStatement[];
  readonly tags: NonNullable<Configuration["tags"]>;
  readonly objects: readonly string[];
}

const FILTERS = ["type", "tag", "related", "obscure"];

function idsOf(word: string, { statements, before, tags, objects }: Facts): readonly string[] {
  const [, filter = "", value = ""] = /^([a-z]+):(.+)$/.exec(word) ?? [];
  const named = (wanted: (statement: PrintedStatement) => boolean) => statements.filter(wanted).map(({ id }) => id);
  switch (filter) {
    case "type":
      return named(({ lines }) => keywordOf(lines) === knownType(value));
    case "tag": {
      const tag = tags.find(({ id }) => id === value);
      if (tag) return [tag.id, ...tag.members];
      throw noSuchObject(
        `there is no tag ${value}${hint(
          value,
          tags.map(({ id }) => id),
        )}`,
      );
    }
    case "related":
      return named(({ id, lines }) => id === value || names(lines).includes(value));
    case "": {
      if (word === "changed") return named(({ id, lines }) => textOf(before, id) !== lines.join("\n"));
      const ids = named(({ id }) => id === word);
      if (ids.length > 0) return ids;
      throw unknownObject(word, [...objects, ...named(() => true)]);
    }
    default:
      throw usageError(`unknown filter '${filter}:'${hint(filter, FILTERS)}; known: ${FILTERS.join(", ")}`);
  }
}

function textOf(statements: readonly PrintedStatement[], id: string): string | undefined {
  return statements.find((statement) => statement.id === id)?.lines.join("\n");
}

function keywordOf([first = ""]: readonly string[]): string {
  return first.split(" ")[0] ?? "";
}

const TYPES = [
  ...["node", "rsc_template", "primitive", "group", "clone", "tag", "colocation", "location", "order"],
  ...["fencing_topology", "rsc_ticket", "property", "rsc_defaults", "op_defaults", "role", "acl_target", "alert"],
];
const OTHER_NAMES: Readonly<Record<string, string>> = { ms: "clone", master: "clone", resource: "primitive" };

function knownType(word: string): string {
  const type = OTHER_NAMES[word] ?? word;
  if (TYPES.includes(type)) return type;
  throw usageError(`unknown type '${word}'${hint(word, TYPES)}`);
}

function hint(word: string, known: readonly string[]): string {
  const nearest = nearestName(word, known);
  return nearest === undefined ? "" : `, nearest: ${nearest}`;
}

/** The identifiers that a statement refers to, ignoring NAME=VALUE pairs. */
function names(lines: readonly string[]): readonly string[] {
  const isTopology = keywordOf(lines) === "fencing_topology";
  const words = (isTopology ? lines : lines.slice(0, 1)).flatMap((line) => line.split(/[\s,]+/));
  return words
    .slice(1)
    .filter((word) => !word.includes("="))
    .flatMap((word) => [word, ...word.split(":"), word.replace(/^@/, "")]);
}
