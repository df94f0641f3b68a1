/** The first steps of the example lets-encrypt, with real certbot and Pebble. The nightly suite runs all, also with nginx. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { issueAndRenew, letsEncrypt } from "../../../lab/examples/lets-encrypt.js";
import { Site } from "../../../lab/examples/site.js";
import { assessServices } from "../../../src/core/health/forecast/assessment.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = missing("haproxy", "certbot", "pebble");

  test("certbot gets and renews a certificate through HAProxy", { skip }, async (context) => {
    const site = await Site.build(lab(), { ...letsEncrypt, tokenMs: LONG_TOKEN_MS }, (line) =>
      context.diagnostic(line),
    );
    await issueAndRenew(site, "haproxy");
    assert.deepEqual(site.problems, []);

    await Promise.all(site.servers.map((server) => server.cutPower()));
    await site.cluster.waitFor("lb is down, although certbot's server counts as up", ({ state, view }) =>
      assessServices(state, view).some((service) => service.state === "down"),
    );
  });
});
