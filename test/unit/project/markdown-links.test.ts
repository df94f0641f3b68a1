import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

const SKIPPED_DIRECTORIES = ["node_modules", "dist"];

function findMarkdownFiles(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name.startsWith(".") || SKIPPED_DIRECTORIES.includes(entry.name)) return [];
    if (entry.isDirectory()) return findMarkdownFiles(path);
    return path.endsWith(".md") ? [path] : [];
  });
}

function readWithoutCodeBlocks(file: string): string {
  return readFileSync(file, "utf8").replace(/^ *```.*?^ *```/gms, "");
}

function relativeLinks(file: string): string[] {
  const text = readWithoutCodeBlocks(file).replace(/`[^`\n]*`/g, "");
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = ""]) => link).filter((link) => !/^\w+:/.test(link));
}

/** The anchors that GitHub derives from the headings of a file. */
function headingAnchors(file: string): string[] {
  return [...readWithoutCodeBlocks(file).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

function resolves(file: string, link: string): boolean {
  const [path, anchor] = link.split("#");
  const target = path ? join(dirname(file), path) : file;
  return existsSync(target) && (!anchor || !target.endsWith(".md") || headingAnchors(target).includes(anchor));
}

test("relative links in Markdown files point to existing files and headings", () => {
  const files = findMarkdownFiles(".");
  assert.ok(files.includes("README.md"), "tests run in the repository root");
  const brokenLinks = files.flatMap((file) =>
    relativeLinks(file)
      .filter((link) => !resolves(file, link))
      .map((link) => `${file}: ${link}`),
  );
  assert.deepEqual(brokenLinks, []);
});
