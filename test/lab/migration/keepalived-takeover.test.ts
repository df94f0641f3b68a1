// Tags: nightly
/**
 * Takes over from keepalived and HAProxy under real systemd, and goes back, while a client sends requests. The pair is
 * set up as docs/how-to/migrate-from-keepalived.md describes.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { before, describe, type TestContext, test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { startLoad } from "../../../lab/measure/load.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const KEEPALIVED = "/usr/sbin/keepalived";
const skip = existsSync(KEEPALIVED) ? false : "keepalived is not installed";
const ADDRESS = "198.18.0.100";

/**
 * keepalived resets the connections that are open when it moves the address. If no node answered while keepalived starts,
 * twice as many requests as this would time out.
 */
const WAY_BACK = { maxFailures: 16, timeoutMs: 2000 };
const TAKEOVER = { maxFailures: 0, timeoutMs: 30_000 };

const HAPROXY_CONFIG = `defaults
  mode http
  timeout connect 5s
  timeout server 30s
  timeout client 30s
frontend site
  bind :80
  http-request return status 200 content-type text/plain string here
backend app
  server one 198.18.0.99:80
`;

const INSTANCE = `vrrp_script proxy {
  script "/usr/bin/systemctl is-active --quiet haproxy"
  interval 10
  fall 3
}
vrrp_instance VI_1 {
  interface eth0
  virtual_router_id 51
  @lb1 priority 110
  @lb2 priority 100
  virtual_ipaddress {
    ${ADDRESS}/24
  }
  track_script {
    proxy
  }
}
`;

/** The image has no keepalived, so the nodes get the host's, with its unit and the libraries that they lack. */
const INSTALL = `cd /lab/keepalived
cp keepalived /usr/sbin
cp keepalived.service /usr/lib/systemd/system
for library in lib*; do ldconfig -p | grep -q "$library " || cp "$library" /usr/local/lib; done
ldconfig
systemctl daemon-reload
systemctl restart haproxy
systemctl enable --now keepalived`;

function copyKeepalived(directory: string): void {
  const libraries = execFileSync("ldd", [KEEPALIVED], { encoding: "utf8" }).match(/(?<==> )\/\S+/g) ?? [];
  mkdirSync(directory);
  for (const file of [KEEPALIVED, "/lib/systemd/system/keepalived.service", ...libraries])
    copyFileSync(file, join(directory, basename(file)));
}

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;

  const onBoth = (script: string) => Promise.all(cluster.nodes.map(async (node) => (await node.sh(script)).trim()));
  const crm = (line: string) => cluster.node("lb2").machine.run(["crm", ...line.split(" ")], { timeoutMs: 240_000 });
  const holders = async () => (await onBoth(`ip -o address | grep -c 'eth0 *inet ${ADDRESS}/' || :`)).join(" ");
  const units = () => onBoth("for verb in is-enabled is-active; do systemctl $verb keepalived haproxy | xargs; done");
  const proxyPids = () => onBoth("pgrep --oldest --exact haproxy");

  async function expectCrm(line: string, code: number, output: RegExp): Promise<void> {
    const result = await crm(line);
    assert.match(result.stdout + result.stderr, output);
    assert.equal(result.code, code, result.stdout + result.stderr);
  }

  async function expectKeepalived(): Promise<void> {
    await eventually("the node with the higher priority has the address", async () =>
      assert.equal(await holders(), "1 0"),
    );
    assert.deepEqual(await units(), Array(2).fill("enabled enabled\nactive active"));
    assert.doesNotMatch((await crm("configure show")).stdout, /primitive|location|tag/);
  }

  async function underLoad(context: TestContext, limits: typeof TAKEOVER, steps: () => Promise<void>): Promise<void> {
    const { maxFailures, timeoutMs } = limits;
    const pids = await proxyPids();
    const stop = startLoad({ machine: client, host: ADDRESS, port: 80, rate: 20, keepAlive: 0, timeoutMs });
    const result = await steps().then(stop, async (error) => {
      await stop();
      throw error;
    });
    context.diagnostic(JSON.stringify(result));
    assert.ok(result.sent > 0 && result.failed <= maxFailures, JSON.stringify(result));
    assert.deepEqual(await proxyPids(), pids, "the proxies keep running");
  }

  describe("a pair with keepalived and HAProxy", { skip }, () => {
    before(async () => {
      client = await lab().startClient("client");
      cluster = await SystemdCluster.boot(lab(), 2);
      copyKeepalived(join(cluster.sharedDirectory, "keepalived"));
      for (const node of cluster.nodes) {
        await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
        await node.writeFile("/etc/keepalived/keepalived.conf", "include conf.d/*.conf\n");
        await node.writeFile("/etc/keepalived/conf.d/site.conf", INSTANCE);
      }
      await onBoth(INSTALL);
      await Promise.all(cluster.nodes.map((node) => node.installPackage()));
      await eventually("keepalived has elected lb1", async () => assert.equal(await holders(), "1 0"));
    });

    test("the cluster is created with the nodes' own addresses", async () => {
      const first = cluster.node("lb1");
      const second = cluster.node("lb2");
      const refused = await first.command("crm", "cluster", "init", "--yes", "--interface", ADDRESS);
      assert.match(refused.stderr, /is a virtual address of keepalived/);
      await first.sh("ip address add 198.18.0.77/32 dev eth0");
      const output = await first.sh(`crm cluster init --yes --timing ${LONG_TOKEN}`);
      await second.sh(/^crm cluster join .*/m.exec(output)?.[0] ?? "false");
      const { state } = await cluster.waitUntilSettled();
      assert.deepEqual(state.membership.nodes.lb1?.addresses, first.machine.addresses);
    });

    test("nothing changes without consent", async () => {
      await expectCrm(
        "setup from-keepalived --dry-run",
        0,
        /Adopt 198.18.0.100 on lb1.*\+ serve 198.18.0.100.*Impact:\n {2}(no other service is affected|the prediction finds no interruption).*dry run/s,
      );
      await expectCrm("setup from-keepalived", 107, /confirmation required/);
      await expectCrm("setup to-keepalived --yes", 107, /has not taken over/);
      await expectKeepalived();
    });

    test("the plan shows the commands, and a configuration that another user can change is refused", async () => {
      const lb1 = cluster.node("lb1");
      const plan = "setup from-keepalived --dry-run";
      await lb1.sh("chown nobody /etc/haproxy/haproxy.cfg");
      await expectCrm(plan, 0, /lb1: warning: .*haproxy.cfg.*Adopt haproxy.service on lb1/s);
      await lb1.sh("chown root /etc/haproxy/haproxy.cfg");
      await expectCrm(
        `${plan} --proxy none`,
        0,
        /or else root: \/usr\/bin\/systemctl is-active --quiet haproxy\n.*lb1, to restore keepalived, as root: systemctl start keepalived.service/,
      );
      await lb1.sh("chmod o+w /etc/keepalived/conf.d");
      await expectCrm(
        "setup from-keepalived --yes --force",
        107,
        /lb1.*another user can change \/etc\/keepalived\/conf.d:/,
      );
      await lb1.sh("chmod o-w /etc/keepalived/conf.d");
    });

    test("a keepalived in a container is recognized", async () => {
      const lb1 = cluster.node("lb1");
      // Without --dont-fork, it would end with the first process of the namespace.
      const script =
        "mount -t tmpfs tmpfs /run; : >/run/empty.conf; exec keepalived --dont-fork --all -f /run/empty.conf";
      await lb1.sh(`systemd-run --unit container -p KillSignal=SIGKILL unshare --pid --mount --fork sh -c '${script}'`);
      await eventually("the takeover is refused", async () => {
        const { stderr } = await crm("setup from-keepalived --dry-run");
        assert.match(stderr, /on lb1 runs in a container.*copy \/proc\/\d+\/root\/run\/empty.conf/);
      }).finally(() => lb1.sh("systemctl stop container"));
    });

    test("a failed check rolls the takeover back", async (context) => {
      // The running HAProxy keeps a port that its file no longer has.
      const lb1 = cluster.node("lb1");
      await lb1.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG.replace("bind :80", "bind :80,:81"));
      // The start of a process is known only in clock ticks, so an edit that follows at once would count as loaded.
      await lb1.sh("systemctl restart haproxy; sleep 0.2");
      await lb1.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
      await expectKeepalived();
      await underLoad(context, WAY_BACK, async () => {
        const output = /loads the newer \S+haproxy.cfg.*no longer listens on 0.0.0.0:81.*was rolled back/s;
        await expectCrm("setup from-keepalived --yes", 1, output);
        await expectKeepalived();
      });
    });

    test("the takeover fails no request, and ends in the set-up of `crm setup load-balancer`", async (context) => {
      await underLoad(context, TAKEOVER, () => expectCrm("setup from-keepalived --yes", 0, /lb1 serves 198.18.0.100/));
      assert.deepEqual(await units(), Array(2).fill("disabled enabled\ninactive active"));
      await expectCrm(`setup load-balancer --vip ${ADDRESS}/24 --nic eth0 --proxy haproxy`, 0, /already up to date/);
      await expectCrm("file add /etc/haproxy/haproxy.cfg --resource lb-proxy --yes", 0, /./);
      await expectCrm("backend disable app/one --force", 0, /./);
    });

    test("the way back restores keepalived", async (context) => {
      await expectCrm("setup to-keepalived --dry-run", 0, /- serve 198.18.0.100.*dry run/s);
      await underLoad(context, WAY_BACK, async () => {
        await expectCrm("setup to-keepalived --yes", 0, /keepalived has 198.18.0.100 on/);
        await expectKeepalived();
      });
    });

    test("a unit with another name and two files is adopted", async (context) => {
      await onBoth(`systemctl disable --now haproxy
        echo 'backend more' >/etc/haproxy/more.cfg
        sed '/^ExecStart=/s|$| -f /etc/haproxy/more.cfg|' /usr/lib/systemd/system/haproxy.service >/etc/systemd/system/edge.service
        sed -i 's|script ".*"|script "/usr/bin/pgrep haproxy"|' /etc/keepalived/conf.d/site.conf
        systemctl daemon-reload; systemctl enable --now edge; systemctl restart keepalived`);
      await eventually("keepalived has elected lb1", async () => assert.equal(await holders(), "1 0"));
      await underLoad(context, TAKEOVER, () => expectCrm("setup from-keepalived --yes", 0, /Adopt edge.service/));
    });

    test("the way back starts the unit on a node in standby", async () => {
      await expectCrm("--wait --yes node standby lb2", 0, /^/);
      await expectCrm("setup to-keepalived --yes", 0, /keepalived has 198.18.0.100 on/);
      assert.deepEqual(await onBoth("systemctl is-active edge"), ["active", "active"]);
    });
  });
});
