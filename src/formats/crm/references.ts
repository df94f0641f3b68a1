/**
 * Expands references in crm syntax: `$id-ref=ID` in an attribute set, after `rule` or after `operations`, and `@ID` or
 * `@ID:NAME` for a single value. reference-targets.ts says what ID can name.
 *
 * A reference is replaced by a copy of its target. A named value (`$ID:NAME=VALUE`, or `$NAME=VALUE`) becomes an
 * attribute set with that id, so it is stored in the configuration and later commands can refer to it.
 */
import type { Configuration } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { quoted, type ReportProblem } from "../common/problem.js";
import type { Statement, Word } from "./lexer.js";
import { isPair, isPairNamed, isWord, parseScoreWord, type Section } from "./pairs.js";
import {
  findTargets,
  parseNamedValue,
  renamePair,
  SET_KEYWORDS,
  splitStatement,
  storedTargets,
  type TargetKind,
  type Targets,
} from "./reference-targets.js";

/**
 * Returns the statements with each reference replaced by the words that it stands for. References may also name parts
 * of `base`.
 */
export function expandReferences(
  statements: readonly Statement[],
  base: Configuration,
  report: ReportProblem,
): readonly Statement[] {
  const hasReferences = (statement: Statement) => statement.some(({ text }) => /^(@|\$(?!id=|role=))/.test(text));
  if (!statements.some(hasReferences)) return statements;
  const resolver = new ReferenceResolver([findTargets(statements), storedTargets(base)], report);
  return statements.map((statement) => (hasReferences(statement) ? resolver.resolve(statement) : statement));
}

/** Targets can contain references themselves. A longer chain than this is taken for a cycle. */
const MAX_DEPTH = 4;

class ReferenceResolver {
  /** `scopes` are searched in order. */
  constructor(
    private readonly scopes: readonly Targets[],
    private readonly report: ReportProblem,
  ) {}

  resolve(statement: Statement): Statement {
    const { head, sections, canHoldSets } = splitStatement(statement);
    const words = sections.flatMap((section) => {
      const isMovable = canHoldSets && SET_KEYWORDS.includes(section.keyword) && isAnonymousSet(section);
      const namedValues = isMovable ? this.uniqueNamedValues(section) : [];
      const remaining = section.words.filter((word) => !namedValues.includes(word));
      const keyword = { text: section.keyword, at: section.at, equals: -1, quoted: false };
      const ownSets = namedValues.flatMap((word) => {
        const id = { ...word, text: `$id=${parseNamedValue(word)?.id}`, equals: "$id".length };
        return [keyword, id, ...this.expand([word], section.keyword, 0)];
      });
      if (remaining.length === 0 && ownSets.length > 0) return ownSets;
      return [...(canHoldSets ? [keyword] : []), ...this.expand(remaining, section.keyword, 0), ...ownSets];
    });
    return [...head, ...words];
  }

  /**
   * Returns the named values of a section whose names occur only once in it. Within a set the first value of a name
   * counts, but among sets the last, so a repeated name must stay.
   */
  private uniqueNamedValues({ keyword, words }: Section): readonly Word[] {
    const pairs = new ReferenceResolver(this.scopes, () => undefined).expand(words, keyword, 0);
    return words.filter((word) => {
      const name = parseNamedValue(word)?.name;
      return name !== undefined && pairs.filter((pair) => isPairNamed(pair, name)).length === 1;
    });
  }

  private expand(words: readonly Word[], keyword: string, depth: number): readonly Word[] {
    return words.flatMap((word, index): readonly Word[] => {
      if (isPairNamed(word, "$id-ref")) {
        const kind = isWord(words[index - 1], "rule") ? "rule" : keyword === "operations" ? "operations" : "set";
        return this.copy(word, kind, word.text.slice(word.equals + 1), keyword, depth);
      }
      const [, id, name] = keyword === "" || word.quoted ? [] : (/^@([\w.-]+)(?::(.+))?$/.exec(word.text) ?? []);
      if (id !== undefined) return this.copyValue(word, id, name, depth);
      const namedValue = keyword === "" ? undefined : parseNamedValue(word);
      return [namedValue ? renamePair(word, namedValue.name) : word];
    });
  }

  private copyValue(reference: Word, id: string, name: string | undefined, depth: number): readonly Word[] {
    const [pair, otherPair] = this.copy(reference, "value", id, "params", depth).filter(isPair);
    if (otherPair) this.report(reference.at, `${id} has several values: use $id-ref=${id} to refer to all of them`);
    return pair ? [name === undefined ? pair : renamePair(pair, name)] : [];
  }

  /**
   * Returns a copy of the words that a reference stands for, or none after reporting an undefined name or a cycle. The
   * copy has no ids, because they would duplicate those of the original.
   */
  private copy(reference: Word, kind: TargetKind, id: string, keyword: string, depth: number): readonly Word[] {
    const keys = [`${kind} ${id}`, ...(kind === "value" ? [`set ${id}`] : [`${keyword} ${id}`])];
    const [target] = this.scopes.flatMap((targets) => keys.map((key) => targets.get(key))).filter(Boolean);
    if (!target) {
      const ids = this.scopes.flatMap((targets) => [...targets.keys()].filter((key) => key.startsWith(`${kind} `)));
      const hint = nearestName(
        id,
        ids.map((key) => key.slice(kind.length + 1)),
      );
      this.report(reference.at, `${quoted(reference.text)} refers to an undefined name`, hint);
    } else if (depth >= MAX_DEPTH || target.includes(reference))
      this.report(reference.at, `${quoted(reference.text)} is part of a cycle of references`);
    else {
      const words = target.filter((word) => !isPairNamed(word, "$id"));
      const copied = this.expand(
        words,
        kind === "operations" && !isPair(words[0] ?? reference) ? "op" : keyword,
        depth + 1,
      );
      return copied.map((word) => ({ ...word, at: reference.at }));
    }
    return [];
  }
}

/**
 * Returns whether the set has no id, rule or score. A value can leave such a set without changing its meaning, or that
 * of references to the set.
 */
function isAnonymousSet({ words }: Section): boolean {
  return !words.some((word) => isPairNamed(word, "$id") || isWord(word, "rule") || parseScoreWord(word) !== undefined);
}
