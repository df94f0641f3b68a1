/** The way from HAProxy's statistics to the reason why a server is down. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DownReasonWatch } from "../../../../src/agents/builtin/servers/haproxy/down-reasons.js";
import { parseStatistics } from "../../../../src/agents/builtin/servers/haproxy/replies.js";
import { stateAttributes } from "../../../../src/agents/builtin/servers/server-attributes.js";
import { publicAttributes } from "../../../../src/core/access/public-configuration.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { serversIn } from "../../../../src/core/cib/health/server-attributes.js";

const toPublic = publicAttributes(EMPTY_CONFIGURATION);
const REFUSED = "DOWN,L4CON,,Connection refused";
const UNAVAILABLE = "DOWN,L7STS,503,secret";

/** Returns the reason in the public view. */
function publish(watch: DownReasonWatch, row: string, now = 0): string | undefined {
  const statistics = parseStatistics(
    `# pxname,svname,type,status,check_status,check_code,last_chk,\napp,a,2,${row},\n`,
  );
  const health = row.startsWith("DOWN") ? "down" : "up";
  const server = { backend: "app", server: "a", admin: "ready", health, weight: "1" } as const;
  const [entry] = serversIn(
    toPublic(stateAttributes("proxy", watch.explain([server], statistics?.servers ?? [], now))),
  );
  assert.equal(entry?.report.health, health);
  return entry?.report.reason;
}

test("the result of HAProxy's check becomes a public reason", () => {
  for (const [row, reason] of [
    [REFUSED, "connection refused"],
    [UNAVAILABLE, "status 503"],
    ["DOWN,* L4TOUT,,", "connection timed out"],
    ["DOWN,L4CON,,No route to host", "no route to host"],
    ["DOWN (agent),L4OK,,", "reported by its agent"],
    ["DOWN,L7STS,secret,", "unexpected reply"],
    ["DOWN,constructor,,", undefined],
    ["UP 1/3,L4TOUT,,", undefined],
  ] as const)
    assert.equal(publish(new DownReasonWatch(), row), reason, row);
});

test("while a server stays down, only a reason that lasts replaces the first", () => {
  const watch = new DownReasonWatch();
  const rows = [REFUSED, UNAVAILABLE, "DOWN 1/2,L7OK,200,", "DOWN,L4TOUT,,", REFUSED, UNAVAILABLE, UNAVAILABLE];
  for (const [index, row] of rows.entries()) assert.equal(publish(watch, row, index * 20_000), "connection refused");
  assert.equal(publish(watch, UNAVAILABLE, 140_000), "status 503");
  publish(watch, "UP,L7OK,200,", 141_000);
  assert.equal(publish(watch, REFUSED, 142_000), "connection refused");
});

test("free text in the place of a reason is not public", () => {
  assert.doesNotMatch(JSON.stringify(toPublic({ "servers.proxy.app": "app a,ready,down,1 a=secret" })), /secret/);
});
