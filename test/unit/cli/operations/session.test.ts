/** Confirmation prompts. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { formatOutput } from "../../../../src/cli/common/output.js";
import type { Terminal } from "../../../../src/cli/common/terminal.js";
import { type CommonOptions, Session } from "../../../../src/cli/operations/session.js";
import { ClusterClient } from "../../../../src/client/cluster-client.js";
import { clusterState } from "../../status/cluster-states.js";

/** A terminal that supplies these answers and then reaches the end of input. */
function scriptedTerminal(...answers: readonly string[]): Terminal & { readonly output: string[] } {
  const remaining = [...answers];
  const output: string[] = [];
  return {
    output,
    isTty: true,
    print: (line) => output.push(formatOutput(line).trimEnd()),
    printError: (line) => output.push(line),
    prompt: async (question) => {
      output.push(question);
      return remaining.shift();
    },
  };
}

function session(terminal: Terminal, options: Partial<CommonOptions> = {}): Session {
  return new Session(terminal, { force: false, yes: false, no: false, wait: false, colour: false, ...options });
}

test("the prompt is repeated until the answer is yes or no", async () => {
  const terminal = scriptedTerminal("", "perhaps", " Yes ");
  assert.equal(await session(terminal).confirm("Do you want to fence lb1", ["It stops at once."]), true);
  const question = "Do you want to fence lb1 (y/n)? ";
  assert.deepEqual(terminal.output, ["It stops at once.", question, question, question]);
  assert.equal(await session(scriptedTerminal("n")).confirm("Sure"), false);
  assert.equal(await session(scriptedTerminal()).confirm("Sure"), false);
});

test("--yes, --force and --no skip the prompt", async () => {
  for (const options of [{ yes: true }, { force: true }]) {
    const terminal = scriptedTerminal();
    assert.equal(await session(terminal, options).confirm("Sure", ["notice"]), true);
    assert.deepEqual(terminal.output, []);
  }
  assert.equal(await session(scriptedTerminal("y"), { no: true, force: true }).confirm("Sure"), false);
});

test("without a terminal, confirm fails and offer declines", async () => {
  const noTty = { ...scriptedTerminal("y"), isTty: false };
  await assert.rejects(() => session(noTty).confirm("Sure"), { exitCode: 107 });
  assert.equal(await session(noTty).offer("Shall I"), false);
  assert.equal(await session(noTty, { yes: true }).offer("Shall I"), true);
});

test("a session keeps its copy of the revision until that changes", async (context) => {
  let state = clusterState({});
  const request = async () => ({ kind: "state", state: structuredClone(state) });
  context.mock.method(ClusterClient, "open", async () => ({ request }));
  const reader = session(scriptedTerminal());
  const { revision } = await reader.liveState();
  assert.equal((await reader.liveState()).revision, revision);
  state = { ...state, revision: { ...revision, comment: "changed" } };
  assert.equal((await reader.liveState()).revision.comment, "changed");
});
