/**
 * Writes the generated pages of docs/reference. With --check it writes nothing, and fails if a page is out of date.
 * `npm run generate` runs it from the repository root.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { agentsPage } from "./agents.js";
import { crmPage, helpBlocks, programsPage, readProgramHelp } from "./commands.js";
import { optionsPage } from "./options.js";

const NOTICE = "<!-- Generated from the source code by `npm run generate`. Do not edit. -->";

const programs = readProgramHelp();
const pages = {
  "docs/reference/crm.md": await crmPage(),
  "docs/reference/programs.md": programsPage(programs),
  "scripts/package/program-help.md": helpBlocks(programs),
  "docs/reference/options.md": optionsPage(),
  "docs/reference/resource-agents.md": agentsPage(),
};

for (const [file, blocks] of Object.entries(pages)) {
  const text = `${[NOTICE, ...blocks].join("\n\n")}\n`;
  if (!process.argv.includes("--check")) writeFileSync(file, text);
  else if (!existsSync(file) || readFileSync(file, "utf8") !== text) {
    console.error(`${file} is out of date: run npm run generate`);
    process.exitCode = 1;
  }
}
