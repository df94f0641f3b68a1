/**
 * Checks transcripts against a canned daemon. A line that begins with `$` is a command; single quotes group its
 * arguments. The lines below it are the expected standard output, standard error (after `!`), requests (after `>`) and
 * non-zero exit code.
 */
import assert from "node:assert/strict";
import type { Request } from "../../../src/core/protocol/client-api.js";
import type { CannedDaemon } from "./canned-daemon.js";
import { runTool } from "./run-tool.js";

export interface TranscriptSetup {
  readonly daemon: CannedDaemon;
  /** Formats a request as one or more lines. The default is its JSON. */
  readonly formatRequest?: (request: Request) => string;
  readonly environment?: Readonly<Record<string, string>>;
}

export async function checkTranscript(setup: TranscriptSetup, transcript: string, input = ""): Promise<void> {
  for (const block of transcript.replace(/^\n/, "").split(/^(?=\$ )/m)) {
    const [command = "", ...expected] = block.replace(/\n$/, "").split("\n");
    assert.equal(await runAndRecord(setup, command, input), expected.join("\n"), command);
  }
}

async function runAndRecord(
  { daemon, formatRequest = JSON.stringify, environment }: TranscriptSetup,
  command: string,
  input: string,
): Promise<string> {
  const [, tool = "", ...argv] = (command.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replace(/'/g, ""));
  const requestCount = daemon.requests.length;
  const result = await runTool(tool, argv, daemon.socket, input, process.cwd(), environment);
  return [
    ...splitLines(result.stdout).map(maskTimes),
    ...splitLines(result.stderr).map((row) => `! ${row}`),
    ...daemon.requests
      .slice(requestCount)
      .flatMap((request) => splitLines(formatRequest(request)).map((row) => `> ${row}`)),
    ...(result.exitCode === 0 ? [] : [`exit ${result.exitCode}`]),
  ].join("\n");
}

/** Masks text that depends on the current time. */
function maskTimes(row: string): string {
  return row.replace(/(Last updated:) .*/, "$1 NOW").replace(/(tested) .* ago/, "$1 AGE ago");
}

function splitLines(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}
