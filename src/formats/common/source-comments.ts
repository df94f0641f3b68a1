/**
 * Annotates an imported configuration with comments that name the original file and line:
 *
 *     VI_1-on-lb1: { location: VI_1, node: lb1, score: 101 }  # lb1:14 priority 101
 */
import type { Path } from "../../core/cib/path.js";
import type { Position } from "./problem.js";

export interface ImportSource {
  /** `FILE:LINE`, or empty for a setting that the import added. */
  readonly at: string;
  /** The original statement, or the reason for an added setting. */
  readonly text?: string;
}

/** The source of each configuration path. A path without an entry inherits the source of its parent. */
export class ImportSources {
  private readonly byPath = new Map<string, ImportSource>();

  record(path: Path, source: ImportSource): void {
    this.byPath.set(path.join("\n"), source);
  }

  find(path: Path): ImportSource | undefined {
    return path.length === 0 ? undefined : (this.byPath.get(path.join("\n")) ?? this.find(path.slice(0, -1)));
  }
}

const MAX_COMMENT_COLUMN = 70;

/**
 * Appends source comments to the lines of `text`, aligned in one column where the line length permits. `keys` lists the
 * paths in the text with their positions.
 */
export function addSourceComments(
  text: string,
  keys: Iterable<readonly [Path, Position]>,
  findSource: (path: Path) => ImportSource | undefined,
): string {
  const byLine = new Map<number, ImportSource[]>();
  for (const [path, { line }] of keys) {
    const source = findSource(path);
    const lineSources = byLine.get(line) ?? [];
    if (source && !lineSources.some(({ at }) => at === source.at)) byLine.set(line, [...lineSources, source]);
  }
  const lines = text.split("\n");
  const commentColumn = Math.max(
    0,
    ...lines.map(({ length }) => length).filter((length) => length <= MAX_COMMENT_COLUMN),
  );
  let previousSources: readonly ImportSource[] = [];
  return lines
    .map((line, index) => {
      const sources = byLine.get(index + 1) ?? [];
      const comment = sources
        .flatMap((source) => formatSource(source, previousSources.includes(source)) || [])
        .join(", ");
      if (sources.length > 0) previousSources = sources;
      return comment === "" ? line : `${line.padEnd(commentColumn)}  # ${comment}`;
    })
    .join("\n");
}

/**
 * Returns the position and the statement that an imported item comes from. Omits the statement if the previous comment
 * has already quoted it.
 */
function formatSource({ at, text: statement = "" }: ImportSource, isRepeated: boolean): string {
  return isRepeated ? at : `${at} ${statement}`.trim();
}
