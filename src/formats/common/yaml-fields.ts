/**
 * Typed access to the fields of a cluster YAML document. Each method reports invalid values, and the methods for
 * mappings and lists record source positions. `label` and `key` name the value in error messages. `path` is its
 * configuration path in the source map.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { type Millis, parseDuration } from "../../core/model/duration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { parseRole, type Role } from "../../core/model/role.js";
import { parseScore, type Score } from "../../core/model/score.js";
import { quoted, type ReportProblem } from "./problem.js";
import { SourceMap } from "./source-map.js";
import { readList, readMapping, readRecord, readText, type YamlEntry, type YamlItem } from "./yaml-item.js";

const ROLES = ["Started", "Stopped", "Promoted", "Unpromoted"];

export class YamlFields {
  readonly sourceMap = new SourceMap();

  constructor(readonly report: ReportProblem) {}

  record<Key extends string>(item: YamlItem, label: string, path: Path, keys: readonly Key[]) {
    this.recordPositions(item, path);
    return readRecord(item, label, keys, this.report);
  }

  /** The entries of a mapping whose keys are user-defined names. */
  entries(item: YamlItem | undefined, label: string, path: Path): readonly YamlEntry[] {
    if (!item) return [];
    this.recordPositions(item, path);
    return readMapping(item, label, this.report);
  }

  private recordPositions(item: YamlItem, path: Path): void {
    if (item.kind !== "mapping") return;
    for (const { key, at, value } of item.entries) this.sourceMap.record([...path, key], at, value.at);
  }

  /** The items of a list, each with its path. */
  list(item: YamlItem | undefined, label: string, path: Path): readonly (readonly [YamlItem, Path])[] {
    if (!item) return [];
    return readList(item, label, this.report).map((listItem, index) => {
      const itemPath = [...path, String(index)];
      this.sourceMap.record(itemPath, listItem.at);
      return [listItem, itemPath];
    });
  }

  texts(item: YamlItem | undefined, label: string, path: Path): readonly string[] {
    return this.list(item, label, path).flatMap(([listItem]) => readText(listItem, label, this.report) ?? []);
  }

  values(item: YamlItem | undefined, label: string, path: Path): Values {
    return Object.fromEntries(
      this.entries(item, label, path).flatMap(({ key, value }) => {
        const text = readText(value, key, this.report);
        return text === undefined ? [] : [[key, text]];
      }),
    );
  }

  text(item: YamlItem | undefined, key: string): string | undefined {
    return item && readText(item, key, this.report);
  }

  required(parent: YamlItem, item: YamlItem | undefined, key: string): string | undefined {
    if (item) return readText(item, key, this.report);
    this.report(parent.at, `"${key}" is missing`);
    return undefined;
  }

  score(item: YamlItem | undefined, key = "score"): Score | undefined {
    return this.parse(item, key, "a whole number, INFINITY or -INFINITY", parseScore);
  }

  role(item: YamlItem | undefined, key: string): Role | undefined {
    return this.parse(item, key, `one of ${ROLES.join(", ")}`, parseRole, ROLES);
  }

  flag(item: YamlItem | undefined, key: string): boolean | undefined {
    return this.parse(item, key, "true or false", parseBoolean);
  }

  interval(item: YamlItem | undefined, key = "interval"): Millis | undefined {
    return this.parse(item, key, "a duration such as 10s or 500ms", parseDuration);
  }

  /** Matches case-insensitively. */
  choice<T extends string>(item: YamlItem | undefined, key: string, choices: readonly T[]): T | undefined {
    const findChoice = (text: string) => choices.find((choice) => choice.toLowerCase() === text.toLowerCase());
    return this.parse(item, key, `one of ${choices.join(", ")}`, findChoice, choices);
  }

  private parse<T>(
    item: YamlItem | undefined,
    key: string,
    expected: string,
    parse: (text: string) => T | undefined,
    choices: readonly string[] = [],
  ): T | undefined {
    const text = this.text(item, key);
    if (item === undefined || text === undefined) return undefined;
    const value = parse(text);
    if (value === undefined)
      this.report(item.at, `${key} is ${quoted(text)}, but must be ${expected}`, nearestName(text, choices));
    return value;
  }
}
