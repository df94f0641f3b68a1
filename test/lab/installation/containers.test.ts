// Tags: nightly, long
/** A pair runs the container image as deploy/container/README.md says: first with Compose, and then as a static pod. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { after, before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { documentedCommands } from "../../../lab/common/guides.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import {
  API_ADDRESS,
  KUBECONFIG,
  startControlPlane,
  whyKubernetesUnavailable,
} from "../../../lab/services/kubernetes.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { buildImageWithDocker, installKubernetes, startDocker, startKubelet } from "../support/container-engines.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const ADDRESS = "198.18.0.100";
const TIMEOUT_MS = 120_000;
const CONNECTIONS = 4;

const COMPOSE = "cd /lab/container; docker compose";
const DOCKER_CRM = "docker exec quorate crm";
/** The image's Node.js serves the host's name. */
const RUN_WEB_SERVER = `docker run --detach --name web --restart always --publish 80:8080 --hostname "$(hostname)" \
  localhost/quorate node -e 'http.createServer({ keepAliveTimeout: 0 }, (_, reply) => reply.end(os.hostname())).listen(8080)'`;

const POD_STATUS = "curl --silent --fail http://127.0.0.1:10255/pods";
const POD_CONTAINER = `"$(${POD_STATUS} | grep -oP 'containerd://\\K\\w+' | tail -n 1)"`;
const POD_CRM = `ctr -n k8s.io tasks exec --exec-id $$ ${POD_CONTAINER} crm`;
const POD_LOG = "cat /var/log/pods/*/quorate/*.log";

/** Repeats the script until its output matches. A timeout reports the last output and the node's logs. */
async function waitForOutput(node: SystemdNode, script: string, expected: RegExp): Promise<void> {
  const assertOutput = async () => {
    await delay(500);
    assert.match(await node.sh(`{ ${script}; } 2>&1 || true`), expected);
  };
  await eventually(`${script} prints ${expected} on ${node.name}`, assertOutput, TIMEOUT_MS).catch(
    async (error: Error) => {
      const logs = await node.sh(`journalctl --lines 20; { docker logs quorate || ${POD_LOG}; } 2>&1 | tail -n 30`);
      assert.fail([error.message, logs].join("\n"));
    },
  );
}

/** Lets the user `nobody` bind the cluster's port until the node's next boot. */
async function occupyClusterPort(node: SystemdNode): Promise<void> {
  for (const socket of ["TCP-LISTEN:5405,fork,reuseaddr", "UDP-RECV:5405"])
    await node.sh(`systemd-run --uid nobody socat -u ${socket} /dev/null`);
  await waitForOutput(node, "ss -Hltunp sport = 5405 | grep -c socat", /^2$/m);
}

/** The spare port is below 1024 only if the container has NET_BIND_SERVICE. */
async function expectPortTakenBack(node: SystemdNode, printLog: string): Promise<void> {
  for (const protocol of ["TCP", "UDP"])
    await waitForOutput(node, printLog, new RegExp(`bound ${protocol} port 5405, .* redirected to port 1002;`));
}

async function expectNoLeftovers(node: SystemdNode): Promise<void> {
  assert.doesNotMatch(await node.sh("ip -4 address; ip rule; nft list tables"), /198\.18\.0\.10\d|5405|quorate/);
}

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let lb1: SystemdNode;
  let lb2: SystemdNode;
  let client: Machine;

  const onBoth = (script: string, input = "") => Promise.all(cluster.nodes.map((node) => node.sh(script, input)));
  const waitUntilHealthy = (crm: string) => waitForOutput(lb1, `${crm} status full`, /Verdict: healthy/);

  async function writeNewCluster(vip: string, check: string): Promise<void> {
    const nodes = cluster.nodes.map(({ name, machine }, index) => ({ name, id: index + 1, address: machine.address }));
    const config = { cluster: "lab", token: LONG_TOKEN, nodes, setup: [{ address: { vip, check, prefer: "lb1" } }] };
    await onBoth("rm -rf /etc/quorate /var/lib/quorate; mkdir /etc/quorate");
    await onBoth("cat >/etc/quorate/quorate.yaml", stringify(config));
    await onBoth("umask 077; cat >/etc/quorate/key", randomBytes(32).toString("hex"));
  }

  describe("the container image", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2);
      lb1 = cluster.node("lb1");
      lb2 = cluster.node("lb2");
      client = await lab().startClient("client");
      await startDocker(cluster);
    });

    describe("with Compose, for a service behind a published port", () => {
      async function waitUntilServedBy(node: SystemdNode): Promise<void> {
        await waitForOutput(node, `ip address show dev eth0 to ${ADDRESS}`, /inet/);
        const request = ["curl", "--silent", "--max-time", "2", ADDRESS];
        await eventually(`${node.name} serves`, async () =>
          assert.equal((await client.run(request)).stdout, node.name),
        );
      }

      before(async () => {
        await writeNewCluster(ADDRESS, "http://127.0.0.1:80/ timeout=5s");
        await onBoth(`${RUN_WEB_SERVER}; ${COMPOSE} up --detach`);
        await waitUntilHealthy(DOCKER_CRM);
        await waitUntilServedBy(lb1);
      });
      after(() => onBoth(`docker rm --force web; ${COMPOSE} down`));

      test("the address leaves a killed service, and returns with its connections", async () => {
        await lb1.sh("docker kill web");
        await waitUntilServedBy(lb2);
        const connections = await HeldConnections.open(client, CONNECTIONS, 80, [ADDRESS]);
        await lb1.sh("docker start web");
        await waitUntilServedBy(lb1);
        assert.equal(await connections.countResponding(TIMEOUT_MS), CONNECTIONS);
        await connections.close();
      });

      test("a report in the state volume reaches the host", async () => {
        await lb1.sh(`${DOCKER_CRM} report /var/lib/quorate/report; tar --list --file /var/lib/quorate/report.*`);
      });

      test("a stop moves the address with its connections, and leaves nothing on the host", async () => {
        await waitUntilHealthy(DOCKER_CRM);
        const connections = await HeldConnections.open(client, CONNECTIONS, 80, [ADDRESS]);
        const stopped = lb1.sh(`${COMPOSE} stop; docker inspect --format '{{.State.ExitCode}}' quorate`);
        await waitUntilServedBy(lb2);
        assert.equal(await connections.countResponding(TIMEOUT_MS), CONNECTIONS);
        await connections.close();
        assert.equal(await stopped, "0\n");
        await expectNoLeftovers(lb1);
      });

      test("a local user can neither list the node's state nor block a start with a lock", async () => {
        await assert.rejects(lb1.sh("runuser --user nobody ls /var/lib/quorate"), /Permission denied/);
        // Docker creates the directory with this mode.
        await lb1.sh("chmod 755 /var/lib/quorate");
        await lb1.sh("find /var/lib/quorate -maxdepth 1 -exec systemd-run --uid nobody flock {} sleep 600 ';'");
        await waitForOutput(lb1, "flock --nonblock /var/lib/quorate true || echo locked", /^locked$/m);
        await lb1.sh(`${COMPOSE} start`);
        await waitUntilHealthy(DOCKER_CRM);
        await waitUntilServedBy(lb1);
      });

      test("the next start removes the rules of a drain whose container was killed", async () => {
        const listDrain = "ip rule list table 5405; nft list tables | grep handover";
        const connections = await HeldConnections.open(client, CONNECTIONS, 80, [ADDRESS]);
        await lb1.sh(`${DOCKER_CRM} --force node standby lb1`);
        await waitUntilServedBy(lb2);
        await lb1.sh("docker kill quorate");
        assert.match(await lb1.sh(listDrain), /lookup 5405/);
        await lb1.sh(`${COMPOSE} start`);
        await waitForOutput(lb1, listDrain, /^$/);
        await connections.close();
        await waitForOutput(lb2, `${DOCKER_CRM} status full`, /Node lb1: standby/);
        await lb2.sh(`${DOCKER_CRM} node online lb1`);
        await waitUntilServedBy(lb1);
      });

      test("a new container takes the cluster's port back from a local user", async () => {
        await lb1.sh(`${COMPOSE} stop`);
        await occupyClusterPort(lb1);
        await lb1.sh(`${COMPOSE} up --detach --force-recreate`);
        await expectPortTakenBack(lb1, "docker logs quorate");
        await waitUntilHealthy(DOCKER_CRM);
        await waitUntilServedBy(lb1);
      });

      test("the address fails over in a power cut, and the node rejoins when it boots", async () => {
        await lb1.machine.cutPower();
        await waitUntilServedBy(lb2);
        await lb1.powerOn();
        await waitUntilHealthy(DOCKER_CRM);
        await waitUntilServedBy(lb1);
      });
    });

    describe("as a static pod, for the Kubernetes API", { skip: whyKubernetesUnavailable() ?? false }, () => {
      const readPodStatus = async () => JSON.parse(await lb1.sh(POD_STATUS)).items[0].status;

      async function waitUntilServedBy(node: SystemdNode): Promise<void> {
        await waitForOutput(node, `ip address show dev eth0 to ${API_ADDRESS}`, /inet/);
        const request = `kubectl --kubeconfig ${KUBECONFIG} --request-timeout 5s get --raw /readyz`;
        await waitForOutput(node === lb1 ? lb2 : lb1, request, /^ok$/);
      }

      before(async () => {
        const check = /--check '(.*)'/.exec(documentedCommands("health-checks.md", "The Kubernetes API"))?.[1];
        await writeNewCluster(API_ADDRESS, check ?? assert.fail("the recipe has no check"));
        await installKubernetes(cluster);
        await startControlPlane([lb1.machine, lb2.machine]);
        await occupyClusterPort(lb1);
        await onBoth("cp /lab/container/quorate-pod.yaml /etc/kubernetes/manifests");
        await Promise.all(cluster.nodes.map(startKubelet));
        await waitUntilHealthy(POD_CRM);
        await waitUntilServedBy(lb1);
      });

      test("the manual's check passes, although the pod sees only the CA's certificate", async () => {
        await lb1.sh(`${POD_CRM} resource check`);
        assert.equal(
          await lb1.sh("cd /proc/$(pgrep -x tini)/root; find etc/kubernetes -type f"),
          "etc/kubernetes/pki/ca.crt\n",
        );
      });

      test("the pod requests resources", async () => {
        assert.equal((await readPodStatus()).qosClass, "Burstable");
      });

      test("the pod takes the cluster's port back from a local user", () => expectPortTakenBack(lb1, POD_LOG));

      test("a killed container rejoins, although the kubelet keeps its /run", async () => {
        await lb1.sh(`ctr -n k8s.io tasks kill --signal SIGKILL ${POD_CONTAINER}`);
        await waitForOutput(lb1, POD_STATUS, /"restartCount":1/);
        await waitUntilHealthy(POD_CRM);
        await waitUntilServedBy(lb1);
        assert.equal((await readPodStatus()).containerStatuses[0].restartCount, 1);
      });

      test("the address leaves a hung API server", async () => {
        lb1.machine.signalByName("kube-apiserver", "SIGSTOP");
        await waitUntilServedBy(lb2);
        lb1.machine.signalByName("kube-apiserver", "SIGCONT");
        await waitUntilServedBy(lb1);
      });

      test("removing the manifest moves the address, and leaves nothing on the host", async () => {
        await lb1.sh("rm /etc/kubernetes/manifests/quorate-pod.yaml");
        await waitUntilServedBy(lb2);
        await waitForOutput(lb1, "pgrep --count -x tini", /^0$/m);
        await expectNoLeftovers(lb1);
      });
    });
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "host-tools", prepare: buildImageWithDocker });
