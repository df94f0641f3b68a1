/**
 * Runs the transcripts in transcripts/crm_simulate.txt, in order, in a copy of test/fixtures/cib. Lines of standard
 * error begin with `!`, and a non-zero exit code is in brackets. REWRITE=1 updates the transcripts; review the diff.
 */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runTool } from "./support/run-tool.js";

const root = process.env.QUORATE_ROOT ?? process.cwd();
const transcriptFile = join(root, "test", "cli", "transcripts", "crm_simulate.txt");
const directory = mkdtempSync(join(tmpdir(), "quorate-simulate-"));
cpSync(join(root, "test", "fixtures", "cib"), directory, { recursive: true });

after(() => {
  rmSync(directory, { recursive: true });
  if (process.env.REWRITE) writeFileSync(transcriptFile, blocks.map(({ text }) => text).join(""));
});

/** One command with its expected output. The comment above the command is the test's title. */
interface Block {
  text: string;
  readonly name: string;
  readonly command: string;
}

const blocks: Block[] = readFileSync(transcriptFile, "utf8")
  .split(/^(?=# )/m)
  .map((text) => {
    const [comment = "", command = ""] = text.split("\n");
    return { text, name: comment.replace(/^# /, ""), command };
  });

for (const block of blocks) {
  test(`crm_simulate: ${block.name}`, async () => {
    const actual = await runBlock(block);
    if (process.env.REWRITE) block.text = actual;
    assert.equal(actual, block.text);
  });
}

async function runBlock({ name, command }: Block): Promise<string> {
  const { tool, argv, from } = parseCommand(command);
  const input = from === undefined ? "" : readFileSync(join(directory, from), "utf8");
  const { stdout, stderr, exitCode } = await runTool(tool, argv, join(directory, "no.sock"), input, directory);
  const errors = stderr.replaceAll(directory, "TMPDIR").replace(/^/gm, "! ").replace(/! $/, "");
  const code = exitCode === 0 ? "" : `[${exitCode}]\n`;
  return `# ${name}\n${command}\n${stdout}${errors}${code}\n`;
}

/** Parses a line such as `$ crm_simulate -p -S < web.xml`. Quoting is not supported. */
function parseCommand(command: string): { tool: "crm_simulate"; argv: readonly string[]; from: string | undefined } {
  const [, tool, argumentText = "", from] = /^\$ (crm_simulate) ?(.*?)(?: < (\S+))?$/.exec(command) ?? [];
  assert.equal(tool, "crm_simulate", command);
  return { tool: "crm_simulate", argv: argumentText.split(" ").filter(Boolean), from };
}
