/**
 * Building blocks for the zod schemas of quorate.yaml, witness.yaml and cluster YAML, and the conversion of zod issues
 * into problems with a line and column.
 *
 * A schema receives every YAML scalar as a string, and null or a missing value as null. `zod/mini` is used because it
 * can be tree-shaken, which keeps the daemon's start-up fast.
 */
import * as z from "zod/mini";
import { formatDuration, type Millis, parseDuration } from "../../core/model/duration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import {
  createProblemList,
  type Position,
  type Problem,
  quoted,
  type ReportProblem,
  START_OF_FILE,
  sortedProblems,
} from "./problem.js";
import { readYaml, reportWrongKind, type YamlItem } from "./yaml-item.js";

export type SettingsResult<Config> =
  | { readonly kind: "ok"; readonly config: Config }
  | { readonly kind: "problems"; readonly problems: readonly Problem[] };

export type KeyPath = readonly PropertyKey[];

/**
 * Returns a schema for a scalar that `parse` converts. If `parse` returns undefined, the error says that the value must
 * be `expected`.
 */
export function scalar<T>(expected: string, parse: (text: string) => T | undefined, choices: readonly string[] = []) {
  return z.pipe(
    z.string(),
    z.transform((text: string, context) => {
      const value = parse(text);
      if (value !== undefined) return value;
      const message = `is ${quoted(text)}, but must be ${expected}`;
      context.issues.push({ code: "custom", input: text, message, params: { hint: nearestName(text, choices) } });
      return z.NEVER;
    }),
  );
}

export function textMatching(expected: string, isValid: (text: string) => boolean) {
  return scalar(expected, (text) => (isValid(text) ? text : undefined));
}

export function oneOf<const T extends string>(choices: readonly T[]) {
  return scalar(`one of ${choices.join(", ")}`, (text) => choices.find((choice) => choice === text), choices);
}

export function integer(min: number, max: number) {
  return scalar(`an integer from ${min} to ${max}`, (text) =>
    /^\d{1,10}$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined,
  );
}

export function duration(min: Millis, max = Number.POSITIVE_INFINITY) {
  const range = Number.isFinite(max)
    ? `from ${formatDuration(min)} to ${formatDuration(max)}`
    : `of at least ${formatDuration(min)}`;
  return scalar(`a duration ${range} (a number without a unit means seconds)`, (text) => {
    const ms = parseDuration(text);
    return ms !== undefined && ms >= min && ms <= max ? ms : undefined;
  });
}

export function nonEmptyList<Item extends z.ZodMiniType>(item: Item) {
  return z.array(item).check(z.minLength(1, "must not be empty"));
}

/**
 * Returns a schema for a mapping that allows no other keys. An unknown key's issue has the valid keys as its message,
 * for the hint.
 */
export function mapping<Shape extends z.core.$ZodLooseShape>(shape: Shape, validKeys = Object.keys(shape)) {
  return z.strictObject(shape, {
    error: ({ code }) => (code === "unrecognized_keys" ? validKeys.join(" ") : undefined),
  });
}

/**
 * Applies the schema that `select` chooses for the value. Unlike a union, this reports the issues of one alternative.
 * `select` can return an error instead: the text that follows the name of the value, or a function of that name.
 */
export function selected<T>(
  select: (value: unknown) => z.ZodMiniType<T> | string | ((name: string) => string),
): z.ZodMiniType<T> {
  return z.transform((input: unknown, context) => {
    const chosen = select(input);
    if (typeof chosen === "string") context.issues.push({ code: "custom", input, message: chosen });
    if (typeof chosen === "function") context.issues.push({ code: "custom", input, params: { describe: chosen } });
    const result = typeof chosen === "object" ? chosen.safeParse(input) : undefined;
    for (const issue of result?.error?.issues ?? []) context.issues.push({ ...issue, input } as z.core.$ZodRawIssue);
    return result?.data as T;
  });
}

/** Yields undefined instead of an issue. Checks that span several keys use this to see the valid part of a file. */
export function ifValid<Schema extends z.ZodMiniType>(schema: Schema) {
  return z.catch(z.optional(schema), undefined);
}

export const ABSOLUTE_PATH = textMatching("an absolute path", (text) => text.startsWith("/") && !text.includes("\0"));
export const PORT = integer(1, 65_535);
export const LOG_LEVEL = z._default(oneOf(["debug", "info", "warn", "error"]), "info");

/** A settings file that is syntactically valid YAML. */
export class SettingsDocument {
  constructor(
    private readonly root: YamlItem,
    private readonly name: string,
    private readonly reportAt: ReportProblem,
  ) {}

  /** Returns undefined, after reporting every issue, if the document does not match the schema. */
  validate<T>(schema: z.ZodMiniType<T>): T | undefined {
    const result = schema.safeParse(toPlainValue(this.root));
    for (const issue of result.error?.issues ?? []) this.reportIssue(issue);
    return result.data;
  }

  /**
   * Returns the document as `schema` converts it, or undefined if it does not match. Unlike `validate`, reports
   * nothing.
   */
  extract<T>(schema: z.ZodMiniType<T>): T | undefined {
    return schema.safeParse(toPlainValue(this.root)).data;
  }

  /** Parses what is left without the invalid parts, so that later checks can report on it in the same run. */
  salvage<T>(schema: z.ZodMiniType<T>): T | undefined {
    const value = toPlainValue(this.root);
    for (;;) {
      const { data, error } = schema.safeParse(value);
      const paths = (error?.issues ?? []).flatMap((issue) =>
        issue.code === "unrecognized_keys" ? issue.keys.map((key) => [...issue.path, key]) : [issue.path],
      );
      const targets = new Map(
        paths.map((path) => existingPart(value, path)).map((path) => [JSON.stringify(path), path]),
      );
      if (!error || targets.has("[]")) return data;
      // The last path first, so that the indexes in the others stay valid.
      for (const path of [...targets.values()].reverse()) removeAt(value, path);
    }
  }

  report(path: KeyPath, message: string, hint?: string): void {
    this.reportAt(this.position(path), message, hint);
  }

  has(path: KeyPath): boolean {
    return this.find(path) !== undefined;
  }

  /** Returns the position of the value at `path` or, if that is missing, of its nearest ancestor. */
  position(path: KeyPath): Position {
    return path.length === 0 ? START_OF_FILE : (this.find(path)?.at ?? this.position(path.slice(0, -1)));
  }

  private find(path: KeyPath): YamlItem | undefined {
    return path.reduce<YamlItem | undefined>((item, key) => {
      if (item?.kind === "list") return item.items[Number(key)];
      return item?.kind === "mapping" ? item.entries.find((entry) => entry.key === key)?.value : undefined;
    }, this.root);
  }

  private reportIssue(issue: z.core.$ZodIssue): void {
    const { path, message } = issue;
    const item = this.find(path);
    const subject = this.describePath(path);
    if (!item) this.report(path, `missing key "${subject}" in ${this.describePath(path.slice(0, -1))}`);
    else if (issue.code === "invalid_type") {
      reportWrongKind(item, subject, YAML_KINDS[issue.expected] ?? "scalar", this.reportAt);
    } else if (issue.code === "unrecognized_keys" && item.kind === "mapping") {
      for (const { key, at } of item.entries.filter((entry) => issue.keys.includes(entry.key)))
        this.reportAt(at, `unknown key ${quoted(key)} in ${subject}`, nearestName(key, message.split(" ")));
    } else {
      const { hint, describe } = (issue.code === "custom" && issue.params) || {};
      this.report(path, describe?.(subject) ?? `${subject} ${message}`, hint);
    }
  }

  private describePath(path: KeyPath): string {
    const key = path.at(-1) ?? this.name;
    return typeof key === "number" ? `entry ${key + 1} of ${this.describePath(path.slice(0, -1))}` : String(key);
  }
}

const YAML_KINDS: Readonly<Record<string, YamlItem["kind"]>> = { object: "mapping", record: "mapping", array: "list" };

/** Returns the longest start of `path` that leads to a value. */
function existingPart(value: unknown, [key, ...rest]: KeyPath): KeyPath {
  if (key === undefined || typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return [];
  return [key, ...existingPart(Reflect.get(value, key), rest)];
}

function removeAt(value: unknown, [key = "", ...rest]: KeyPath): void {
  if (typeof value !== "object" || value === null) return;
  if (rest.length > 0) removeAt(Reflect.get(value, key), rest);
  else if (Array.isArray(value)) value.splice(Number(key), 1);
  else Reflect.deleteProperty(value, key);
}

function toPlainValue(item: YamlItem): unknown {
  if (item.kind === "scalar") return item.absent ? null : item.text;
  if (item.kind === "list") return item.items.map(toPlainValue);
  return Object.fromEntries(item.entries.map(({ key, value }) => [key, toPlainValue(value)]));
}

/**
 * Returns the settings that `read` takes from a YAML text, or the problems in it. `name` is what messages call the top
 * level, such as "quorate.yaml". Problems are sorted by position.
 */
export function parseSettings<Config>(
  text: string,
  file: string,
  name: string,
  read: (document: SettingsDocument) => Config | undefined,
  uncheckedKeys: readonly string[] = [],
): SettingsResult<Config> {
  const { problems, report } = createProblemList(file);
  const root = readYaml(text, report, uncheckedKeys);
  const config = root && read(new SettingsDocument(root, name, report));
  return config && problems.length === 0
    ? { kind: "ok", config }
    : { kind: "problems", problems: sortedProblems(problems) };
}
