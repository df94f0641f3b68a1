/** Two nodes under real systemd that run a proxy in Debian's unit, and a client that sends requests all the time. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { activeNode } from "../../../../lab/cluster/running-cluster.js";
import { monotonicMs } from "../../../../lab/common/monotonic.js";
import type { Lab } from "../../../../lab/lab.js";
import type { ProbeResult } from "../../../../lab/measure/probe-result.js";
import type { Prober } from "../../../../lab/measure/prober.js";
import type { Machine } from "../../../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../../lab/systemd/node.js";
import { eventually } from "../../support/eventually.js";
import { openLabForFile } from "../../support/in-lab.js";
import { inSystemdLab } from "../../support/in-systemd-lab.js";
import { CERTIFICATE, type DebianProxy } from "./proxies.js";

export const VIP = "198.18.0.100";

/** By title. `holder` has the address when the case begins. */
export type Cases = Readonly<Record<string, (pair: Pair, holder: SystemdNode) => Promise<void>>>;

/** Has a pair adopt the running proxy, and runs the cases on it in order. None may leave a fail count. */
export function testProxyUnit(url: string, proxy: DebianProxy, cases: Cases): Promise<void> {
  const defineTests = () => {
    const lab = openLabForFile();
    let pair: Pair;
    before(async () => {
      pair = await Pair.boot(lab(), proxy);
    });

    test("the running unit is adopted, and stays enabled", async () => {
      const pids = await pair.mainPids();
      await pair.setUp();
      await pair.waitUntilHealthy();
      assert.deepEqual(await pair.mainPids(), pids);
      await pair.onBoth(`systemctl is-enabled ${proxy.unit}`);
    });

    for (const [title, run] of Object.entries(cases)) test(title, () => pair.runCase(run));
  };
  return inSystemdLab(url, () => void describe(`${proxy.unit}.service`, defineTests), { image: "services" });
}

/** Returns a script that replaces the site's certificate. */
export function issueCertificate(name: string, days: number): string {
  return `openssl req -x509 -nodes -newkey ed25519 -subj /CN=${name} -days ${days} -keyout - >${CERTIFICATE}.new
    mv ${CERTIFICATE}.new ${CERTIFICATE}`;
}

export class Pair {
  readonly unit: string;
  private edition = 0;

  private constructor(
    readonly proxy: DebianProxy,
    readonly cluster: SystemdCluster,
    readonly client: Machine,
    private readonly prober: Prober,
  ) {
    this.unit = proxy.unit;
  }

  static async boot(lab: Lab, proxy: DebianProxy): Promise<Pair> {
    const web1 = await lab.startWebServer("web1");
    const web2 = await lab.startWebServer("web2");
    const client = await lab.startClient("client");
    const cluster = await SystemdCluster.boot(lab, 2);
    const script = `${proxy.preparation}
      cat >>${proxy.siteFile}
      ${issueCertificate("first", 90)}
      systemctl enable ${proxy.unit}; systemctl restart ${proxy.unit}`;
    await Promise.all(cluster.nodes.map((node) => node.sh(script, proxy.site(web1.endpoint, web2.endpoint))));
    await cluster.form();
    const prober = lab.startProber({ machine: client, host: VIP, port: 80, rate: 40, timeoutMs: 10_000 });
    return new Pair(proxy, cluster, client, prober);
  }

  /** `crm setup` does not offer Apache, which gets the same resources by hand. */
  async setUp(): Promise<void> {
    const { agent } = this.proxy;
    await this.crm("--yes configure property two-node-mode=auto readiness-check-interval=3s");
    if (agent !== "httpd") await this.crm(`setup load-balancer --vip ${VIP} --proxy ${agent} --yes`);
    else
      await this.cluster.configure(`primitive lb-proxy ocf:quorate:httpd
        primitive lb-vip ocf:quorate:vip params ip=${VIP} meta resource-stickiness=100
        clone lb-proxies lb-proxy
        colocation lb-vip-with-proxy inf: lb-vip lb-proxies
        order lb-vip-after-proxy Mandatory: lb-proxies lb-vip`);
  }

  async runCase(run: Cases[string]): Promise<void> {
    const since = `--since=@${Math.floor(Date.now() / 1000)}`;
    const holder = await this.holder();
    try {
      await run(this, holder);
      await this.cluster.waitUntilSettled();
      assert.deepEqual(await this.nodesWithFailCount(), []);
      await this.waitUntilHealthy();
    } catch (error) {
      const journal = await holder.sh(`journalctl ${since} -u quorate* -u ${this.unit} | grep -v GET | tail -n 40`);
      await holder.sh("crm resource cleanup || true");
      assert.fail(`${error instanceof Error ? error.stack : error}\n${journal}`);
    }
  }

  crm(command: string): Promise<string> {
    return this.cluster.node("lb1").sh(`crm ${command} 2>&1`);
  }

  onBoth(script: string): Promise<string[]> {
    return Promise.all(this.cluster.nodes.map((node) => node.sh(script)));
  }

  mainPids(): Promise<string[]> {
    return this.onBoth(`systemctl show --value --property MainPID ${this.unit}`);
  }

  async holder(): Promise<SystemdNode> {
    const status = await this.cluster.waitFor("the address is up", (model) => Boolean(activeNode(model, "lb-vip")));
    return this.cluster.node(activeNode(status, "lb-vip") ?? "");
  }

  waitForMoveFrom({ name }: SystemdNode): Promise<void> {
    return eventually(`the address leaves ${name}`, async () => assert.notEqual((await this.holder()).name, name));
  }

  async nodesWithFailCount(): Promise<string[]> {
    const { state } = await this.cluster.waitFor("a DC", () => true);
    return Object.entries(state.status.nodes)
      .filter(([, { attributes }]) => Object.keys(attributes).some((name) => name.startsWith("fail-count-")))
      .map(([name]) => name);
  }

  /** Waits until the agents watch the units' main processes, the client is served, and the status has no warning. */
  async waitUntilHealthy(): Promise<void> {
    const mainPid = `$(systemctl show --value --property MainPID ${this.unit})`;
    const isWatched = `grep -rqs --include '*lb-proxy*.process' "^${mainPid} " /run && echo watched`;
    for (const node of this.cluster.nodes) await this.expectOutput(node, isWatched, /watched/);
    await this.cluster.waitUntilSettled();
    await this.expectOutput(this.cluster.node("lb1"), "crm_mon -s", /^CLUSTER OK/);
    await this.waitUntilServed();
  }

  expectOutput(node: SystemdNode, script: string, pattern: RegExp): Promise<void> {
    return eventually(`${script} on ${node.name} prints ${pattern}`, async () =>
      assert.match(await node.sh(`(${script}) 2>&1 || true`), pattern),
    );
  }

  expectStatus(pattern: RegExp): Promise<void> {
    return this.expectOutput(this.cluster.node("lb1"), "crm status full", pattern);
  }

  /** Changes a response header in the node's file. */
  async editSite(node: SystemdNode): Promise<void> {
    await node.sh(`sed -i 's/edition-[0-9]*/edition-${++this.edition}/' ${this.proxy.siteFile}`);
  }

  expectEditServed(node: SystemdNode): Promise<void> {
    return this.expectOutput(node, "curl -sI 127.0.0.1", new RegExp(`edition-${this.edition}\\b`));
  }

  /** Returns the path of a new drop-in, which gives the node's unit further settings in its [Service] section. */
  async addDropIn(node: SystemdNode, settings: string): Promise<string> {
    const file = `/etc/systemd/system/${this.unit}.service.d/test.conf`;
    await node.writeFile(file, `[Service]\n${settings}\n`);
    await node.sh("systemctl daemon-reload");
    return file;
  }

  /** Runs the action while the node's unit has further settings in its [Service] section. */
  async withDropIn(node: SystemdNode, settings: string, action: () => Promise<void>): Promise<void> {
    const file = await this.addDropIn(node, settings);
    await action().finally(() => node.sh(`rm ${file}; systemctl daemon-reload`));
  }

  /** Returns the client's requests during the action, and asserts that none has failed. */
  async withoutFailedRequest(action: () => Promise<unknown>): Promise<readonly ProbeResult[]> {
    const fromMs = monotonicMs();
    await action();
    await this.waitUntilServed();
    const results = this.prober.endedSince(fromMs).filter(({ sentMs }) => sentMs >= fromMs);
    const errors = results.flatMap(({ error }) => error ?? []);
    assert.deepEqual(errors, []);
    return results;
  }

  /** Asserts that a response which begins before the action is still arriving after it. */
  async withLongConnection(action: () => Promise<void>): Promise<void> {
    const curl = this.client.spawn(["curl", "-sN", `http://${VIP}/stream`], ["ignore", "pipe", "inherit"]);
    let chunks = 0;
    curl.stdout?.on("data", () => chunks++);
    const expectMore = async () => {
      const expected = chunks + 3;
      await eventually("the response continues", () => assert.ok(chunks >= expected || curl.exitCode !== null));
      assert.equal(curl.exitCode, null, "the long connection was closed");
    };
    try {
      await expectMore();
      await action();
      await expectMore();
    } finally {
      curl.stdout?.destroy();
    }
  }

  private async waitUntilServed(): Promise<void> {
    assert.ok(await this.prober.firstSuccess(monotonicMs() + 300, 60_000), "the client is served");
  }
}
