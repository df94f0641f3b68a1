/** What `crm file push` tells a script about its rollout. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { RequestError } from "../../../../../src/cli/common/command-error.js";
import { rollOut } from "../../../../../src/cli/crm/file/rollout.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { reloadedResources } from "../../../../../src/core/change/reloads.js";
import { EMPTY_REPORT } from "../../../../../src/core/cib/files/canary-report.js";
import { NO_FILES, type RolloutResult } from "../../../../../src/core/cib/files/managed-files.js";
import type { RequestOf } from "../../../../../src/core/protocol/client-api.js";
import { SITE_PEM, stateWithFile } from "../../../status/file-states.js";
import { waitingIn } from "../../waiting-session.js";

/** Returns the exit code and the last line. With `competingPath`, a rollout of that file makes the first request fail. */
async function push(outcome: RolloutResult["outcome"], competingPath?: string): Promise<string> {
  const results: RolloutResult[] = [];
  const initial = stateWithFile();
  const state = { ...initial, revision: { ...initial.revision, files: { ...NO_FILES, current: [SITE_PEM], results } } };
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  const session = {
    ...waitingIn(state),
    isLive: true,
    terminal: { printError: print },
    info: print,
    warn: () => undefined,
    noteUndone: () => undefined,
    async request({ id }: RequestOf<"roll-out-files">) {
      if (competingPath && results.length === 0) {
        results.push({ id: "other", paths: [competingPath], outcome: "committed", reason: "", time: 0 });
        throw new RequestError("conflict", "another rollout is in progress");
      }
      results.push({ id, paths: [SITE_PEM.path], outcome, reason: "the reason", time: 0 });
    },
  } as unknown as Session;
  const exitCode = await rollOut({ args: [], options: {}, line: "crm file push", session }, [SITE_PEM]);
  return `${exitCode} ${lines.at(-1)}`;
}

/** Returns for how long the command waits after a commit with this `report`. lb2 may still have its verdict. */
async function waitAfterCommit(report: RolloutResult["report"], hasVerdict: boolean): Promise<number> {
  const session = {
    ...waitingIn(stateWithFile()),
    isLive: true,
    info: () => undefined,
    warn: () => undefined,
    async request({ id }: RequestOf<"roll-out-files">) {
      const state = stateWithFile(hasVerdict ? { lb2: { rollout: { id, state: "valid", reason: "" } } } : {});
      const result = { id, paths: [], outcome: "committed", reason: "", time: 0, ...(report && { report }) } as const;
      const files = { ...NO_FILES, current: [SITE_PEM], results: [result] };
      this.liveState = async () => ({ ...state, revision: { ...state.revision, files } });
    },
  };
  await rollOut({ args: [], options: {}, line: "crm file push", session: session as unknown as Session }, [SITE_PEM]);
  return session.clock.now();
}

describe("a rollout", () => {
  for (const [outcome, expected] of [
    // No resource runs in this cluster.
    ["committed", "0 /etc/site.pem: version 2 is installed on lb1 lb2 lb3"],
    ["rejected", "78 ERROR: rejected, nothing was installed: the reason"],
    ["rolled-back", "69 ERROR: rolled back: the reason"],
  ] as const)
    test(`reports the outcome ${outcome}`, async () => assert.equal(await push(outcome), expected));

  test("ends without a quiet second only if it was tested, and all members have concluded it", async () => {
    assert.equal(await waitAfterCommit(EMPTY_REPORT, false), 0);
    assert.equal(await waitAfterCommit(EMPTY_REPORT, true), 1000);
    assert.equal(await waitAfterCommit(undefined, false), 1000);
  });

  test("predicts one reload for all files of a resource", () => {
    const files = ["/a", "/b"].map((path) => ({ path, settings: SITE_PEM }));
    const request = { kind: "roll-out-files", id: "next", files, comment: "" } as const;
    assert.deepEqual(reloadedResources(stateWithFile(), request), ["haproxy"]);
  });

  test("waits for that of another file", async () => assert.match(await push("committed", "/etc/other"), /^0 /));

  test("does not overwrite that of the same file", () =>
    assert.rejects(push("committed", SITE_PEM.path), RequestError));
});
