/** `crm file push` puts a rejected edit back only on request, and never leaves it in the file. */

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, beforeEach, test } from "node:test";
import { withRetriedEdits } from "../../../../../src/cli/crm/file/rejected-edits.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { EMPTY_REPORT } from "../../../../../src/core/cib/files/canary-report.js";
import { NO_FILES } from "../../../../../src/core/cib/files/managed-files.js";
import { contentHash } from "../../../../../src/formats/managed-files/content.js";
import { rejectedCopyPath, rejectedIndexPath } from "../../../../../src/formats/managed-files/rejected-edits.js";
import { SITE_PEM, stateWithFile } from "../../../status/file-states.js";
import { waitingIn } from "../../waiting-session.js";

const root = mkdtempSync(join(tmpdir(), "quorate-rejected-"));
after(() => rmSync(root, { recursive: true }));

const stateDirectory = join(root, "var/lib/quorate");
const path = join(root, "proxy.cfg");
const copy = rejectedCopyPath(stateDirectory, path);
const report = { ...EMPTY_REPORT, losses: [{ name: "port:80", reason: "" }] };
const results = [{ id: "third", paths: [path], outcome: "rolled-back", reason: "", time: 0, report }] as const;
const initial = stateWithFile();
const files = { ...NO_FILES, current: [{ ...SITE_PEM, path }], results };
const state = { ...initial, revision: { ...initial.revision, files } };

beforeEach(() => {
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(path, "good");
  writeFileSync(copy, "corrected");
  const entry = { path, rollout: "third", pushed: "edit", standIn: contentHash(Buffer.from("good")) };
  writeFileSync(rejectedIndexPath(stateDirectory), JSON.stringify([entry]));
});

/** Returns the content that the command has read, and its warnings. It begins no rollout. */
async function push(options: Record<string, unknown>): Promise<string> {
  const lines: string[] = [];
  const session = { ...waitingIn(state), info: () => undefined, warn: (line: string) => lines.push(line) };
  const call = { args: [], options, line: "", session: session as unknown as Session };
  await withRetriedEdits(call, state, async () => lines.unshift(readFileSync(path, "utf8")), stateDirectory);
  return lines.join("; ");
}

test("--retry, and --accept-loss of the last attempt's loss, push the edit as it is now", async () => {
  for (const options of [{ retry: true }, { acceptLoss: ["port:80"] }]) {
    assert.equal(await push(options), "corrected");
    assert.equal(readFileSync(path, "utf8"), "good", "no rollout has taken it");
  }
});

test("any other push names the edit that it leaves out", async () => {
  for (const options of [{}, { acceptLoss: ["port:81"] }])
    assert.match(
      await push(options),
      /^good; your edit of \S+ was moved to \S+rejected.* crm file push \S+ --retry; to discard .* restore \S+$/,
    );
});

test("a newer edit is never overwritten", async () => {
  writeFileSync(path, "newer");
  assert.equal(await push({ acceptLoss: ["port:80"] }), "newer");
  await assert.rejects(push({ retry: true }), /has been edited again/);
});

test("a copy that was deleted is no deletion to retry", async () => {
  rmSync(copy);
  await assert.rejects(push({ retry: true }), /no rejected edit to retry/);
});
