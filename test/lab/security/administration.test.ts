/** Administration of a cluster with an address and a proxy: drills, access control, secrets and the audit journal. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { CommandResult } from "../../../lab/common/command.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { agentToolArgv, PROJECT, programArgv } from "../../../lab/common/project.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { MAX_MIGRATION_PAUSE_MS } from "../../../src/core/journal/event.js";
import { groupId, userIds } from "../../../src/daemon/system/accounts.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertSecretHidden } from "../support/safety-assertions.js";

const MAX_DRILLS = 8;
const EXAMPLE = join(PROJECT, "examples/three-nodes");
const EXTRA_CONFIGURATION = `
  d: { agent: ocf:quorate:Dummy }
alerts:
  tell: { path: /bin/true, attributes: { password: PLANTED-1 } }
acl_roles:
  operator: [read cib, "write meta:d:target-role"]
acl_targets:
  nobody: [operator]
`;

/**
 * Returns an argv prefix that runs as `nobody` in group haclient, or undefined if that user cannot run our programs.
 */
async function unprivilegedPrefix(): Promise<readonly string[] | undefined> {
  const [user, group] = await Promise.all([userIds("nobody"), groupId("haclient")]);
  if (!user || group === undefined) return undefined;
  const switchUser = ["setpriv", `--reuid=${user.uid}`, `--regid=${user.gid}`, `--groups=${group}`];
  const [program = "", ...args] = [...switchUser, process.execPath, "--check", join(PROJECT, "bin/crm.js")];
  return spawnSync(program, args).status === 0 ? switchUser : undefined;
}

const switchUserArgv = await unprivilegedPrefix();

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = missing("haproxy");
  let cluster: Cluster;

  const crm = (...args: readonly string[]) => cluster.crm(...args);

  async function asNobody(...args: readonly string[]): Promise<CommandResult> {
    const [node] = cluster.nodes;
    const argv = [...(switchUserArgv ?? []), ...programArgv("crm", ...args)];
    return (node as (typeof cluster.nodes)[number]).machine.run(argv, {
      env: { QUORATE_SOCKET: "/run/quorate/quorated.sock", HOME: "/nonexistent" },
    });
  }

  test("set-up: three nodes with an address and a proxy", { skip }, async () => {
    await Promise.all(["web1", "web2"].map((name) => lab().startWebServer(name)));
    cluster = await Cluster.start(lab());
    const web = readFileSync(join(EXAMPLE, "web.yaml"), "utf8");
    const labConfiguration = web.replace("/run/power", lab().powerDirectory).replace("/etc/haproxy", EXAMPLE);
    await cluster.load(labConfiguration + EXTRA_CONFIGURATION);
    await cluster.waitFor("the proxy runs", (model) => activeNode(model, "haproxy") !== undefined);
    await cluster.waitUntilSettled();
  });

  test("a drill reports no outage for a handover, and the client is served again", { skip }, async () => {
    const prober = lab().startProber({
      machine: await lab().startClient("client"),
      host: "198.18.0.100",
      port: 80,
      rate: 50,
    });
    assert.ok(await prober.firstSuccess(0, 60_000));
    // On a busy machine, a handover may be slow enough to count as an outage. Only such a drill is repeated.
    for (let attempt = 1; ; attempt++) {
      const holder = await cluster.waitUntilActive("vip");
      const output = await crm("--yes", "cluster", "drill", holder);
      if (/^No service was interrupted/m.test(output)) break;
      const downtimeMs = 1000 * Number(/^web: down for ([\d.]+) s$/m.exec(output)?.[1]);
      assert.ok(downtimeMs >= MAX_MIGRATION_PAUSE_MS, `a quick handover was reported as an outage:\n${output}`);
      assert.ok(attempt < MAX_DRILLS, `all ${MAX_DRILLS} drills reported an outage. The last one:\n${output}`);
    }
    assert.ok(await prober.firstSuccess(monotonicMs(), 60_000), "the service recovers");
    prober.stop();
  });

  const AS_NOBODY = {
    skip: skip || (!switchUserArgv && "other users cannot run this checkout as members of haclient"),
  };

  test("beside a Pacemaker with ACLs, the group haclient grants nothing", AS_NOBODY, async () => {
    const { machine } = cluster.nodes[0] ?? assert.fail();
    const cib = '<crm_config><nvpair name="enable-acl" value="true"/></crm_config>';
    const save =
      'mount -t tmpfs tmpfs /var/lib && mkdir -p /var/lib/pacemaker/cib && echo "$0" >/var/lib/pacemaker/cib/cib.xml';
    await machine.runOrFail(["sh", "-c", save, cib]);
    const { code, stderr } = await asNobody("resource", "stop", "d");
    await machine.runOrFail(["umount", "/var/lib"]);
    assertSafety("a change needs permission", () => assert.notEqual(code, 0));
    assert.match(stderr, /Pacemaker on this node has ACLs/);
    assert.equal((await asNobody("configure", "show")).code, 0);
  });

  test("a user can do what their roles allow, and a refusal names the missing permission", AS_NOBODY, async () => {
    await crm("configure", "property", "enable-acl=true");
    assert.deepEqual(await asNobody("resource", "stop", "d"), { code: 0, stdout: "", stderr: "" });
    const refused = await asNobody("resource", "stop", "haproxy");
    assertSafety("a change needs permission", () => assert.notEqual(refused.code, 0));
    assert.equal(refused.code, 4, refused.stderr);
    assert.match(
      refused.stderr,
      /nobody may not .*: none of this user's roles grants `write meta:haproxy:target-role`/,
    );
    const journal = await crm("history", "log");
    assert.match(journal, /nobody.*resource stop d/);
    assert.match(journal, /nobody.*haproxy.*(refused|may not)/);
  });

  test("secrets appear only in the state directories of the nodes", { skip }, async () => {
    await crm("resource", "secret", "d", "set", "fake", "PLANTED-2");
    await crm("resource", "start", "d");
    await cluster.waitUntilSettled();
    const [node] = cluster.nodes;
    assert.ok(node);
    const report = join(node.machine.disk, "support");
    const commands = [
      programArgv("crm", "configure", "show"),
      programArgv("crm", "configure", "show", "xml"),
      programArgv("crm", "configure", "show", "yaml"),
      programArgv("crm", "configure", "history"),
      programArgv("crm", "history", "log"),
      programArgv("crm_mon", "-1", "--output-as=json"),
      agentToolArgv("crm_resource", "-r", "d", "-q"),
      programArgv("crm", "report", "-d", report),
    ];
    for (const argv of commands) {
      const { code, stdout, stderr } = await node.machine.run(argv, {
        env: { QUORATE_SOCKET: "/run/quorate/quorated.sock" },
      });
      assertSecretHidden(argv.slice(1).join(" "), stdout + stderr, "PLANTED");
      assert.equal(code, 0, `${argv.slice(1).join(" ")}: ${stderr}`);
    }
    // The CIB dump includes sensitive parameters, so that it can restore a cluster, but not secrets.
    const { stdout: cib } = await node.agentTool("cibadmin", "-Q");
    assert.match(cib, /PLANTED-1/);
    assertSecretHidden("the CIB dump", cib, "PLANTED-2");
    assert.equal(await crm("resource", "secret", "d", "show", "fake"), "PLANTED-2\n");
    for (const { machine } of cluster.nodes) {
      const matchingFiles = filesWith(machine.disk, "PLANTED");
      assert.ok(matchingFiles.length > 0);
      for (const file of matchingFiles) {
        const { mode } = statSync(file);
        assertSafety("secrets are stored only in private state files", () => {
          assert.match(file, /\/state\//);
          assert.equal(mode & 0o077, 0, file);
        });
      }
    }
  });

  test("the journal records every change with its user and command", { skip }, async () => {
    const [firstNode, secondNode] = cluster.nodes.map(({ name }) => name);
    const changes = [
      ["node", "standby", secondNode],
      ["node", "online", secondNode],
      ["node", "attribute", secondNode, "set", "rack", "r2"],
      ["configure", "set", "d.state", "/run/d"],
      ["configure", "property", "cluster-recheck-interval=10min"],
      ["resource", "cleanup", "d"],
      ["resource", "ban", "d", secondNode],
      ["resource", "clear", "d"],
      ["cluster", "token"],
    ].map((args) => args.map(String));
    for (const args of changes) await crm(...args);
    const journal = (await crm("history", "log")).split("\n");
    for (const args of changes) {
      const expected = args
        .join(" ")
        .replace("resource cleanup", "cleanup")
        .replace("cluster token", "create join token");
      assert.ok(
        journal.some((line) => line.includes("root") && line.includes(expected)),
        `${expected} on ${firstNode}:\n${journal.join("\n")}`,
      );
    }
  });
});

function filesWith(directory: string, text: string): readonly string[] {
  const files = readdirSync(directory, { withFileTypes: true, recursive: true }).filter((entry) => entry.isFile());
  return files
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => readFileSync(file, "latin1").includes(text));
}
