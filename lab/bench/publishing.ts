/** Writes the results of benchmarks into marked sections of the project's Markdown files. */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { join } from "node:path";
import { PROJECT } from "../common/project.js";

/** Returns the sentences above published tables. Call it before the run, which changes the load average. */
export function describeMachine(): string {
  return (
    `Measured on ${new Date().toISOString().slice(0, 10)} with ${availableParallelism()} cores and Node.js ` +
    `${process.version}. The load average before the run was ${loadavg()[0]?.toFixed(1)}.`
  );
}

/** Replaces the named section of a file. `file` is relative to the project. */
export function publishSection(file: string, name: string, text: string): void {
  const path = join(PROJECT, file);
  writeFileSync(path, replaceSection(readFileSync(path, "utf8"), name, text));
}

/** Writes a file of results. `file` is relative to the project. */
export function publishFile(file: string, text: string): void {
  writeFileSync(join(PROJECT, file), text);
}

/** Replaces the text between `<!-- NAME -->` and `<!-- /NAME -->`. Throws if the document lacks these markers. */
export function replaceSection(document: string, name: string, text: string): string {
  const section = new RegExp(`<!-- ${name} -->.*<!-- /${name} -->`, "s");
  if (!section.test(document)) throw new Error(`the document has no section <!-- ${name} -->`);
  return document.replace(section, () => `<!-- ${name} -->\n\n${text}\n\n<!-- /${name} -->`);
}
