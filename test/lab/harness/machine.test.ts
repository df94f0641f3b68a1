/** Tests the lab's machines: their isolation, power cuts and signals. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually, lineWritten } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a machine has its own name, address, processes and /run", async () => {
    const machine = lab().addMachine("own", "node");
    await machine.powerOn();
    assert.equal((await machine.runOrFail(["hostname"])).trim(), "own");
    assert.match(await machine.runOrFail(["ip", "-o", "address", "show", "dev", "eth0"]), /inet 198\.18\.0\.11\/24/);
    assert.equal(machine.processes().find((each) => each.pid === machine.initPid)?.innerPid, 1);
    await machine.runOrFail(["touch", "/run/mine"]);
    assert.ok(existsSync(machine.pathInside("/run/mine")));
    assert.ok(!existsSync("/run/mine"));
  });

  test("a program has its own session, so the lab's commands cannot starve it", async () => {
    const machine = lab().addMachine("session", "node");
    await machine.powerOn();
    const { pid } = machine.spawn(["sleep", "1000"], "ignore");
    const session = readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[5];
    assert.equal(Number(session), pid);
  });

  test("a reboot that is in progress does not bring back a closed machine", async () => {
    const machine = lab().addMachine("closed", "node");
    await machine.powerOn();
    const rebooted = machine.cutPower().then(() => machine.powerOn());
    await machine.close();
    await rebooted;
    assert.equal(machine.powered, false);
  });

  test("a power cut kills every process of the machine and preserves its disk", async () => {
    const machine = lab().addMachine("mortal", "node");
    await machine.powerOn();
    machine.spawn(["sh", "-c", "setsid sleep 1000 & setsid sleep 1000 & wait"], "ignore");
    const sleepers = () => machine.processes().filter((each) => each.command === "sleep 1000").length;
    await eventually("both sleep processes are running", () => assert.equal(sleepers(), 2));
    writeFileSync(join(machine.disk, "kept"), "still here");
    const before = machine.processes().map((each) => each.pid);
    assert.ok(before.length >= 4, `${before}`);
    await machine.cutPower();
    assert.deepEqual(
      before.filter((pid) => existsSync(`/proc/${pid}`)),
      [],
    );
    assert.equal(machine.powered, false);
    await machine.powerOn();
    assert.equal(readFileSync(join(machine.disk, "kept"), "utf8"), "still here");
    assert.ok(!existsSync(machine.pathInside("/run/mine")));
  });

  test("the power of a machine with a frozen process can be cut", async () => {
    const machine = lab().addMachine("frozen", "node");
    await machine.powerOn();
    const nsenter = machine.spawn(["sleep", "1000"], "ignore");
    await eventually("sleep is running", () => assert.equal(machine.signalByName("sleep", "SIGSTOP"), 2)); // init has one too
    await eventually("sleep and its nsenter parent are stopped", () => {
      assert.equal(readFileSync(`/proc/${nsenter.pid}/stat`, "utf8").split(" ")[2], "T");
    });
    await machine.cutPower();
    assert.equal(machine.powered, false);
  });

  test("a process is killed by name or by pid file, and only on its machine", async () => {
    const one = lab().addMachine("one", "node");
    const other = lab().addMachine("other", "node");
    for (const machine of [one, other]) {
      await machine.powerOn();
      machine.spawn(["sh", "-c", "tail -f /dev/null & echo $! >/run/tail.pid; wait"], "ignore");
      await eventually("tail runs", () => assert.ok(machine.processes().some((each) => each.name === "tail")));
      await lineWritten(machine.pathInside("/run/tail.pid"));
    }
    assert.equal(one.signalByName("tail", "SIGKILL"), 1);
    assert.equal(other.processes().filter((each) => each.name === "tail").length, 1);
    assert.equal(other.signalByPidFile("/run/tail.pid", "SIGKILL"), true);
  });

  test("running a command on a powered-off machine throws", async () => {
    const machine = lab().addMachine("off", "node");
    assert.throws(() => machine.run(["true"]), /off is off/);
  });
});
