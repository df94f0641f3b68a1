/** Tests the lab's measuring tools: the prober, which sends requests, and the watch on a floating address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import type { AddressWatch } from "../../../lab/measure/address-watch.js";
import type { Prober } from "../../../lab/measure/prober.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { WEB_SERVER_PORT, type WebServer } from "../../../lab/services/web-server.js";
import { eventually } from "../support/eventually.js";
import { expectViolations } from "../support/expected-violations.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = "198.18.0.100";

function changeAddress(action: "add" | "del", machine: Machine): Promise<string> {
  const announceCommand = action === "add" ? ` && arping -q -U -c 1 -I eth0 ${VIP}` : "";
  return machine.runOrFail(["sh", "-c", `ip address ${action} ${VIP}/24 dev eth0${announceCommand}`]);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let prober: Prober;
  let watch: AddressWatch;
  let web: [WebServer, WebServer];

  test("the prober reports the first successful request", async () => {
    web = [await lab().startWebServer("web1"), await lab().startWebServer("web2")];
    const client = await lab().startClient("client");
    await changeAddress("add", web[0].machine);
    watch = lab().watchAddress(
      VIP,
      web.map((each) => each.machine),
    );
    prober = lab().startProber({ machine: client, host: VIP, port: WEB_SERVER_PORT });
    assert.equal((await prober.firstSuccess(0, 60_000))?.servedBy, "web1");
    assert.equal(watch.holder(), "web1");
  });

  test("an outage of known length is measured correctly", async () => {
    const servedMs = monotonicMs();
    await prober.firstSuccess(servedMs, 60_000);
    const fromMs = monotonicMs();
    await changeAddress("del", web[0].machine);
    const removedMs = monotonicMs();
    await prober.firstFailure(removedMs, 60_000);
    const restoredMs = monotonicMs();
    await changeAddress("add", web[0].machine);
    await prober.firstSuccess(restoredMs, 60_000);
    const outage = await prober.measure({ fromMs, toMs: monotonicMs() });
    assert.ok(outage.failed > 0);
    assert.ok(outage.recovered);
    assert.ok(outage.downtimeMs >= restoredMs - removedMs, `${outage.downtimeMs} >= ${restoredMs - removedMs}`);
    assert.ok(outage.downtimeMs <= monotonicMs() - servedMs, "the outage lies between two successful requests");
  });

  test("the address watch reports simultaneous holders, but not consecutive ones", async () => {
    assert.equal(watch.conflicts.length, 0);
    const readViolations = expectViolations();
    await changeAddress("add", web[1].machine);
    await eventually("two holders are reported", () => assert.ok(watch.conflicts.length > 0));
    assert.deepEqual(watch.conflicts[0]?.holders, ["web1", "web2"]);
    assert.match(readViolations(), /web1 and web2 held/);
    await changeAddress("del", web[0].machine);
    assert.equal(watch.holder(), "web2");
    await web[1].machine.cutPower();
    assert.equal(watch.holder(), undefined);
  });
});
