/** `npm run manual -- PAGE...` runs the examples of these pages and prints their output. Exits with 1 if one is wrong. */
import { readFileSync } from "node:fs";
import { LabError } from "../common/command.js";
import { parsePage } from "./page.js";
import { runPage } from "./run-page.js";
import { listVariants } from "./variants.js";

const files = process.argv.slice(2);
if (files.length === 0) throw new LabError("usage: npm run manual -- PAGE...");
for (const file of files) {
  const page = parsePage(file, readFileSync(file, "utf8"));
  if (!page) throw new LabError(`${file} is not marked as tested; see "Test a page of the manual" in CONTRIBUTING.md`);
  for (const variant of listVariants(page)) {
    const errors = await runPage(variant.page, console.log);
    console.log(`${variant.name}: ${page.steps.length} steps, ${errors.length} errors`);
    if (errors.length > 0) process.exitCode = 1;
  }
}
