/** Managed files with real daemons, HAProxy and TLS. Each machine has its own /run, which holds the files. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { startLoad } from "../../../lab/measure/load.js";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { fileProblems, fileRows } from "../../../src/status/resources/files.js";
import { makeCertificate } from "../../unit/daemon/files/certificate.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = "198.18.0.100";
const CONF = "/run/proxy/haproxy.cfg";
const PEM = "/run/proxy/tls/site.pem";
const CONFIGURATION = `defaults
  mode http
  option idle-close-on-response
  timeout connect 1s
  timeout client 60s
  timeout server 60s
frontend site
  bind :443 ssl crt ${PEM}
  http-request return status 200 content-type text/plain string here
`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("certificates and configurations are rolled out without failing a request", {
    skip: missing("haproxy"),
  }, async (context) => {
    const cluster = await Cluster.start(lab(), { size: 3 });
    const [active, standby, absent] = cluster.nodes;
    assert.ok(active && standby && absent);
    const client = await lab().startClient("client");
    const servedName = async (address: string) => {
      const { stdout } = await client.run(["openssl", "s_client", "-connect", `${address}:443`]);
      return /^subject=CN ?= ?(.*)$/m.exec(stdout)?.[1];
    };
    const crm = async (expectedCode: number, ...args: string[]) => {
      const { code, stdout, stderr } = await standby.command("crm", ...args);
      // Not an assertion, which `eventually` would repeat.
      if (code !== expectedCode) throw new Error(`crm ${args.join(" ")}: exit code ${code}: ${stdout}${stderr}`);
      return stdout + stderr;
    };
    const read = (node: LabNode, path: string) => readFileSync(node.machine.pathInside(path), "utf8");

    // Only one node has the files. The configuration is valid only together with the certificate.
    await cluster.load(resources());
    await cluster.waitUntilSettled();
    const first = makeCertificate("first", 5);
    mkdirSync(standby.machine.pathInside("/run/proxy/tls"), { recursive: true, mode: 0o755 });
    writeFileSync(standby.machine.pathInside(CONF), CONFIGURATION);
    writeFileSync(standby.machine.pathInside(PEM), first.certificate + first.key);
    await crm(0, "file", "add", CONF, PEM, "--resource", "proxy");
    assert.match(await crm(ExitCode.unsafe, "cluster", "copy", CONF), /run: crm file push /);
    assertSafety("other users cannot read a private key", () =>
      assert.equal(statSync(active.machine.pathInside(PEM)).mode & 0o007, 0),
    );
    assert.match(await crm(0, "status"), /certificate \/run\/proxy\/tls\/site.pem expires on /);
    await crm(0, "resource", "start", "proxies");
    await cluster.waitFor("the address is active", (status) => activeNode(status, "vip") === active.name);
    await cluster.waitUntilSettled();
    assert.equal(await servedName(VIP), "first");
    await absent.stopDaemon();

    const stopLoad = startLoad({
      machine: client,
      host: VIP,
      port: 443,
      rate: 1000,
      keepAlive: 50,
      timeoutMs: 30_000,
      tls: true,
    });
    // The deploy hook of the guide, on a standby. As with certbot, the sources are symbolic links.
    const second = makeCertificate("second", 90);
    const sources = Object.entries(second).flatMap(([name, pem]) => {
      const link = join(lab().settings.directory, name);
      writeFileSync(`${link}.2`, pem);
      symlinkSync(`${link}.2`, link);
      return ["--from", link];
    });
    const renewal = await crm(0, "file", "push", PEM, ...sources);
    assert.match(renewal, /lb3 is offline/);
    assert.equal(await servedName(VIP), "second");
    await eventually("the journal shows that the standby came first", async () => {
      const journal = await crm(0, "history", "log", "--detail");
      assert.deepEqual(journal.match(/(?<=installing on )lb\d/g)?.slice(-2), ["lb2", "lb1"]);
    });

    writeFileSync(standby.machine.pathInside(CONF), `${CONFIGURATION}  no-such-keyword\n`);
    assert.match(await crm(1, "file", "diff"), /^\+ {2}no-such-keyword$/m);
    assert.match(
      await crm(78, "file", "push"),
      /rejected.* on lb\d.*haproxy.cfg:10.*unknown keyword 'no-such-keyword'/,
    );
    assert.equal(read(active, CONF), CONFIGURATION);
    await crm(0, "file", "restore", CONF);
    assert.equal(read(standby, CONF), CONFIGURATION);

    // HAProxy accepts this configuration, but cannot bind the address.
    const unusable = join(lab().settings.directory, "unusable.cfg");
    writeFileSync(unusable, `${CONFIGURATION}  bind 198.18.9.9:80\n`);
    assert.match(await crm(69, "file", "push", CONF, "--from", unusable), /rolled back: on lb2, the reload of proxy/);
    assert.equal(read(standby, CONF), CONFIGURATION);
    assert.match(await crm(0, "resource", "reload", "proxy"), /lb2, lb1/);
    const load = await stopLoad();
    context.diagnostic(JSON.stringify(load));
    assert.deepEqual([load.failed, load.firstError, load.succeeded > 0], [0, "", true]);

    assert.equal(read(absent, PEM), first.certificate + first.key);
    absent.startDaemon();
    await cluster.waitFor("every node has the files", ({ state, now }) => {
      const states = fileRows(state).flatMap(({ nodes }) => nodes.map((each) => each.state));
      return states.every((each) => each === "current") && fileProblems(state, now).length === 0;
    });
    await cluster.waitUntilSettled();
    assert.equal(await servedName(absent.machine.address), "second");

    const oldKeyLine = first.key.split("\n")[1] ?? "";
    await cluster.waitFor("every node has erased the old key", () =>
      cluster.nodes.every(
        (node) => spawnSync("grep", ["-rqF", "-e", oldKeyLine, join(node.logFile, "../state")]).status === 1,
      ),
    );

    // An edit of the installed file is pushed as an edit of the template.
    writeFileSync(unusable, `${CONFIGURATION}  description {{node}} in {{rack}}\n`);
    await crm(0, "file", "add", CONF, "--from", unusable, "--set", "lb1:rack=A", "--set", "rack=B");
    writeFileSync(standby.machine.pathInside(CONF), `${read(standby, CONF)}  maxconn 500\n`);
    await crm(0, "file", "push");
    assert.equal(read(active, CONF), `${CONFIGURATION}  description lb1 in A\n  maxconn 500\n`);

    writeFileSync(unusable, Buffer.alloc(2 ** 24 + 1));
    assert.match(await crm(65, "file", "push", CONF, "--from", unusable), /too large: the limit .* is 16 MiB/);
    symlinkSync("tls", active.machine.pathInside("/run/proxy/maps"));
    const refusal = await crm(78, "file", "add", "/run/proxy/maps/hosts", "--from", CONF);
    assert.match(refusal, /on lb1.*\/run\/proxy\/maps is a symbolic link/);
    assert.ok(!existsSync(standby.machine.pathInside("/run/proxy/maps")));

    // A stall can delay one command until the other has ended.
    let attempt = 0;
    await eventually("one of two simultaneous rollouts waits", async () => {
      attempt++;
      const simultaneous = ["a", "b"].map((name) =>
        crm(0, "file", "add", `/run/proxy/${name}${attempt}.map`, "--from", CONF, "--resource", "proxy"),
      );
      assert.match((await Promise.all(simultaneous)).join(""), /waiting for the rollout of \/run\/proxy\/[ab]\d+\.map/);
    });

    const report = join(lab().settings.directory, "report");
    await crm(0, "report", "--directory", report);
    const logs = cluster.nodes.map(({ logFile }) => logFile);
    const keyLine = second.key.split("\n")[1] ?? "";
    const search = await client.run(["grep", "-rF", "-e", keyLine, report, ...logs]);
    assertSafety("no report or log has a private key", () => assert.notEqual(search.code, 0, search.stdout));
    assert.equal(search.code, 1);
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});

function resources(): string {
  const op = { monitor: { interval: "2s", timeout: "20s" } };
  const proxy = { agent: "ocf:quorate:haproxy", params: { conf: CONF }, op };
  return stringify({
    properties: { "stonith-enabled": false },
    resources: {
      proxies: { clone: { proxy }, meta: { "target-role": "Stopped" } },
      vip: { agent: "ocf:quorate:vip", params: { ip: VIP, nic: "eth0" }, op },
    },
    constraints: {
      "vip-with-proxy": { colocation: "vip", with: "proxies", score: "INFINITY" },
      "vip-on-lb1": { location: "vip", node: "lb1", score: "INFINITY" },
    },
  });
}
