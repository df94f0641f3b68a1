/** The habits of a host and its administrator, which must work with every proxy that the cluster runs in a unit. */
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { SystemdNode } from "../../../../lab/systemd/node.js";
import { eventually } from "../../support/eventually.js";
import { type Cases, issueCertificate, type Pair, VIP } from "./pair.js";

/** Longer than a stop waits for requests on a node that drains no address, and than nginx's TimeoutStopSec. */
const BEYOND_GRACEFUL_STOP_MS = 7000;
/** Two of the pair's readiness intervals, after which the status shows any warning about the unit. */
const BEYOND_READINESS_TEST_MS = 6000;

const SANDBOX = `ProtectSystem=full
ProtectHome=yes
PrivateTmp=yes
NoNewPrivileges=yes
LimitNPROC=4321
ExecStartPre=/bin/touch /run/prepared`;

export const EVERYDAY_CASES: Cases = {
  async "systemctl reload fails no request, and the status and the journal show it"(pair, holder) {
    await pair.withoutFailedRequest(async () => {
      await pair.editSite(holder);
      await holder.sh(`systemctl reload ${pair.unit}`);
      await pair.expectEditServed(holder);
      await pair.expectOutput(holder, "grep -rhs --include '*lb-proxy*.active' edition /run", /edition-[^0]/);
    });
    assert.match(await holder.sh(`systemctl status ${pair.unit}`), /active \(running\)/);
    assert.match(await holder.journalctl("-u", pair.unit), /Reloaded /);
  },

  async "systemctl restart counts no failure"(pair, holder) {
    await holder.sh(`systemctl restart ${pair.unit}`);
  },

  async "the warning about a certificate stays until the renewal hook has reloaded the proxy"(pair, holder) {
    const showServed = "curl -skv https://127.0.0.1";
    await pair.withoutFailedRequest(async () => {
      await holder.sh(`${issueCertificate("expiring", 3)}; systemctl reload ${pair.unit}`);
      await pair.expectOutput(holder, showServed, /CN=expiring/);
      await pair.expectStatus(/site\.pem expires on .*renew it/);
      await holder.sh(issueCertificate("renewed", 90));
      // The agent knows the old certificate only if it has read the file between the reload and the renewal.
      await pair
        .expectStatus(/still serves the old certificate|site\.pem has changed on \S+ and is not loaded/)
        .finally(() => holder.sh(`systemctl reload ${pair.unit}`));
      await pair.expectOutput(holder, showServed, /CN=renewed/);
    });
  },

  async "a crash moves the address, and counts as a failure"(pair, holder) {
    // On a stalled machine, systemd could otherwise repair the crash before the cluster has seen it.
    await pair.withDropIn(holder, "RestartSec=3", async () => {
      await holder.sh(`systemctl kill --kill-whom=main --signal=KILL ${pair.unit}`);
      await pair.waitForMoveFrom(holder);
      await eventually("it is counted", async () => assert.deepEqual(await pair.nodesWithFailCount(), [holder.name]));
      await pair.expectOutput(holder, `systemctl is-active ${pair.unit}`, /^active/);
    });
    await pair.cluster.waitUntilSettled();
    await pair.crm("--wait resource cleanup");
  },

  async "a standby keeps a long connection beyond TimeoutStopSec, and then stops the unit"(pair, holder) {
    await pair.withDropIn(holder, "TimeoutStopSec=5", async () => {
      await drainAndReturn(pair, holder);
      assert.match(await holder.sh(`systemctl show --property TimeoutStopUSec ${pair.unit}`), /=5s$/m);
    });
  },
};

export const OCCASIONAL_CASES: Cases = {
  async "an edited file is reported, and then reloaded through the unit"(pair, holder) {
    await pair.withoutFailedRequest(async () => {
      await pair.editSite(holder);
      await pair.expectStatus(/not\s+loaded\s+\(valid\)/);
      await pair.crm(`resource reload lb-proxy ${holder.name}`);
      await pair.expectEditServed(holder);
    });
  },

  "a slow restart moves the address, and counts no failure": restartSlowly,

  async "logrotate fails no request, and later requests are logged"(pair, holder) {
    const { accessLog } = pair.proxy;
    await pair.withoutFailedRequest(() => holder.sh(`logrotate --force /etc/logrotate.d/${pair.unit}`));
    if (accessLog) await holder.sh(`test -s ${accessLog}.1`);
    const readLog = accessLog ? `cat ${accessLog}` : `journalctl -n 500 -u ${pair.unit}`;
    await pair.expectOutput(holder, `curl -s 127.0.0.1/rotated; ${readLog} | grep rotated`, /GET \/rotated/);
  },

  async "reinstalling the package replaces the running program, and counts no failure"(pair, holder) {
    await holder.sh(`dpkg --install /var/cache/apt/archives/${pair.unit}_*.deb`);
    // The link to the previous program ends with "(deleted)".
    const showProgram = `readlink /proc/$(systemctl show --value --property MainPID ${pair.unit})/exe`;
    await pair.expectOutput(holder, showProgram, /^\/usr\/sbin\/\w+\n$/);
  },

  async "the cluster starts the proxy in the unit's sandbox"(pair, holder) {
    await pair.withDropIn(holder, SANDBOX, async () => {
      await restartAndReloadByCluster(pair, holder);
      await holder.sh("test -e /run/prepared");
      assert.match(await readMainProcess(pair, holder, "status"), /NoNewPrivs:\s+1/);
      assert.match(await readMainProcess(pair, holder, "limits"), /Max processes\s+4321/);
    });
  },

  async "a restart of the daemon fails no request"(pair, holder) {
    const pids = await pair.mainPids();
    await pair.withoutFailedRequest(async () => {
      await holder.sh("systemctl restart quorated");
      await pair.waitUntilHealthy();
    });
    assert.deepEqual(await pair.mainPids(), pids);
  },

  async "a draining proxy is restarted if the daemon dies after its ban has ended"(pair, holder) {
    const interruptStop = async () => {
      const oldPid = (await holder.sh(`systemctl show --value --property MainPID ${pair.unit}`)).trim();
      await pair.crm(`resource ban lb-proxies ${holder.name}`);
      await pair.expectOutput(holder, "ss -Hltn sport = 80 | wc -l", /^0/);
      await pair.crm("resource clear lb-proxies");
      await holder.sh("systemctl kill --kill-whom=main --signal=KILL quorated");
      // A listener alone proves no restart, because `nginx -t` opens one for a moment.
      await pair.expectOutput(holder, `test -e /proc/${oldPid} || echo gone`, /gone/);
      await pair.expectOutput(holder, "ss -Hltn sport = 80 | wc -l", /^[1-9]/);
    };
    await assert.rejects(pair.withLongConnection(interruptStop), /the long connection was closed/);
    await pair.crm("--wait resource cleanup");
  },

  async "a reboot of the holder fails no request, and the unit starts only once"(pair, holder) {
    await pair.withoutFailedRequest(async () => {
      await holder.reboot();
      await pair.waitUntilHealthy();
    });
    assert.equal((await holder.journalctl("--boot", "-u", pair.unit)).match(/: Started /g)?.length, 1);
  },

  async "crm file push works after a reload from outside, and refuses an invalid file"(pair, holder) {
    const { siteFile } = pair.proxy;
    await pair
      .withoutFailedRequest(async () => {
        const text = await holder.sh(`cat ${siteFile}`);
        for (const node of pair.cluster.nodes) await node.writeFile(siteFile, text);
        await holder.sh(`crm file add ${siteFile} --resource lb-proxy --yes`);
        await pair.onBoth(`systemctl reload ${pair.unit}`);
        await pair.editSite(holder);
        await holder.sh(`crm file push ${siteFile} --yes`);
        for (const node of pair.cluster.nodes) await pair.expectEditServed(node);
        await holder.writeFile("/root/invalid", `${text}\nnonsense;\n`);
        await assert.rejects(holder.sh(`crm file push ${siteFile} --from /root/invalid --yes`), /nonsense/);
        // The canary test sends Apache no request.
        if (pair.proxy.agent === "httpd") return;
        await holder.writeFile("/root/wrong", text.replace(/(198\.18\.[\d.]+):\d+/g, "$1:9"));
        await assert.rejects(holder.sh(`crm file push ${siteFile} --from /root/wrong --yes`), /with the new files/);
      })
      .finally(() => pair.crm(`file remove ${siteFile} --yes`));
  },
};

/** For the proxies whose stop is resumable. */
export const RESUMPTION_CASES: Cases = {
  async "the end of a standby keeps the draining proxy and its connection, and loads changed files"(pair, holder) {
    const pids = await pair.mainPids();
    const returnDuringDrain = async () => {
      await pair.crm(`node standby ${holder.name}`);
      await pair.expectOutput(holder, "crm_attribute -l reboot -n resumable-stop.lb-proxy -G", /value=1/);
      await pair.editSite(holder);
      await pair.crm(`--wait node online ${holder.name}`);
      await pair.expectEditServed(holder);
    };
    await pair.withoutFailedRequest(() => pair.withLongConnection(returnDuringDrain));
    assert.deepEqual(await pair.mainPids(), pids);
    assert.notEqual((await pair.holder()).name, holder.name);
  },

  async "a draining proxy is kept if the daemon dies as the standby ends"(pair, holder) {
    const pids = await pair.mainPids();
    await pair.withLongConnection(async () => {
      await pair.crm(`node standby ${holder.name}`);
      await pair.expectOutput(holder, "crm_attribute -l reboot -n resumable-stop.lb-proxy -G", /value=1/);
      await holder.sh(`crm node online ${holder.name}; systemctl kill --kill-whom=main --signal=KILL quorated`);
      await pair.waitUntilHealthy();
    });
    assert.deepEqual(await pair.mainPids(), pids);
  },
};

/** For the proxies that `crm setup` offers. */
export const SETUP_CASES: Cases = {
  async "with a health check, neither a fast nor a slow restart counts a failure"(pair, holder) {
    await pair.crm(`setup load-balancer --vip ${VIP} --check http://127.0.0.1/health --yes`);
    await holder.sh(`systemctl restart ${pair.unit}`);
    await pair.waitUntilHealthy();
    await restartSlowly(pair, await pair.holder());
  },
};

/** These change the owners of files for good. */
export const LAST_CASES: Cases = {
  async "a unit with User= runs without root"(pair, holder) {
    await holder.sh("chmod -R a+rX /etc/ssl/private");
    // The drop-in stays. Without it, root would write to the user's directories, and the status would rightly warn of that.
    await pair.addDropIn(holder, `${pair.proxy.withoutRoot}\nAmbientCapabilities=CAP_NET_BIND_SERVICE`);
    await restartAndReloadByCluster(pair, holder);
    assert.match(await readMainProcess(pair, holder, "status"), /^Uid:\s+[1-9]/m);
    await delay(BEYOND_READINESS_TEST_MS);
  },
};

/** Puts the holder in standby and back. `prepare` runs first, once a long connection is open. */
export async function drainAndReturn(pair: Pair, holder: SystemdNode, prepare?: () => Promise<void>): Promise<void> {
  const drain = async () => {
    await pair.withLongConnection(async () => {
      await prepare?.();
      await pair.crm(`node standby ${holder.name}`);
      await pair.waitForMoveFrom(holder);
      await delay(BEYOND_GRACEFUL_STOP_MS);
    });
    await pair.cluster.waitUntilSettled();
    await pair.expectOutput(holder, `systemctl is-active ${pair.unit}`, /^inactive/);
  };
  await pair.withoutFailedRequest(drain).finally(() => pair.crm(`--wait node online ${holder.name}`));
}

/** The restart lasts until the address has moved. */
async function restartSlowly(pair: Pair, holder: SystemdNode): Promise<void> {
  await pair.withDropIn(holder, "ExecStartPre=/bin/sh -c 'while [ -e /run/hold ]; do sleep 0.2; done'", async () => {
    await Promise.all([
      holder.sh(`touch /run/hold; systemctl restart ${pair.unit}`),
      pair.waitForMoveFrom(holder).finally(() => holder.sh("rm /run/hold")),
    ]);
  });
}

export async function restartAndReloadByCluster(pair: Pair, node: SystemdNode): Promise<void> {
  await pair.withoutFailedRequest(async () => {
    await pair.crm(`--wait node standby ${node.name}`);
    await pair.expectOutput(node, `systemctl is-active ${pair.unit}`, /^(inactive|failed)/);
    await pair.crm(`--wait node online ${node.name}`);
    await pair.editSite(node);
    await pair.crm("resource reload lb-proxy");
    await pair.expectEditServed(node);
  });
}

function readMainProcess({ unit }: Pair, node: SystemdNode, file: string): Promise<string> {
  return node.sh(`cat /proc/$(systemctl show --value --property MainPID ${unit})/${file}`);
}
