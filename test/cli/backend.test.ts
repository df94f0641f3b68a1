// Tags: full
/** `crm backend` against a simulated cluster. The tests set the attributes that the agent would report. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { haproxyResources } from "../../src/core/cib/health/server-states.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive proxy ocf:quorate:haproxy
clone proxies proxy
primitive other ocf:quorate:Dummy
property stonith-enabled=false`;

const { cluster, runner } = await openFixture(CONFIGURATION);

const stored = () => effectiveValues(haproxyResources(cluster.state.revision.configuration)[0]?.params).server_states;

async function expect(line: string, exitCode: number, output: RegExp): Promise<void> {
  const result = await runner.run("crm", line.split(" "));
  assert.match(result.stdout + result.stderr, output);
  assert.equal(result.exitCode, exitCode, result.stderr);
  cluster.settle();
}

async function report(servers: string, nodes = ["lb1", "lb2", "lb3"]): Promise<void> {
  for (const node of nodes)
    await runner.run("attrd_updater", ["-N", node, "-n", "servers.proxy.app", "-U", `app ${servers}`]);
  cluster.settle();
}

test("names that cannot be checked, and unknown or malformed ones, are refused", async () => {
  await expect("backend drain app/one", 105, /proxy reports no servers.*--force/);
  await report("one,ready,up,1 two,ready,up,1");
  await expect("backend drain app/on", 105, /unknown server 'app\/on'; the servers are: app\/one, app\/two/);
  await expect("backend drain app/one;shutdown --force", 64, /not of the form BACKEND\/SERVER/);
  await expect("backend list ap", 105, /the backends are: app/);
  await expect("backend list --resource other", 105, /other uses ocf:quorate:Dummy/);
  await expect("backend weight app/one 257", 64, /from 0 to 256/);
  assert.equal(stored(), undefined);
});

test("the servers of LVS are listed, and changed only through its file", async () => {
  await expect("configure primitive director ocf:quorate:lvs", 0, /^/);
  const value = "198.18.0.100:80 198.18.0.21:80,ready,down,1000";
  await runner.run("attrd_updater", ["-N", "lb1", "-n", "servers.director.198.18.0.100:80", "-U", value]);
  cluster.settle();
  await expect("backend list --resource director", 0, /198.18.0.100:80\/198.18.0.21:80 +ready +down +1000/);
  await expect("backend drain 198.18.0.100:80/198.18.0.21:80", 64, /only from its file.*crm file push/);
  await expect("--force configure delete director", 0, /^/);
});

test("taking the last usable server out of service needs --force", async () => {
  await expect("backend drain app/one app/two", 107, /no usable server/);
  await report("one,ready,up,1 two,ready,down,1", ["lb2"]);
  await expect("backend disable app/one", 107, /no usable server on lb2$/m);
  await expect("backend weight app/one 0", 107, /no usable server/);
  await expect("backend drain app/one --force", 0, /now set to drain/);
  await expect("backend drain app/two", 107, /no usable server on lb1, lb3$/m);
  assert.equal(stored(), "app/one=drain");
});

test("--wait needs every node to report no sessions", async () => {
  await report("one,drain,up,1,2 two,ready,up,1", ["lb1", "lb2"]);
  await expect("backend drain app/one --wait --timeout 500ms", 124, /waiting for proxy on lb3/);
  await report("one,drain,up,1,0 two,ready,up,1", ["lb3"]);
  await expect("backend drain app/one --wait --timeout 500ms", 124, /4 sessions remain \(lb1: 2, lb2: 2\)/);
  await report("one,drain,up,1,0 two,ready,up,1");
  await expect("backend drain app/one --wait", 0, /no sessions remain/);
});

test("--wait fails at once if maintenance has paused a monitor of the proxy", async () => {
  await expect("node maintenance lb2", 0, /^/);
  await expect(
    "backend disable app/one --wait --timeout 5s",
    1,
    /made, but proxy is not monitored on lb2.*node ready lb2/,
  );
  assert.equal(stored(), "app/one=maint");
  await expect("node ready lb2", 0, /^/);
  // An unmanaged proxy keeps its monitors.
  await expect("resource unmanage proxies", 0, /^/);
  await expect("backend drain app/one --wait", 0, /no sessions remain/);
  await expect("resource manage proxies", 0, /^/);
});

test("loading a file does not silently enable a server", async () => {
  const write = (text: string) => writeFileSync(join(runner.folder, "web.crm"), text);
  write(CONFIGURATION);
  for (const command of ["load replace", "load update", "apply"]) {
    await expect(`--force configure ${command} web.crm`, 0, /keeping server_states="app\/one=drain" of proxy/);
    assert.equal(stored(), "app/one=drain");
  }
  write(CONFIGURATION.replace("haproxy", 'haproxy params server_states="app/gone=maint app/gone=5"'));
  await expect("--force configure apply web.crm", 0, /this ends server_states="app\/one=drain" of proxy/);
});

test("a server that was removed from haproxy.cfg is reported, and can be forgotten", async () => {
  await expect("status", 0, /Server app\/gone of proxy: maint, no longer in haproxy.cfg/);
  await expect("backend list", 0, /app\/gone +maint +missing.*run: crm backend enable app\/gone/s);
  await expect("backend enable app/gone", 0, /as in haproxy.cfg/);
  assert.equal(stored(), undefined);
});
