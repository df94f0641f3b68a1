// Tags: nightly, long
/** nginx in Debian's unit. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.js";
import {
  drainAndReturn,
  EVERYDAY_CASES,
  LAST_CASES,
  OCCASIONAL_CASES,
  RESUMPTION_CASES,
  SETUP_CASES,
} from "./cases.js";
import { issueCertificate, testProxyUnit } from "./pair.js";
import { NGINX } from "./proxies.js";

await testProxyUnit(import.meta.url, NGINX, {
  ...EVERYDAY_CASES,

  async "workers that replace crashed ones do not end the warning about an old certificate"(pair, holder) {
    const showHealth = "crm cluster health || true";
    await holder.sh(`${issueCertificate("expiring", 3)}; systemctl reload nginx`);
    await pair.expectOutput(holder, "curl -skv https://127.0.0.1", /CN=expiring/);
    await pair.expectOutput(holder, showHealth, /renew it/);
    await holder.sh(`${issueCertificate("renewed", 90)}; kill -KILL $(pgrep -P $(cat /run/nginx.pid))`);
    await pair.expectOutput(holder, "curl -skv https://127.0.0.1", /CN=expiring/);
    assert.match(await holder.sh(showHealth), /still serves the old certificate/);
    await holder.sh("systemctl reload nginx");
  },

  async "an upgrade of the binary fails no request, and moves nothing"(pair, holder) {
    const pids = await pair.mainPids();
    await pair.withoutFailedRequest(async () => {
      await holder.sh("/etc/init.d/nginx upgrade");
      await eventually("the master is new", async () => assert.notDeepEqual(await pair.mainPids(), pids));
      await pair.waitUntilHealthy();
    });
    assert.equal((await pair.holder()).name, holder.name);
  },

  async "a reload and a standby work while the old master still has a connection"(pair, holder) {
    await drainAndReturn(pair, holder, async () => {
      await holder.sh("/etc/init.d/nginx upgrade");
      await pair.editSite(holder);
      await pair.crm("resource reload lb-proxy");
      await pair.expectEditServed(holder);
    });
  },

  async "a crash of the new master is noticed while the old one still has a connection"(pair, holder) {
    await holder.sh("systemd-run --collect curl -sN -o /run/stream 127.0.0.1/stream");
    await pair.expectOutput(holder, "cat /run/stream", /web1/);
    await holder.sh("/etc/init.d/nginx upgrade; new=$(cat /run/nginx.pid); kill -KILL $new $(pgrep -P $new)");
    await pair.waitForMoveFrom(holder);
    await pair.cluster.waitUntilSettled();
    await pair.crm("--wait resource cleanup");
  },

  ...OCCASIONAL_CASES,
  ...RESUMPTION_CASES,
  ...SETUP_CASES,
  ...LAST_CASES,
});
