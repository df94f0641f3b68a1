/** The assertions of safety that several tests share. The runner does not rerun a file in which one has failed. */
import assert from "node:assert/strict";
import { assertSafety } from "../../../lab/common/safety.js";

/** Asserts that a fencing history is empty. It may be that of the status or of the lab's power switch. */
export function assertNoFencing(history: readonly unknown[]): void {
  assertSafety("no healthy node is fenced", () => assert.deepEqual(history, []));
}

/** Asserts that the text does not contain the secret. `source` says where the text comes from. */
export function assertSecretHidden(source: string, text: string, secret: string): void {
  assertSafety(`${source} hides secrets`, () => assert.ok(!text.includes(secret), text));
}
