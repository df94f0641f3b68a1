import assert from "node:assert/strict";
import { it } from "node:test";
import { createLogger } from "../../../../src/daemon/log.js";
import { toJournalLines } from "../../../../src/daemon/system/journald.js";

function openJournal() {
  const lines: string[] = [];
  return {
    lines,
    logger: createLogger("debug", { node: "lb1" }, { write: (line) => lines.push(toJournalLines(line)) }),
  };
}

it("a record becomes text with a syslog priority and its event name", () => {
  const { lines, logger } = openJournal();
  logger.warn({ machine: "fencing", event: "fencing.started" }, "Fencing lb2");
  logger.info("quorate");
  assert.deepEqual(lines, ["<4>Fencing lb2 [event=fencing.started]\n", "<6>quorate\n"]);
});

it("a message cannot forge another entry", () => {
  const { lines, logger } = openJournal();
  logger.debug("output:\n<0>forged");
  assert.deepEqual(lines, ["<7>output:\\n<0>forged\n"]);
});
