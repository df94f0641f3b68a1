/** The times at which HAProxy lost its last server or regained its first. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ServerOutageWatch } from "../../../../src/agents/builtin/servers/haproxy/outages.js";
import type { ServerStatistics } from "../../../../src/agents/builtin/servers/haproxy/replies.js";
import { countAttributes } from "../../../../src/agents/builtin/servers/server-attributes.js";
import { checkIntervalOf } from "../../../../src/core/cib/health/backend-attributes.js";

const NOW = 1_000_000;

function server(status: string, unchangedMs = 0, checkMs = 0): ServerStatistics {
  const check = { check: "", checkDescription: "", checkMs };
  return { backend: "app", server: "one", endpoint: "", status, isBackup: false, sessions: 0, unchangedMs, ...check };
}

/** How long before NOW the outage began, if a monitor at NOW finds the server like this. */
function outageAge(configuration: string, found: ServerStatistics): number {
  const watch = new ServerOutageWatch();
  assert.equal(watch.observe([server("UP")], configuration, NOW - 2000), undefined);
  return NOW - (watch.observe([found], configuration, NOW)?.time ?? Number.NaN);
}

test("an outage begins before the health checks that detect it", () => {
  const backend = (options: string) => `backend app\n  server one 198.18.0.21:80 check ${options}\n`;
  assert.equal(outageAge(backend(""), server("DOWN", 1000)), 6000);
  assert.equal(outageAge(backend("inter 1s # fall 9"), server("DOWN", 0, 1000)), 5500);
  assert.equal(outageAge(backend("inter 4s fastinter 500"), server("DOWN")), 3000);
  const inherited = `defaults\n  default-server inter 10s fall 2\nbackend other\n  default-server fall 9\n`;
  assert.equal(outageAge(inherited + backend("inter 1s"), server("DOWN")), 1500);
});

test("an outage through maintenance begins at once", () => {
  assert.equal(outageAge("", server("MAINT", 1000)), 1000);
});

test("an outage ends when a server is marked up, and that time does not change", () => {
  const watch = new ServerOutageWatch();
  watch.observe([server("DOWN")], "", NOW - 2000);
  assert.equal(watch.observe([server("UP", 1000)], "", NOW)?.time, NOW - 1000);
  assert.equal(watch.observe([server("UP", 3000)], "", NOW + 2400)?.time, NOW - 1000);
});

test("a backend reports the longest interval of its checks", () => {
  const watch = new ServerOutageWatch();
  const reported = (options: string) => {
    const intervals = watch.checkIntervals(`backend app\n server one a:80 ${options}\n server two b:80 inter 1s\n`);
    return checkIntervalOf(
      countAttributes("proxy", [server("UP")], () => "up", intervals),
      "proxy.app",
    );
  };
  assert.deepEqual(["check", "inter 10s", "inter 3000 downinter 1m"].map(reported), [2000, 10_000, 60_000]);
});

test("an outage does not begin before the reload that caused it", () => {
  const ageAfterReload = (reloadAgeMs: number) => {
    const watch = new ServerOutageWatch();
    watch.observe([server("UP")], "# old", NOW - 90_000);
    watch.observe([server("UP")], "# new", NOW - reloadAgeMs);
    return NOW - (watch.observe([server("DOWN", 1000)], "# new", NOW)?.time ?? Number.NaN);
  };
  assert.deepEqual([0, 2000, 60_000].map(ageAfterReload), [1000, 2000, 6000]);
});
