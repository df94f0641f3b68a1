/** Tests the faults of the lab's network. */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

async function reaches(from: Machine, to: Machine): Promise<boolean> {
  return (await from.run(["arping", "-q", "-f", "-c", "1", "-w", "1", "-I", "eth0", to.address])).code === 0;
}

async function expectOutput(child: ChildProcess, expected: string): Promise<void> {
  assert.ok(child.stdout);
  const [text] = await once(child.stdout, "data");
  assert.equal(String(text).trim(), expected);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const machines: Machine[] = [];
  const a = () => machines[0] as Machine;
  const b = () => machines[1] as Machine;
  const c = () => machines[2] as Machine;

  test("machines on the switch reach each other", async () => {
    for (const name of ["a", "b", "c"]) {
      const machine = lab().addMachine(name, "node");
      await machine.powerOn();
      machines.push(machine);
    }
    assert.ok(await reaches(a(), b()));
    assert.ok(await reaches(c(), a()));
  });

  test("a partition separates only its sides, until it is healed", async () => {
    await lab().network.partition([["a"], ["b"]]);
    assert.deepEqual([await reaches(a(), b()), await reaches(b(), a())], [false, false]);
    assert.deepEqual([await reaches(c(), a()), await reaches(c(), b())], [true, true]);
    await lab().network.heal();
    assert.ok(await reaches(a(), b()));
  });

  test("an unplugged cable is seen as lost carrier, and survives a power cycle", async () => {
    await lab().network.unplug("a");
    assert.match(await a().runOrFail(["ip", "-o", "link", "show", "eth0"]), /NO-CARRIER/);
    await a().cutPower();
    await a().powerOn();
    assert.match(await a().runOrFail(["ip", "-o", "link", "show", "eth0"]), /NO-CARRIER/);
    await lab().network.heal();
    // The machine detects the carrier a moment later.
    await eventually("b reaches a", async () => assert.ok(await reaches(b(), a())));
  });

  test("an isolated machine keeps its carrier but cannot reach others", async () => {
    await lab().network.isolate("b");
    assert.match(await b().runOrFail(["ip", "-o", "link", "show", "eth0"]), /LOWER_UP/);
    assert.equal(await reaches(b(), c()), false);
    await lab().network.heal();
    assert.ok(await reaches(b(), c()));
  });

  test("a power cut sends no FIN or RST, so the peer's connection stays established", async () => {
    const serverScript = 'require("net").createServer((s) => s.pipe(s)).listen(7000, () => console.log("listening"))';
    const clientScript = `require("net").connect(7000, "${c().address}", function () { this.write("x") })
      .on("data", () => console.log("answered"))`;
    await expectOutput(c().spawn([process.execPath, "-e", serverScript], ["ignore", "pipe", "inherit"]), "listening");
    await expectOutput(a().spawn([process.execPath, "-e", clientScript], ["ignore", "pipe", "inherit"]), "answered");
    const established = async () => (await c().runOrFail(["ss", "-Htn", "state", "established"])).trim();
    const before = await established();
    assert.match(before, new RegExp(`${a().address}\\]?:`));
    await a().cutPower();
    assert.equal(await established(), before);
  });

  test("no address is given out twice, even to a large cluster", () => {
    const addresses = [lab().nextAddress("web"), ...Array.from({ length: 16 }, () => lab().nextAddress("node"))];
    assert.equal(new Set(addresses).size, addresses.length);
  });
});
