import assert from "node:assert/strict";
import { test } from "node:test";
import { lastingRefusals, type MessageEntry } from "../../../../src/core/alerts/verdict-log.js";
import { testMessage } from "../../../../src/core/alerts/verdict-news.js";
import { entryKey } from "../../../../src/core/journal/entry.js";
import type { ReportedProblem } from "../../../../src/core/journal/verdict-message.js";

const OUTAGE: ReportedProblem = { id: "lb", group: "lb", level: "critical", title: "lb is down", isNew: true };

/** All messages were refused. Returns the positions of those that are not offered again. */
function passedOver(...problemsOfMessages: ReportedProblem[][]): number[] {
  const waiting = problemsOfMessages.map(
    (problems, number): MessageEntry => ({
      id: { view: { epoch: 1, node: "a", incarnation: 1 }, number },
      time: 0,
      node: "a",
      event: { kind: "verdict", message: { ...testMessage("a"), problems }, recipients: [] },
    }),
  );
  const refused = Object.fromEntries(waiting.map(({ id }) => [entryKey(id), String(id.number)]));
  return Object.values(lastingRefusals(refused, waiting)).map(Number);
}

test("of the refused messages, only the newest and the alarm of a lasting outage are offered again", () => {
  const lasting = { ...OUTAGE, isNew: false };
  assert.deepEqual(passedOver([], [OUTAGE], [lasting], [lasting]), [0, 2]);
  assert.deepEqual(passedOver([OUTAGE], []), [0]);
});
