/**
 * Which lines of other people's files a document was made from, as comments behind its own lines:
 *
 *     VI_1-on-lb1: { location: VI_1, node: lb1, score: 101 }  # lb1:14 priority 101
 */
import type { Path } from "../../core/cib/path.js";
import type { Position } from "./problem.js";

export interface Source {
  /** File and line; empty for what no file says. */
  readonly at: string;
  /** What stands there. */
  readonly words?: string;
}

/** What each part of a document comes from; a part of which nothing is said comes from where the part around it does. */
export class Sources {
  private readonly byPath = new Map<string, Source>();

  note(path: Path, source: Source): void {
    this.byPath.set(path.join("\n"), source);
  }

  find(path: Path): Source | undefined {
    return path.length === 0 ? undefined : (this.byPath.get(path.join("\n")) ?? this.find(path.slice(0, -1)));
  }
}

const WIDEST_MARGIN = 70;

/** `names`: the paths in the text, with their places. Comments stand below each other where the lines are not too long for that. */
export function withSources(
  text: string,
  names: Iterable<readonly [Path, Position]>,
  sourceOf: (path: Path) => Source | undefined,
): string {
  const byLine = new Map<number, Source[]>();
  for (const [path, { line }] of names) {
    const source = sourceOf(path);
    const known = byLine.get(line) ?? [];
    if (source && !known.some(({ at }) => at === source.at)) byLine.set(line, [...known, source]);
  }
  const lines = text.split("\n");
  const margin = Math.max(0, ...lines.map(({ length }) => length).filter((length) => length <= WIDEST_MARGIN));
  let above: readonly Source[] = [];
  return lines
    .map((line, index) => {
      const sources = byLine.get(index + 1) ?? [];
      const comment = sources.flatMap((source) => shown(source, above.includes(source)) || []).join(", ");
      if (sources.length > 0) above = sources;
      return comment === "" ? line : `${line.padEnd(margin)}  # ${comment}`;
    })
    .join("\n");
}

/** What was just said is not said again. */
function shown({ at, words = "" }: Source, wasAbove: boolean): string {
  return wasAbove ? at : `${at} ${words}`.trim();
}
