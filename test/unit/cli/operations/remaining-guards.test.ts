import assert from "node:assert/strict";
import { test } from "node:test";
import { describeRemainingGuards, guardedUnits } from "../../../../src/cli/operations/remaining-guards.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { GUARD_DROP_IN } from "../../../../src/daemon/executor/guard-files.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

function parse(text: string): Configuration {
  const result = parseCrmText(text, "test", { nodeIds: {} });
  assert.ok(result.kind === "ok");
  return result.configuration;
}

const UNGUARDED = "primitive cache systemd:cache meta requires=quorum\nprimitive web systemd:web\nclone webs web\n";

test("a removal names the guarded units, those that an offline node may still refuse, and the remedy", () => {
  const current = parse(`${UNGUARDED}primitive db systemd:db`);
  const history = [parse("primitive job systemd:job.timer"), current];
  const text = describeRemainingGuards(["lb3"], guardedUnits(current, history)).join("\n");
  assert.match(text, /^start guards stay on lb3, .*: db.service; also job.timer, if the daemon/);
  assert.ok(text.includes(`rm -f /etc/systemd/system/*.d/${GUARD_DROP_IN}; systemctl daemon-reload`));
});

test("a removal says nothing of units that may run twice", () => {
  assert.deepEqual(describeRemainingGuards(["lb3"], guardedUnits(parse(UNGUARDED), [])), []);
});
