/** The first steps of the example lets-encrypt, with real certbot and Pebble. The nightly suite runs all, also with nginx. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { issueAndRenew, letsEncrypt } from "../../../lab/examples/lets-encrypt.js";
import { Site } from "../../../lab/examples/site.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = missing("haproxy", "certbot", "pebble");

  test("certbot gets a certificate through HAProxy, and renews it without a failed request", {
    skip,
  }, async (context) => {
    const site = await Site.build(lab(), { ...letsEncrypt, tokenMs: LONG_TOKEN_MS }, (line) =>
      context.diagnostic(line),
    );
    await issueAndRenew(site, "haproxy");
    assert.deepEqual(site.problems, []);

    await Promise.all(site.servers.map((server) => server.cutPower()));
    await eventually("certbot's backend does not hide an outage", async () => {
      const { stdout } = await site.cluster.node("lb1").command("crm_mon", "--simple-status");
      assert.match(stdout, /\blb is down/);
    });
  });
});
