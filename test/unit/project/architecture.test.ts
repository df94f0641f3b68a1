/** Keeps the lists in ARCHITECTURE.md and in the internals' pages true. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const CORE_GROUPS = ["addresses", "cluster", "health", "resources"];

const read = (file: string) => readFileSync(file, "utf8");

function foldersOf(directory: string): string[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  return entries
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
}

/** Returns the names in the first column of the table in ARCHITECTURE.md that has this header. */
function listedUnder(header: string): string[] {
  const table = read("ARCHITECTURE.md")
    .split("\n\n")
    .find((block) => block.startsWith(header));
  assert.ok(table, `ARCHITECTURE.md has no table that begins with ${header}`);
  return table.split("\n").flatMap((row) => row.split("|")[1]?.match(/(?<=`)[\w/-]+(?=`)/g) ?? []);
}

test("the source tree lists every folder of src, and only folders that exist", () => {
  const listed = listedUnder("| Folder | Contents |");
  for (const folder of listed) assert.ok(existsSync(folder), folder);
  for (const folder of foldersOf("src")) assert.ok(listed.includes(`src/${folder}`), folder);
});

test("the folders of the core are listed", () => {
  const folders = foldersOf("src/core").flatMap((folder) =>
    CORE_GROUPS.includes(folder) ? foldersOf(`src/core/${folder}`).map((each) => `${folder}/${each}`) : folder,
  );
  assert.deepEqual(listedUnder("| Folder | Responsibility |").sort(), folders);
});

test("the subsystems are listed in their order", () => {
  const list = /const SUBSYSTEMS = \[([^\]]*)\]/.exec(read("src/core/node/subsystems.ts"))?.[1];
  assert.deepEqual(listedUnder("| Subsystem |"), list?.toLowerCase().match(/\w+/g));
});

test("the index of the internals links to every page", () => {
  const index = read("docs/internals/README.md");
  for (const page of readdirSync("docs/internals"))
    assert.ok(page === "README.md" || index.includes(`](${page})`), page);
});

for (const page of ["docs/internals/security.md", "docs/reference/stability.md"]) {
  test(`the tests that ${page} names exist`, () => {
    const names = read(page).match(/(?<=`)(unit|cli|conformance|integration|lab|release)\/[\w/-]+(?=`)/g);
    assert.ok(names);
    for (const name of names) assert.ok(existsSync(`test/${name}.test.ts`), name);
  });
}
