// Tags: nightly, timed
/**
 * Runs each tutorial in docs/tutorials as written, in the shell of `npm run lab`.
 *
 * Every `sh` code block must succeed. A `text` block holds lines that the preceding `sh` block must print, in which
 * `...` matches any text and the amount of white space does not matter. Other code blocks are ignored.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { whyLabUnavailable } from "../../../lab/namespaces/isolation.js";

const TUTORIALS = join(PROJECT, "docs/tutorials");
const LAB_SHELL = join(PROJECT, "dist/lab/shell/main.js");
const STEP_MARKER = "=== next step ===";
/** Ends a tutorial that waits for something that never happens. */
const TIMEOUT_MS = 360_000;

interface TutorialStep {
  readonly commands: string;
  readonly expectedLines: string[];
}

function parseSteps(markdown: string): TutorialStep[] {
  const steps: TutorialStep[] = [];
  for (const [, language, body = ""] of markdown.matchAll(/^```(\w+)\n(.*?)\n```$/gms)) {
    if (language === "sh") steps.push({ commands: body, expectedLines: [] });
    if (language === "text") steps.at(-1)?.expectedLines.push(...body.split("\n"));
  }
  return steps;
}

function linePattern(line: string): RegExp {
  const literals = line.trim().split("...");
  const escaped = literals.map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replace(/ +/g, "[ \\t]+"));
  return new RegExp(`^[ \\t]*${escaped.join(".*")}[ \\t]*$`, "m");
}

for (const file of readdirSync(TUTORIALS)) {
  test(`the commands in ${file} succeed and print the documented output`, { skip: whyLabUnavailable() }, () => {
    const steps = parseSteps(readFileSync(join(TUTORIALS, file), "utf8"));
    assert.ok(
      steps.some((step) => step.expectedLines.length > 0),
      "the tutorial documents no output",
    );
    const script = ["set -e; exec 2>&1", ...steps.flatMap((step) => [`echo '${STEP_MARKER}'`, step.commands])];
    const { status, stdout, stderr } = spawnSync(process.execPath, [LAB_SHELL, "-c", script.join("\n")], {
      cwd: PROJECT,
      encoding: "utf8",
      timeout: TIMEOUT_MS,
    });
    const outputs = stdout.split(STEP_MARKER).slice(1);
    assert.equal(status, 0, `this step failed:\n${steps[outputs.length - 1]?.commands}\n${stdout}${stderr}`);
    for (const [index, { commands, expectedLines }] of steps.entries()) {
      const output = outputs[index] ?? "";
      for (const line of expectedLines) {
        assert.match(output, linePattern(line), `${commands}\ndid not print "${line}":${output}`);
      }
    }
  });
}
