/** Confirmation prompts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Terminal } from "../../../../src/cli/common/terminal.js";
import { type CommonOptions, Session } from "../../../../src/cli/operations/session.js";

/** A terminal that supplies these answers and then reaches the end of input. */
function person(...answers: readonly string[]): Terminal & { readonly heard: string[] } {
  const left = [...answers];
  const heard: string[] = [];
  return {
    heard,
    isTty: true,
    print: (line) => heard.push(line),
    complain: (line) => heard.push(line),
    ask: async (question) => {
      heard.push(question);
      return left.shift();
    },
  };
}

function session(terminal: Terminal, options: Partial<CommonOptions> = {}): Session {
  return new Session(terminal, { force: false, yes: false, no: false, wait: false, colour: false, ...options });
}

test("the prompt is repeated until the answer is yes or no", async () => {
  const terminal = person("", "perhaps", " Yes ");
  assert.equal(await session(terminal).confirm("Do you want to fence lb1", ["It stops at once."]), true);
  const question = "Do you want to fence lb1 (y/n)? ";
  assert.deepEqual(terminal.heard, ["It stops at once.", question, question, question]);
  assert.equal(await session(person("n")).confirm("Sure"), false);
  assert.equal(await session(person()).confirm("Sure"), false);
});

test("--yes, --force and --no skip the prompt", async () => {
  for (const options of [{ yes: true }, { force: true }]) {
    const terminal = person();
    assert.equal(await session(terminal, options).confirm("Sure", ["notice"]), true);
    assert.deepEqual(terminal.heard, []);
  }
  assert.equal(await session(person("y"), { no: true, force: true }).confirm("Sure"), false);
});

test("without a terminal, confirm fails and offer declines", async () => {
  const nobody = { ...person("y"), isTty: false };
  await assert.rejects(() => session(nobody).confirm("Sure"), { exitCode: 107 });
  assert.equal(await session(nobody).offer("Shall I"), false);
  assert.equal(await session(nobody, { yes: true }).offer("Shall I"), true);
});
