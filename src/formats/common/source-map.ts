/**
 * Maps configuration paths, such as `resources`, `web`, `vip`, `params`, `ip`, to positions in the source text.
 * Validation reports paths, but users need line numbers.
 */
import type { Path } from "../../core/cib/path.js";
import { type Position, START_OF_FILE } from "./problem.js";

interface EntryPosition {
  readonly key: Position;
  readonly value: Position;
}

/** The source position of a part of an object. `path` is relative to the object. */
export interface RelativePosition {
  readonly path: Path;
  readonly at: Position;
}

export class SourceMap {
  private readonly byPath = new Map<string, EntryPosition>();

  record(path: Path, key: Position, value: Position = key): void {
    this.byPath.set(pathKey(path), { key, value });
  }

  /** Records an object and its parts. */
  recordObject(objectPath: Path, position: Position, parts: readonly RelativePosition[]): void {
    this.record(objectPath, position);
    for (const { path, at } of parts) this.record([...objectPath, ...path], at);
  }

  /** Records a list and its items. */
  recordList(path: Path, position: Position, items: readonly Position[]): void {
    this.record(path, position);
    for (const [index, at] of items.entries()) this.record([...path, String(index)], at);
  }

  /**
   * Returns the position of the key or value at `path`. If the path is not in the text, returns the position of its
   * nearest ancestor's key.
   */
  find(path: Path, part: "key" | "value" = "value"): Position {
    const entry = this.byPath.get(pathKey(path));
    if (entry) return entry[part];
    return path.length > 0 ? this.find(path.slice(0, -1), "key") : START_OF_FILE;
  }

  /** Returns whether the text has `path` itself. */
  has(path: Path): boolean {
    return this.byPath.has(pathKey(path));
  }

  /** Every recorded path, with the position of its key. */
  *keys(): Iterable<readonly [Path, Position]> {
    for (const [path, { key }] of this.byPath) yield [path.split("\n"), key];
  }
}

function pathKey(path: Path): string {
  return path.join("\n");
}
