/**
 * Says how each test file runs. Its folder gives the defaults, and tags in its first line change them:
 *
 *     // Tags: nightly, timed
 *
 * CONTRIBUTING.md explains the tags. Paths are those of the sources, relative to the repository root.
 */
import { readdirSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";

export const SUITES = ["fast", "full", "nightly", "vm", "release"] as const;
export type Suite = (typeof SUITES)[number];

/**
 * - `computation` waits for no process, socket or timer, so a slow run cannot make it fail.
 * - `unit` may wait, but must pass on any machine.
 * - `integration` and `lab` run real programs, whose time limits a long stall can exceed.
 * - `timed` needs a quiet machine.
 */
const KINDS = ["computation", "unit", "integration", "lab", "timed"] as const;
export type Kind = (typeof KINDS)[number];

const FLAGS = ["long", "sampled", "safety", "isolated", "artifacts"] as const;
type Flag = (typeof FLAGS)[number];

export interface TestFile {
  readonly path: string;
  readonly suite: Suite;
  readonly kind: Kind;
  readonly flags: readonly Flag[];
}

/** The first match counts. */
const FOLDERS: readonly (readonly [folder: string, suite: Suite, kind: Kind])[] = [
  ["test/unit/cli/crm/", "fast", "computation"],
  ["test/unit/core/", "fast", "computation"],
  ["test/unit/formats/", "fast", "computation"],
  ["test/unit/sim/", "fast", "computation"],
  ["test/unit/status/", "fast", "computation"],
  ["test/unit/wire/", "fast", "computation"],
  ["test/unit/", "fast", "unit"],
  ["test/cli/", "fast", "unit"],
  ["test/conformance/", "full", "unit"],
  ["test/integration/core/", "full", "computation"],
  ["test/integration/sim/", "full", "computation"],
  ["test/integration/", "full", "integration"],
  ["test/lab/", "full", "lab"],
  ["test/vm/", "vm", "timed"],
  ["test/release/", "release", "timed"],
];

const TAGS: readonly string[] = [...SUITES, ...KINDS, ...FLAGS];
const TAGS_PREFIX = "// Tags: ";
/** Any comment that looks like a line of tags, so that a misplaced or misspelt one is refused instead of ignored. */
const LOOKS_LIKE_TAGS = new RegExp(`^\\s*[/*]+\\s*tags?\\s*(:|${TAGS.join("|")})`, "i");

export class TestFileError extends Error {}

/** Returns how the file with this source text runs. Throws TestFileError for a wrong tag or an unknown folder. */
export function parseTestFile(path: string, text: string): TestFile {
  const { suite, kind } = folderDefaults(path);
  const tags = parseTags(path, text);
  const chooseOne = <Tag extends string>(choices: readonly Tag[]): Tag | undefined => {
    const chosen = choices.filter((each) => tags.includes(each));
    if (chosen.length > 1) throw new TestFileError(`${path}:1:1: the tags ${chosen.join(" and ")} conflict; keep one`);
    return chosen[0];
  };
  const flags = FLAGS.filter((each) => tags.includes(each));
  return { path, suite: chooseOne(SUITES) ?? suite, kind: chooseOne(KINDS) ?? kind, flags };
}

function folderDefaults(path: string): Pick<TestFile, "suite" | "kind"> {
  const defaults = FOLDERS.find(([folder]) => path.startsWith(folder));
  if (!defaults) throw new TestFileError(`${path}: its folder belongs to no suite; see "Suites" in CONTRIBUTING.md`);
  const [, suite, kind] = defaults;
  return { suite, kind };
}

function parseTags(path: string, text: string): string[] {
  const lines = text.split("\n");
  const index = lines.findLastIndex((each) => LOOKS_LIKE_TAGS.test(each));
  const line = lines[index];
  if (line === undefined) return [];
  if (index > 0 || !line.startsWith(TAGS_PREFIX))
    throw new TestFileError(`${path}:${index + 1}:1: write the tags in the first line, after "${TAGS_PREFIX}"`);
  const tags = line
    .slice(TAGS_PREFIX.length)
    .split(",")
    .map((tag) => tag.trim());
  const unknown = tags.find((tag) => !TAGS.includes(tag));
  if (unknown === undefined) return tags;
  const column = line.lastIndexOf(unknown) + 1;
  throw new TestFileError(`${path}:1:${column}: unknown tag "${unknown}"; the tags are ${TAGS.join(", ")}`);
}

export function readTestFile(path: string): TestFile {
  return parseTestFile(path, readFileSync(path, "utf8"));
}

/** Returns the test files in a folder and below it. The long ones come first, so that no core is idle at the end. */
export function listTestFiles(folder = "test"): TestFile[] {
  const rank = ({ flags }: TestFile) => (flags.includes("long") ? 0 : 1);
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => readTestFile(`${folder}/${name}`))
    .sort((a, b) => rank(a) - rank(b) || a.path.localeCompare(b.path));
}

/** Returns the files that a suite runs. The nightly suite adds the sampled files of the others (sample.ts). */
export function suiteFiles(suite: Suite): TestFile[] {
  return listTestFiles().filter(
    (file) => file.suite === suite || (suite === "nightly" && file.flags.includes("sampled")),
  );
}

/** One of `count` parts of a run. `index` starts at 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Returns every `count`th file. Neighbours have similar costs, so the shards take similar times. */
export function filesOfShard(files: readonly TestFile[], { index, count }: Shard): TestFile[] {
  return files.filter((_, position) => position % count === index - 1);
}

export function isLabTest(path: string): boolean {
  return path.startsWith("test/lab/");
}

/**
 * Returns whether the file runs in shared-process.ts. Most unit tests take less time than loading the modules that they
 * test.
 */
export function sharesProcess({ path, suite, kind, flags }: TestFile): boolean {
  if (!/^test\/(unit|cli)\//.test(path) || flags.includes("isolated")) return false;
  return kind === "computation" || (kind === "unit" && suite === "fast");
}

/** Returns whether a stall can explain a failure of the file, which may then run once more. */
export function allowsRerun({ path, kind, flags }: TestFile): boolean {
  if (kind === "computation" || kind === "unit" || flags.includes("safety")) return false;
  return ["lab", "integration"].includes(folderDefaults(path).kind);
}

/** Returns the absolute path of a source's compiled file. */
export function compiledPath(source: string): string {
  return resolve("dist", source.replace(/\.ts$/, ".js"));
}

export function sourcePath(compiled: string): string {
  return relative(".", compiled).replace(/^dist\/(.*)\.js$/, "$1.ts");
}
