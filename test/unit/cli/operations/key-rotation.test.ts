import assert from "node:assert/strict";
import { test } from "node:test";
import { waitForRotation } from "../../../../src/cli/operations/key-rotation.js";
import type { Session } from "../../../../src/cli/operations/session.js";
import { WITNESS } from "../../../../src/core/cib/membership/credentials.js";
import { clusterState } from "../../status/cluster-states.js";

/** Follows a rotation that finishes only after the command has printed something. */
async function followRotation(waitingFor: readonly string[], quorate = true) {
  const messages: string[] = [];
  const print = (message: string) => void messages.push(message);
  const liveState = async () =>
    clusterState(messages.length > 0 ? {} : { state: { keyRotation: { waitingFor }, quorate } });
  const isRotated = await waitForRotation({ liveState, info: print, warn: print } as unknown as Session);
  return { isRotated, output: messages.join("\n") };
}

test("a slow key rotation is announced once", async () => {
  const { isRotated, output } = await followRotation([]);
  assert.equal(isRotated, true);
  assert.match(output, /^waiting for all nodes to store the new cluster key.*\nthe cluster key was rotated.*$/);
});

test("a key rotation names the offline participant instead of waiting for it", async () => {
  const { isRotated, output } = await followRotation(["the witness"]);
  assert.equal(isRotated, false);
  assert.match(output, /waiting for the witness to come online.*--exclude-offline/);
});

test("without quorum, the advice is a command that needs none", async () => {
  const { output } = await followRotation([WITNESS], false);
  assert.match(output, /waiting for quorum; the witness is offline.*crm --force cluster remove --qdevice$/);
});
