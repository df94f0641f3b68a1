/**
 * `node freeze-cluster.js COMMIT OUTPUT`: runs the package of a release on three nodes with systemd, works with it as an
 * administrator would, and saves what it has stored. `npm run fixtures` calls this.
 */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Lab } from "../../lab/lab.js";
import { insideLab, runIsolated } from "../../lab/namespaces/isolation.js";
import { prepareSystemdLab } from "../../lab/systemd/host.js";
import type { SystemdNode } from "../../lab/systemd/node.js";
import { eventually } from "../lab/support/eventually.js";
import { FROZEN_CLUSTER } from "./frozen-cluster.js";
import { FIRST_RELEASE, packageOf, RELEASES, type Release } from "./releases.js";
import { JOBS, NODE_FILE, PROXY_FILE, startThreeJobs, type ThreeJobs, waitUntilHealthy } from "./three-jobs.js";

const [commit = "", output = ""] = process.argv.slice(2);
const release = RELEASES.find((each) => each.commit === commit) ?? assert.fail(`${commit} is no release`);

/** Uses what only some releases have. */
async function useOwnFeatures(node: SystemdNode, release: Release): Promise<void> {
  if (release === FIRST_RELEASE) await node.sh("crm --wait resource param lb-proxy set watch_conf false");
  else await node.sh(`crm alert webhook http://127.0.0.1:${JOBS[1].port}/`);
}

async function administer(jobs: ThreeJobs): Promise<void> {
  const { cluster } = jobs;
  const node = cluster.node("lb1");
  await node.sh(`cp ${NODE_FILE} /etc/quorate/${FROZEN_CLUSTER.replacedNodeFile}`);
  for (const each of cluster.nodes) await each.sh(`echo '  properties: { dc-deadtime: 61s }' >>${NODE_FILE}`);
  await node.sh(`crm --yes configure apply ${NODE_FILE}`);
  await useOwnFeatures(node, release);
  await node.sh(`crm --yes file add ${PROXY_FILE} --resource lb-proxy
    echo '# edited' >>${PROXY_FILE}
    crm --yes file push ${PROXY_FILE}
    sed -i 's/:${JOBS[1].port}/:9/' ${PROXY_FILE}`);
  await assert.rejects(node.sh(`crm file push ${PROXY_FILE}`), /rolled back/);
  await node.sh(`crm --yes file restore ${PROXY_FILE}`);
  await waitUntilHealthy(jobs);
  await node.sh(`crm --yes --wait resource move app lb1 || crm resource locate app-vip | grep lb1`);
  await waitUntilHealthy(jobs);
}

/** Lets lb3 miss a rotation of the key, and learn of it. */
async function retireKey({ cluster }: ThreeJobs): Promise<void> {
  const node = cluster.node("lb3");
  await node.sh("crm --force cluster stop");
  await cluster.node("lb1").sh("crm --yes cluster rotate-key --exclude-offline");
  await node.sh("systemctl start quorated");
  await eventually("lb3 knows that its key is retired", async () =>
    assert.match(await node.sh("crm status 2>&1 || true"), /former key/),
  );
}

async function save({ cluster }: ThreeJobs): Promise<void> {
  await cluster.node("lb1").sh(`mkdir -p /lab/frozen/lb1 /lab/frozen/lb3; cd /lab/frozen
    crm cluster backup cluster.backup
    crm configure show >configuration.txt
    crm setup show >setups.txt
    cp -r --parents /etc/quorate ${PROXY_FILE} /var/lib/quorate /run/quorate/active lb1
    rm lb1/var/lib/quorate/lock
    ls -d lb1/var/lib/quorate/decisions/* | head -n -${FROZEN_CLUSTER.decisions} | xargs -r rm`);
  await cluster
    .node("lb3")
    .sh(
      "cp -r --parents /etc/quorate /var/lib/quorate/epoch /var/lib/quorate/history /var/lib/quorate/incarnation /lab/frozen/lb3",
    );
  cpSync(join(cluster.sharedDirectory, "frozen"), output, { recursive: true });
}

if (insideLab()) {
  const directory = mkdtempSync(join(tmpdir(), "quorate-fixtures-"));
  const lab = await Lab.open({ directory });
  try {
    const jobs = await startThreeJobs(lab, release, "three nodes");
    await administer(jobs);
    await retireKey(jobs);
    await save(jobs);
  } finally {
    await lab.close();
    rmSync(directory, { recursive: true, force: true });
  }
} else {
  await prepareSystemdLab({ packageFile: packageOf(release) });
  process.exitCode = await runIsolated(fileURLToPath(import.meta.url), [commit, output], { graceMs: 0 });
}
