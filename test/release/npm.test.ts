/** Follows "Install with npm" in the installation guide, on three machines that have neither the sources nor a package. */
import assert from "node:assert/strict";
import { cpSync, lstatSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { activeNode, isMember } from "../../lab/cluster/cluster.js";
import { LONG_TOKEN_MS } from "../../lab/cluster/token.js";
import { startLoad } from "../../lab/measure/load.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../lab/systemd/node.js";
import { eventually } from "../lab/support/eventually.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inSystemdLab } from "../lab/support/in-systemd-lab.js";
import { watchFiles } from "../lab/support/installed-package.js";
import { NEXT_VERSION, NPM_VERSIONS, prepareInstallations } from "./support/npm-installations.js";
import { run } from "./support/releases.js";

const VARIABLE = "QUORATE_TEST_NPM";
const MAX_FILES = 200;
/** Generous, for a loaded machine. */
const REQUEST_TIMEOUT_MS = 8000;
const HAPROXY_CONFIG = `defaults
  mode http
  timeout connect 5s
  timeout server 30s
  timeout client 30s
frontend site
  bind :80
  http-request return status 200 content-type text/plain string here
`;

/** npm's prefix on each node. lb1 has Node.js in /usr/bin. The others have it in their prefix, as with nvm. */
const PREFIXES: Readonly<Record<string, string>> = { lb1: "/usr/local", lb2: "/root/.nvm", lb3: "/home/admin/.nvm" };

const prepare = async () => {
  process.env[VARIABLE] = prepareInstallations();
};
await inSystemdLab(import.meta.url, defineTests, { prepare });

function defineTests(): void {
  const prepared = process.env[VARIABLE] ?? "";
  const { version } = JSON.parse(readFileSync("package.json", "utf8"));
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;
  let address: string;
  let addedFiles: () => Promise<string[]>;

  const asAdministrator = (node: SystemdNode, script: string) =>
    node.sh(`umask 077; PATH=${PREFIXES[node.name]}/bin:$PATH; ${script}`);
  const npm = (node: SystemdNode, args: string) =>
    asAdministrator(node, `node /lab/npm-11/bin/npm-cli.js --offline --global --prefix ${PREFIXES[node.name]} ${args}`);
  const holder = async () => activeNode(await cluster.waitUntilSettled(), "lb-vip");
  const waitUntilServed = () =>
    eventually("the site is served", async () =>
      assert.equal((await client.run(["curl", "--fail", "--max-time", "2", `http://${address}/`])).stdout, "here"),
    );

  for (const prefix of NPM_VERSIONS.flatMap((each) => [`tarball-${each}`, `git-${each}`])) {
    test(`the commands of the installation ${prefix} work`, () => {
      assert.ok(lstatSync(join(prepared, prefix, "lib/node_modules/quorate")).isDirectory());
      const command = (name: string) => run("/", join(prepared, prefix, "bin", name), "--version");
      for (const name of ["crm", "crm_mon", "quorated"]) assert.ok(command(name).includes(version), name);
    });
  }

  test("the tarball has no sources, but the licenses of the bundled libraries", () => {
    const files = run(prepared, "tar", "-tf", "quorate.tgz").split("\n");
    assert.ok(files.length <= MAX_FILES, `${files.length} files`);
    assert.deepEqual(
      files.filter((file) => /\.(ts|map|cache)$|fence_lab/.test(file)),
      [],
    );
    assert.ok(files.includes("package/dist/bundles/koffi-arm64.node"));
    const licenses = run(prepared, "tar", "-xOf", "quorate.tgz", "package/dist/bundled-licenses.txt");
    for (const name of ["fastify", "koffi", "preact", "yaml"]) assert.match(licenses, new RegExp(`^${name} \\d`, "m"));
  });

  test("`init` and `join` add the accounts and units, and the nodes become a load balancer", async () => {
    client = await lab().startClient("client");
    cluster = await SystemdCluster.boot(lab());
    run("/", "cp", "-a", `${prepared}/.`, cluster.sharedDirectory);
    run("/", "chmod", "755", cluster.sharedDirectory);
    cpSync(process.execPath, join(cluster.sharedDirectory, "node"));
    const lb1 = cluster.node("lb1");
    const lb2 = cluster.node("lb2");
    const lb3 = cluster.node("lb3");
    await lb1.sh("cp /lab/node /usr/bin; mkdir -p /usr/local/lib/node_modules");
    addedFiles = await watchFiles(lb1.machine);
    await npm(lb1, "install --ignore-scripts /lab/quorate.tgz");
    await lb2.sh("cp -a /lab/git-10 /root/.nvm; cp /lab/node /root/.nvm/bin");
    await lb3.sh(`useradd --create-home admin; cd /home/admin
      cp -a /lab/git-11 .nvm; cp /lab/node .nvm/bin; chown -R admin .nvm`);
    for (const node of cluster.nodes) await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);

    assert.match(await asAdministrator(lb1, "crm --dry-run cluster init --yes 2>&1"), /would copy Quorate/);
    await lb1.sh("test ! -e /usr/lib/quorate");
    // An installation that was interrupted before its end has the unit, but not the daemon's copy.
    await asAdministrator(lb3, "quorate-install; rm -r /usr/lib/quorate-runtime");
    const output = await asAdministrator(lb1, `crm cluster init --yes --name web --timing ${LONG_TOKEN_MS}ms`);
    for (const node of [lb2, lb3]) await asAdministrator(node, /crm cluster join .*/.exec(output)?.[0] ?? "false");
    address = lab().nextAddress("floating");
    await asAdministrator(lb1, `crm setup load-balancer --yes --vip ${address} --proxy haproxy`);
    await waitUntilServed();
  });

  test("the daemon runs from files that only root can change, and its worker gives up root", async () => {
    for (const node of cluster.nodes) {
      const executable = await node.sh("readlink /proc/$(systemctl show --value -p MainPID quorated)/exe");
      assert.match(executable, node.name === "lb1" ? /^\/usr\/bin\/node$/m : /^\/usr\/lib\/quorate-runtime\//);
      assert.equal(await node.sh("find /usr/lib/quorate* ! -type l '(' ! -user root -o -perm /022 ')'"), "");
      assert.equal(await node.sh("ps -o ruser:1= -p $(pgrep -f '[t]ool.js ipc-worker')"), "hacluster\n");
    }
  });

  test("an agent finds the cluster's tools", async () => {
    await cluster.configure(
      "primitive db ocf:quorate:Stateful meta requires=quorum\nclone dbs db meta promotable=true",
    );
    await eventually("the agent's score has promoted an instance", async () =>
      assert.match(await cluster.status(), /(Promoted|Masters): \[ lb\d \]/),
    );
  });

  test("another node serves after the holder's power is cut, and the holder rejoins at its boot", async () => {
    await cluster.node("lb1").sh("quorate --wait resource stop dbs; quorate configure delete dbs db");
    const lost = cluster.node((await holder()) ?? "");
    await lost.machine.cutPower();
    await waitUntilServed();
    await lost.powerOn();
    await cluster.waitFor(`${lost.name} has rejoined`, (model) => isMember(model, lost.name));
  });

  test("a rolling upgrade fails no request, and moves nothing", async () => {
    const before = await holder();
    const settings = { machine: client, host: address, port: 80, rate: 50, timeoutMs: REQUEST_TIMEOUT_MS };
    const stop = startLoad({ ...settings, keepAlive: 0 });
    for (const node of cluster.nodes) {
      await npm(node, "install /lab/next.tgz");
      assert.equal((await node.state())?.version, version);
      await asAdministrator(node, "quorate-install");
      assert.equal((await node.state())?.version, NEXT_VERSION);
      assert.equal(await holder(), before);
    }
    const result = await stop();
    assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(result));
  });

  test("the witness and quorate-web run under their accounts, although only root can read npm's files", async () => {
    const node = cluster.node("lb1");
    await node.writeFile("/etc/quorate/witness.yaml", "clusters: [{ name: web, key: /etc/quorate/web.key }]\n");
    await node.sh("quorated --witness-key | install -m 600 -o quorate-witness /dev/stdin /etc/quorate/web.key");
    await node.writeFile("/etc/default/quorate-web", 'QUORATE_WEB_OPTIONS="--listen 127.0.0.1:9700"\n');
    await node.sh("systemctl start quorate-witness quorate-web");
    await eventually("both have started", async () => {
      assert.match(await node.journalctl("--unit=quorate-witness"), /starting quorate-witness/);
      assert.match(await node.sh("curl --silent http://127.0.0.1:9700/api/v1/status || true"), /lb-vip/);
    });
    const users = await node.sh("ps -o ruser:20= -p $(pgrep -d, -f 'bin/[q]uorate-w') | sort");
    assert.deepEqual(users.trim().split(/\s+/), ["quorate-web", "quorate-witness"]);
    await node.sh("rm /etc/default/quorate-web");
  });

  test("a node outlasts `npm uninstall`, and quorate-uninstall leaves no file and no start guard", async () => {
    const node = cluster.node("lb1");
    for (const each of cluster.nodes) {
      await each.writeFile("/run/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n");
      await each.sh("systemctl daemon-reload");
    }
    await node.sh("crm --force configure property stonith-enabled=false");
    await cluster.configure("primitive app systemd:app");
    await eventually("the unit has a guard", async () =>
      assert.match(await node.sh("systemctl cat app"), /zz-quorate-guard/),
    );
    await npm(node, "uninstall quorate");
    await node.sh("test ! -e /usr/local/bin/crm; crm cluster restart; quorate-uninstall --purge");
    assert.deepEqual(await addedFiles(), []);
    assert.equal(await node.sh("pgrep -af '[q]uorate' || true"), "");
    await waitUntilServed();
  });

  test("quorate-install refuses to overwrite the Debian package", async () => {
    const node = cluster.node("lb1");
    await node.installPackage();
    await assert.rejects(node.sh("/lab/tarball-11/bin/quorate-install"), /belongs to a Debian package/);
  });
}
