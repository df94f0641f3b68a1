/**
 * Runs a keepalived pair through a series of events, imports it by hand (docs/how-to/migrate-from-keepalived.md),
 * repeats the events, and goes back. Both stacks must choose the same holders and run the same notify commands.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const NODES = ["lb1", "lb2"] as const;
const skip = spawnSync("keepalived", ["--version"]).error ? "keepalived is not installed" : false;
/** The holders must stay unchanged for this long, so that a move that should not happen is seen. */
const STABLE_MS = 2000;
const TIMEOUT_MS = 90_000;

/** The instance with id N has the address 198.18.0.N. */
function instance(name: string, id: number, lines: string, address = `198.18.0.${id}/24`): string {
  return `vrrp_instance ${name} {
    state BACKUP
    interface eth0
    virtual_router_id ${id}
    @lb1 priority 110
    @lb2 priority 100
    virtual_ipaddress {
      ${address}
    }
    ${lines}
  }`;
}

const track = (item: string) => `track_script {\n${item}\n}`;

const keepalivedConf = (directory: string) => `
  vrrp_script healthy {
    script "/usr/bin/test '!' -e /run/failed"
    timeout 20
  }
  vrrp_script slow {
    script ${directory}/slow.sh
  }
  ${instance("MANDATORY", 201, `${track("healthy")}\nnotify "${directory}/notify.sh 'an argument'"`, "198.18.0.201 label eth0:web")}
  ${instance("HEAVY", 202, track("healthy weight -20"))}
  ${instance("LIGHT", 203, track("healthy weight 5"))}
  ${instance("STICKY", 204, `nopreempt\n${track("healthy")}`)}
  ${instance("MEMBER", 205, track("healthy weight -20"))}
  ${instance("OWN_NIC", 206, "", "@lb1 198.18.0.206/32 dev left0\n@lb2 198.18.0.206/32 dev right0")}
  ${instance("SLOW", 207, track("slow"))}
  ${instance("REVERSE", 208, track("healthy weight 20 reverse"))}
  vrrp_sync_group PAIR {
    group {
      MEMBER
      OWN_NIC
    }
  }
`;

/** The holder of each instance, in the order above: 1 for lb1, 2 for lb2. */
type Holders = string;

interface Stack {
  stop(node: string): Promise<void>;
  start(node: string): void;
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  const machine = (node: string) => cluster.node(node).machine;
  const file = (name: string) => join(lab().settings.directory, name);

  const keepalived: Stack = {
    start: (node) => void machine(node).spawn(["keepalived", "--dont-fork", "-f", file("keepalived.conf")], "ignore"),
    async stop(node) {
      machine(node).signalByPidFile("/run/keepalived.pid", "SIGTERM");
      const isRunning = () =>
        machine(node)
          .processes()
          .some(({ name }) => name === "keepalived");
      await eventually("keepalived exits", () => assert.ok(!isRunning()));
    },
  };
  const quorate: Stack = {
    start: (node) => cluster.node(node).startDaemon(),
    stop: (node) => cluster.node(node).stopDaemon(),
  };

  function setFailing(node: string, isFailing: boolean): void {
    const flag = machine(node).pathInside("/run/failed");
    if (isFailing) writeFileSync(flag, "");
    else rmSync(flag, { force: true });
  }

  const listAddresses = (node: string) => machine(node).runOrFail(["ip", "-4", "-oneline", "address"]);

  async function readHolders(): Promise<Holders> {
    const lists = await Promise.all(NODES.map(listAddresses));
    const holdersOf = (id: number) =>
      lists.map((list, index) => (new RegExp(`0 +inet 198.18.0.${id}/`).test(list) ? index + 1 : ""));
    return [201, 202, 203, 204, 205, 206, 207, 208].map((id) => holdersOf(id).join("") || "-").join(" ");
  }

  /** The last line that the notify script has written on each node. */
  function lastNotifications(): readonly string[] {
    const logs = NODES.map((node) => machine(node).pathInside("/run/notified"));
    return logs.map((log) => (existsSync(log) && readFileSync(log, "utf8").trim().split("\n").at(-1)) || "");
  }

  async function expectState(holders: Holders, first: string, second: string): Promise<void> {
    const expected = [
      holders,
      ...[`${first} 110`, `${second} 100`].map((end) => `0 <an argument> INSTANCE MANDATORY ${end}`),
    ];
    const deadline = monotonicMs() + TIMEOUT_MS;
    for (let since = monotonicMs(); monotonicMs() < since + STABLE_MS; await delay(200)) {
      const actual = [await readHolders(), ...lastNotifications()];
      if (monotonicMs() > deadline)
        assert.deepEqual(actual, expected, `${actual.join("\n")}\n${await cluster.status()}`);
      if (!isDeepStrictEqual(actual, expected)) since = monotonicMs();
    }
  }

  /** lb2 starts with a failing check, so that the instance with nopreempt has a definite first holder. */
  async function runEvents(stack: Stack): Promise<void> {
    await expectState("1 1 1 1 1 1 1 2", "MASTER", "FAULT");
    assert.match(await listAddresses("lb1"), /inet 198.18.0.201\/32 scope global (dynamic )?eth0:web/);
    setFailing("lb2", false);
    await expectState("1 1 1 1 1 1 1 1", "MASTER", "BACKUP");
    setFailing("lb1", true);
    await expectState("2 2 1 2 1 1 2 1", "FAULT", "MASTER");
    await machine("lb1").runOrFail(["ping", "-c", "1", "-w", "20", "198.18.0.201"]);
    setFailing("lb1", false);
    await expectState("1 1 1 2 1 1 1 1", "MASTER", "BACKUP");
    await stack.stop("lb1");
    await expectState("2 2 2 2 2 2 2 2", "STOP", "MASTER");
    assert.match(await listAddresses("lb2"), /right0 +inet 198.18.0.206/);
    stack.start("lb1");
    await expectState("1 1 1 2 1 1 1 1", "MASTER", "BACKUP");
    setFailing("lb2", true);
    await expectState("1 1 1 1 1 1 1 2", "MASTER", "FAULT");
  }

  describe("a keepalived pair", { skip }, () => {
    const importCommand = () => ["configure", "import", ...NODES.map((node) => `${node}=${file("keepalived.conf")}`)];

    before(async () => {
      const writeScript = (name: string, text: string) =>
        writeFileSync(file(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
      writeScript("slow.sh", "[ ! -e /run/failed ] || exec sleep 5");
      writeScript("notify.sh", 'echo "$(id -u) <$1> $2 $3 $4 $5" >>/run/notified');
      writeFileSync(file("keepalived.conf"), keepalivedConf(lab().settings.directory));
      cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
      await cluster.waitFor("both are members", (model) => NODES.every((node) => isMember(model, node)));
      for (const [node, nic] of Object.entries({ lb1: "left0", lb2: "right0" }))
        await machine(node).runOrFail(["ip", "link", "add", nic, "up", "link", "eth0", "type", "macvlan"]);
      setFailing("lb2", true);
    });

    test("keepalived chooses the expected holders, next to a cluster without resources", async () => {
      for (const node of NODES) keepalived.start(node);
      await runEvents(keepalived);
    });

    test("the import changes nothing without consent", async () => {
      const { code, stderr } = await cluster.node("lb1").command("crm", ...importCommand(), "--apply");
      assert.equal(code, 107, stderr);
      assert.equal(await readHolders(), "1 1 1 1 1 1 1 2");
    });

    test("after the takeover, the same events lead to the same holders and notifications", async () => {
      await keepalived.stop("lb2");
      await keepalived.stop("lb1");
      await cluster.crm("--yes", ...importCommand(), "--apply");
      await runEvents(quorate);
    });

    test("on the way back, keepalived gets the addresses and keeps them when the cluster restarts", async () => {
      await cluster.crm("--wait", "configure", "property", "stop-all-resources=true");
      assert.equal(await readHolders(), "- - - - - - - -");
      await cluster.crm("--yes", "configure", "erase");
      for (const node of NODES) keepalived.start(node);
      await quorate.stop("lb1");
      quorate.start("lb1");
      await cluster.waitUntilSettled();
      await expectState("1 1 1 1 1 1 1 2", "MASTER", "FAULT");
      assert.deepEqual(cluster.unexpectedExits, []);
    });
  });
});
