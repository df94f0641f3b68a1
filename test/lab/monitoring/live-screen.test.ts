// Tags: nightly, timed
/** The live screen in an 80x24 terminal, through real power cuts: first with a lease, then with a fence device. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { programArgv } from "../../../lab/common/project.js";
import { Tmux, tmuxMissing } from "../../../lab/common/tmux.js";
import { DemoEnvironment } from "../../../lab/demo/environment.js";
import { inLab } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  test("a node's loss and fencing stay on the screen after it has rejoined", {
    skip: tmuxMissing(),
  }, async (context) => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-screen-"));
    const demo = await DemoEnvironment.build(directory);
    const { cluster } = demo;
    const observer = cluster.node("lb1");
    const victim = cluster.node("lb3");
    const command = `QUORATE_SOCKET=${observer.socket} ${programArgv("crm_mon").join(" ")}`;
    const terminal = new Tmux(join(directory, "tmux"), command);
    context.after(async () => {
      terminal.close();
      await demo.lab.close();
      rmSync(directory, { recursive: true, force: true });
    });
    await demo.configure();
    await demo.activeNode();
    await cluster.crm("--wait", "resource", "move", "vip", "lb3");
    await terminal.waitFor(
      new RegExp(`Up: ${demo.vip} on lb3 · [\\d.,]+ req/s, \\d+ sessions?\n.*Survives the loss of any one node`),
    );

    await victim.machine.cutPower();
    await terminal.waitFor(
      /Up: \S+ on lb[12].*\n.*Would not survive losing.*lb3 lost; lease expired.*recovered,\s+no.service.for/s,
    );
    await victim.machine.powerOn();
    await terminal.waitFor(/Started 3\/3/);

    await demo.useFenceDevice();
    await cluster.crm("--wait", "resource", "move", "vip", "lb3");
    await victim.machine.cutPower();
    const screen = await terminal.waitFor(/lb3 +\S+ +● online.*Started 3\/3.*INCIDENTS.*lb3 joined.*lb3 lost; fenced/s);
    assert.match(screen, /detection .* › fencing .* › start/);
    assert.doesNotMatch(screen, /\d-\d+\/\d/, "no table may need scrolling");

    await observer.stopDaemon();
    await terminal.waitFor(/DISCONNECTED.*STALE/s);
    observer.startDaemon();
    await terminal.waitFor(/Service +● Up.*lb1 +\S+ +● online/s);
  });
});
