// Tags: nightly, timed
/**
 * Causes outages and does planned work on three packaged nodes that run all three jobs, with the default timing. Prints
 * each mail with its delay. It takes about ten minutes.
 */
import assert from "node:assert/strict";
import { before, describe, type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { MailServer } from "../../../lab/services/mail-server.js";
import type { WebServer } from "../../../lab/services/web-server.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

/** Longer than any warning needs to be reported. */
const PAUSE_MS = 20_000;
/** The end of a problem that has come back several times is reported after five minutes. */
const TIMEOUT_MS = 400_000;
const CERTIFICATE = "/etc/haproxy/site.pem";
const BLOCK =
  "nft add table inet wall; nft add chain inet wall in '{ type filter hook input priority 0; }'; nft add rule inet wall in tcp dport '{ 80, 443 }' drop";

const install = (server: string) => `
install -m 600 /lab/site.pem ${CERTIFICATE}
printf '%s\\n' 'frontend www' ' bind :80' ' bind :443 ssl crt ${CERTIFICATE}' ' default_backend app' 'backend app' \\
  ' server web1 ${server} check inter 1s' >>/etc/haproxy/haproxy.cfg
for unit in api:4000 shop:3000; do
  printf 'frontend page\\n timeout client 10s\\n bind :%s\\n' \${unit#*:} >/etc/\${unit%:*}.cfg
  printf '[Service]\\nExecStart=/usr/sbin/haproxy -f /etc/%s.cfg\\n[Install]\\nWantedBy=multi-user.target\\n' \${unit%:*} >/etc/systemd/system/\${unit%:*}.service
done
systemctl daemon-reload; systemctl restart haproxy; systemctl enable --now api`;

const makeCertificate = (lifetime: string) =>
  `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=www.example.com -keyout - -out - -not_after $(date -u -d '+${lifetime}' +%Y%m%d%H%M%SZ) 2>/dev/null >/lab/site.pem`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let mail: MailServer;
  let web: WebServer;

  const sh = (name: string, script: string) => cluster.node(name).sh(script);
  const onAll = (script: string) => Promise.all(cluster.nodes.map((node) => node.sh(script)));
  const pushCertificate = (lifetime: string) =>
    sh("lb1", `${makeCertificate(lifetime)}; crm --force file push ${CERTIFICATE} --from /lab/site.pem`);

  /** Returns a function that prints the mails that have arrived since this call, and returns their subjects. */
  function watchMail(context: TestContext, label: string, start = monotonicMs()) {
    const first = mail.mails.length;
    const subjects = () => mail.subjects.slice(first);
    const print = () => {
      const seconds = (index: number) => (((mail.arrivals[first + index] ?? 0) - start) / 1000).toFixed(1);
      for (const [index, subject] of subjects().entries())
        console.log(`${context.name}, ${label}: +${seconds(index)} s ${subject}`);
    };
    return { subjects, print };
  }

  function outage(
    name: string,
    expected: RegExp,
    cause: (holder: string) => Promise<unknown>,
    repair: (holder: string) => Promise<unknown>,
    address = "lb-vip",
  ) {
    test(name, async (context) => {
      const holder = await cluster.waitUntilActive(address);
      const fault = watchMail(context, "fault");
      await cause(holder);
      const isReported = () => assert.match(fault.subjects().join("\n"), expected);
      await eventually("the alarm", isReported, TIMEOUT_MS).finally(fault.print);
      const end = watchMail(context, "repair");
      await repair(holder);
      await cluster.waitUntilSettled();
      await cluster.crm("resource", "cleanup");
      const isWell = () => assert.match(end.subjects().at(-1) ?? "", /\] OK: /);
      await eventually("all is well", isWell, TIMEOUT_MS).finally(end.print);
    });
  }

  function plannedWork(name: string, work: (holder: string) => Promise<unknown>) {
    test(name, async (context) => {
      const watch = watchMail(context, "planned");
      await work(await cluster.waitUntilActive("lb-vip"));
      await cluster.waitUntilSettled();
      await delay(PAUSE_MS);
      watch.print();
      assert.deepEqual(watch.subjects(), []);
    });
  }

  describe("three nodes with a mail alert", () => {
    before(async () => {
      web = await lab().startWebServer("web1");
      const receiver = await lab().startClient("mail");
      mail = await MailServer.start(receiver, 25);
      cluster = await SystemdCluster.boot(lab());
      await sh("lb1", makeCertificate("90 days"));
      await onAll(install(web.endpoint));
      await cluster.form(TIMING_PROFILES.default);
      await sh(
        "lb1",
        `
        crm --yes setup load-balancer --vip 198.18.0.100 --proxy haproxy
        crm --yes setup address --name api --vip 198.18.0.101 --check tcp://127.0.0.1:4000
        crm --yes setup service --name shop --vip 198.18.0.102 --unit shop --may-run-twice
        crm --yes file add --resource lb`,
      );
      await eventually("the cluster is healthy", async () =>
        assert.match(await sh("lb1", "crm_mon -s || :"), /^CLUSTER OK/),
      );
      await sh("lb1", `crm alert mail ops@example.com --smtp-server ${receiver.address}`);
    });

    plannedWork("a move", async (holder) => {
      await sh(holder, `crm --wait resource move lb ${holder === "lb1" ? "lb2" : "lb1"}`);
    });
    plannedWork("standby, with the node's own service stopped", async (holder) => {
      await sh(holder, `crm --wait node standby ${holder}; systemctl stop api`);
      await delay(PAUSE_MS);
      await sh(holder, `systemctl start api; crm --wait node online ${holder}`);
    });
    plannedWork("a reboot of the holder", async (holder) => {
      await cluster.node(holder).powerOff();
      await delay(PAUSE_MS);
      await cluster.node(holder).powerOn();
    });
    plannedWork("an edit of haproxy.cfg, and its rollout", async (holder) => {
      await sh(holder, "echo ' retries 2' >>/etc/haproxy/haproxy.cfg");
      await delay(PAUSE_MS);
      await sh(holder, "crm file push");
    });
    plannedWork("an upgrade of all nodes in maintenance mode", async (holder) => {
      await sh(holder, "crm maintenance on");
      for (const node of cluster.nodes) await node.installPackage();
      await delay(PAUSE_MS);
      await sh(holder, "crm maintenance off");
    });

    outage(
      "the holder loses power",
      /failed over/,
      (holder) => cluster.node(holder).machine.cutPower(),
      (holder) => cluster.node(holder).powerOn(),
    );
    outage(
      "the last backend server dies",
      /CRITICAL: lb is down: no server is up in backend app/,
      () => web.machine.cutPower(),
      () => web.machine.powerOn(),
    );
    outage(
      "HAProxy cannot run on any node",
      /CRITICAL: lb is down/,
      () =>
        onAll(
          "cp /etc/haproxy/haproxy.cfg /root; echo misspelt >>/etc/haproxy/haproxy.cfg; systemctl kill -s KILL haproxy",
        ),
      () => onAll("cp /root/haproxy.cfg /etc/haproxy"),
    );
    outage(
      "all firewalls block the ports",
      /CRITICAL: lb is down/,
      () => onAll(BLOCK),
      () => onAll("nft delete table inet wall"),
    );
    outage(
      "the own service stops on all nodes",
      /CRITICAL: api is down/,
      () => onAll("systemctl stop api"),
      () => onAll("systemctl start api"),
    );
    outage(
      "the own service stops on the holder",
      /WARNING: api has failed over/,
      (holder) => sh(holder, "systemctl stop api"),
      (holder) => sh(holder, "systemctl start api"),
      "api-vip",
    );
    outage(
      "the unit crashes",
      /WARNING: shop (was restarted|has failed over)/,
      (holder) => sh(holder, "systemctl kill -s KILL shop"),
      async () => undefined,
      "shop-vip",
    );
    outage(
      "the holder's cable is pulled",
      /failed over/,
      (holder) => lab().network.unplug(cluster.node(holder).machine.port(0)),
      (holder) => lab().network.plug(cluster.node(holder).machine.port(0)),
    );
    outage(
      "two nodes lose power",
      /CRITICAL: .*lb1 has no quorum/,
      () => Promise.all(["lb2", "lb3"].map((name) => cluster.node(name).machine.cutPower())),
      () => Promise.all(["lb2", "lb3"].map((name) => cluster.node(name).powerOn())),
    );
    // The delay includes the rollout, and the 30 s until the expiry.
    outage(
      "the certificate expires",
      /CRITICAL: lb is .*expired/,
      () => pushCertificate("30 sec"),
      () => pushCertificate("90 days"),
    );
    outage(
      "a standby's firewall blocks the ports",
      /WARNING: lb.* would lose/,
      (holder) => sh(holder === "lb1" ? "lb2" : "lb1", BLOCK),
      (holder) => sh(holder === "lb1" ? "lb2" : "lb1", "nft delete table inet wall"),
    );
  });
});
