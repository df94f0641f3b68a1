/** The container image under podman: lb1 runs the service of compose.yaml, and lb2 and lb3 the static pod. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { PROJECT } from "../../lab/common/project.js";
import { insideLab } from "../../lab/namespaces/isolation.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { eventually } from "../lab/support/eventually.js";
import { inLab, openLabForFile } from "../lab/support/in-lab.js";
import { buildImage, startContainerHost } from "./support/podman.js";

const ADDRESS = "198.18.0.100";
const POD = join(PROJECT, "deploy/container/quorate-pod.yaml");
const TIMEOUT_MS = 180_000;

/** The arguments of `podman run` for the service in compose.yaml. Fails on a key that it does not translate. */
function composeArguments(): string[] {
  const { image, ...service } = parse(readFileSync(join(PROJECT, "deploy/container/compose.yaml"), "utf8")).services
    .quorate;
  const flags: Record<string, string> = {
    container_name: "name",
    network_mode: "network",
    cap_drop: "cap-drop",
    cap_add: "cap-add",
    security_opt: "security-opt",
    read_only: "read-only",
    tmpfs: "tmpfs",
    volumes: "volume",
    restart: "restart",
    stop_grace_period: "stop-timeout",
  };
  const options = Object.entries(service).flatMap(([key, values]) =>
    [values].flat().map((value) => `--${flags[key] ?? assert.fail(key)}=${String(value).replace(/(?<=^\d+)s$/, "")}`),
  );
  return [...options, image];
}

if (!insideLab()) buildImage();

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let nodes: Machine[];
  let lb1: Machine;
  let lb2: Machine;
  let lb3: Machine;
  let client: Machine;

  const sh = (machine: Machine, script: string, input = "") =>
    machine.runOrFail(["sh", "-ec", script], { input, timeoutMs: TIMEOUT_MS });
  const inContainer = (machine: Machine, command: string) =>
    sh(machine, `podman exec ${machine === lb1 ? "quorate" : "quorate-quorate"} ${command}`);
  /** The service on port 80 sends the host's name, and then echoes. The check asks port 81. */
  const startService = (machine: Machine) =>
    sh(
      machine,
      `cd /run; exec >/dev/null 2>&1
      setsid socat TCP-LISTEN:80,fork,reuseaddr 'SYSTEM:hostname; cat' &
      setsid socat TCP-LISTEN:81,fork,reuseaddr /dev/null & echo $! >health.pid`,
    );
  const server = async () =>
    (await sh(client, `sleep 0.3; socat -t 5 - TCP:${ADDRESS}:80,connect-timeout=2 || true`)).trim();
  const servedBy = (...names: string[]) =>
    eventually(`${names.join(" or ")} serves`, async () => assert.ok(names.includes(await server())), TIMEOUT_MS);
  const networkState = (machine: Machine) => sh(machine, "ip -brief -4 address; ip rule; nft list tables");
  let cleanState: string;

  test("a missing capability, volume or host network is named, and nothing starts", async () => {
    nodes = ["lb1", "lb2", "lb3"].map((name) => lab().addMachine(name, "node"));
    [lb1, lb2, lb3] = nodes as [Machine, Machine, Machine];
    client = await lab().startClient("client");
    const config = stringify({
      cluster: "web",
      token: "5s",
      nodes: nodes.map(({ name, address }, index) => ({ name, id: index + 1, address })),
      setup: [{ address: { vip: ADDRESS, check: "tcp://127.0.0.1:81", prefer: "lb1" } }],
    });
    const key = randomBytes(32).toString("hex");
    for (const node of nodes) {
      await startContainerHost(node);
      await sh(node, `cd /etc/quorate; cat >quorate.yaml; umask 077; echo ${key} >key`, config);
    }
    cleanState = await networkState(lb1);

    const cases = [
      ["--cap-add=NET_ADMIN", [], /NET_ADMIN is missing.*--cap-add NET_ADMIN/],
      ["--cap-add=NET_RAW", [], /NET_RAW is missing.*--cap-add NET_RAW/],
      ["--volume=/etc/quorate", [], /quorate\.yaml is missing.*--volume \/etc\/quorate/],
      ["--volume=/var/lib/quorate", [], /not a writable volume.*--volume \/var\/lib\/quorate/],
      ["--network=", ["--network=none"], /--network host/],
    ] as const;
    for (const [omitted, added, message] of cases) {
      const args = composeArguments().filter((each) => !each.startsWith(omitted) && !each.startsWith("--restart"));
      const { code, stderr } = await lb1.run(["podman", "run", "--rm", ...added, ...args], { timeoutMs: TIMEOUT_MS });
      assert.match(stderr, message);
      assert.equal(code, 78, stderr);
    }
  });

  test("the one file makes a cluster, whose address follows the check", async () => {
    for (const node of nodes) await startService(node);
    await lb1.runOrFail(["podman", "run", "--detach", ...composeArguments()]);
    for (const node of [lb2, lb3]) await sh(node, `grep -v kubernetes-ca ${POD} | podman kube play -`);
    await servedBy("lb1");
    // KILL, SETGID, SETUID, NET_BIND_SERVICE, NET_ADMIN, NET_RAW, IPC_LOCK and SYS_NICE.
    for (const node of [lb1, lb2]) assert.match(await inContainer(node, "cat /proc/1/status"), /^CapEff:\s+0+8074e0$/m);
    for (const user of ["quorate-check", "quorate-alert", "quorate-driver"]) {
      const groups = await inContainer(lb1, `setpriv --reuid ${user} --regid ${user} --init-groups id -Gn`);
      assert.equal(groups.trim(), user);
    }

    await sh(lb1, "kill $(cat /run/health.pid)");
    await servedBy("lb2", "lb3");
    await startService(lb1);
    await servedBy("lb1");
  });

  test("a second container on the same state is refused", async () => {
    const args = composeArguments().filter((each) => !/^--(name|restart)/.test(each));
    const { stderr } = await lb1.run(["podman", "run", "--rm", ...args], { timeoutMs: TIMEOUT_MS });
    assert.match(stderr, /another container uses \/var\/lib\/quorate/);
  });

  test("the daemon restarts within its container", async () => {
    const startedAt = () => sh(lb1, "podman inspect --format '{{.State.StartedAt}}' quorate");
    const before = await startedAt();
    await inContainer(lb1, "crm cluster restart");
    assert.equal(await startedAt(), before);
    await servedBy("lb1");
  });

  test("a stopped daemon stays stopped until it is started", async () => {
    await inContainer(lb1, "crm cluster stop");
    await servedBy("lb2", "lb3");
    await inContainer(lb1, "sh -c 'sleep 3; ! crm status'");
    await inContainer(lb1, "crm cluster start");
    await sh(lb1, "podman logs quorate 2>&1 | grep -q 'the daemon has stopped'");
    await servedBy("lb1");
  });

  test("a stop moves the address first, lets a connection go on, and leaves nothing on the host", async () => {
    const connection = client.spawn(["socat", "-", `TCP:${ADDRESS}:80`], ["pipe", "pipe", "ignore"]);
    let received = "";
    connection.stdout?.on("data", (data) => {
      received += data;
    });
    await eventually("the connection is open", () => assert.equal(received, "lb1\n"));
    const stopped = sh(lb1, "podman stop quorate >/dev/null; podman inspect --format '{{.State.ExitCode}}' quorate");
    await servedBy("lb2", "lb3");
    connection.stdin?.write("still here\n");
    await eventually("the connection still works", () => assert.equal(received, "lb1\nstill here\n"));
    // The connection stays open, so the drain has to end by itself.
    assert.equal(await stopped, "0\n");
    assert.equal(await networkState(lb1), cleanState);
    connection.stdin?.end();
  });

  test("a stopped pod moves the address, and a power cut is survived", async () => {
    await sh(lb1, "kill $(cat /run/health.pid); podman start quorate");
    const [holder, other] = (await networkState(lb2)).includes(ADDRESS) ? [lb2, lb3] : [lb3, lb2];
    const allOnline = () =>
      eventually(
        "all nodes are online",
        async () => assert.match(await inContainer(other, "crm status"), /Online: \[ lb1 lb2 lb3 \]/),
        TIMEOUT_MS,
      );
    await allOnline();
    await sh(holder, "podman pod stop --time 60 quorate");
    assert.match(await sh(holder, "podman inspect --format '{{.State.ExitCode}}' quorate-quorate"), /^0$/m);
    assert.ok(!(await networkState(holder)).includes(ADDRESS));
    await servedBy(other.name);
    await sh(holder, "podman pod start quorate");
    await allOnline();
    await other.cutPower();
    await servedBy(holder.name);
  });
});
