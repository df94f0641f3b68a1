/** `npm run picture`: regenerates docs/images/crm-mon-*.svg from crm_mon in tmux, during a power cut in the demo. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { PROJECT, programArgv } from "../common/project.js";
import { Tmux } from "../common/tmux.js";
import { insideLab, runIsolated } from "../namespaces/isolation.js";
import { DemoEnvironment } from "./environment.js";
import { terminalSvg } from "./terminal-svg.js";

const IMAGES = join(PROJECT, "docs/images");
/** A real fence device takes a few seconds. */
const FENCE_DELAY_MS = 4000;

async function takePictures(directory: string): Promise<void> {
  const demo = await DemoEnvironment.build(directory, FENCE_DELAY_MS);
  await demo.configure();
  await demo.activeNode();
  const { cluster } = demo;
  await cluster.crm("--wait", "resource", "move", "vip", "lb3");
  const observer = cluster.node("lb1");
  const terminal = new Tmux(
    join(directory, "tmux"),
    `QUORATE_SOCKET=${observer.socket} ${programArgv("crm_mon").join(" ")}`,
  );
  const save = async (name: string, title: string, expected: RegExp, columns = 80) => {
    await terminal.waitFor(expected);
    writeFileSync(join(IMAGES, `crm-mon-${name}.svg`), terminalSvg(terminal.captureStyled(), columns, title));
  };
  await save("healthy", "crm_mon: a healthy cluster", /HEALTHY.*on lb3.*web2 +● up.*move vip to lb3/s);

  await demo.useFenceDevice();
  await cluster.node("lb3").machine.cutPower();
  await save("failing", "crm_mon: a lost node is being fenced", /CRITICAL.*running for [1-4] s.*lb3 lost/s);

  await terminal.waitFor(/lb3 +\S+ +● online.*lb3 joined.*recovered/s);
  terminal.resize(120, 32);
  await save(
    "recovered",
    "crm_mon: after the failover",
    /^(?!.*(Now|ongoing|not tested yet)).*AGENT.*proxy on lb1 lb2 lb3.*lb3 joined/s,
    120,
  );
  terminal.resize(80, 24);
  // tmux tells the program of a new size later. Until then it shows the wide layout, cut off before the clock and the last key.
  await terminal.waitFor(/seen from lb1 +\d\d:\d\d:\d\d.*q quit/s);
  terminal.press("/", "lost", "Enter", "Enter");
  await save("incident", "crm_mon: the timeline of a failover", /INCIDENT .*━/s);
  terminal.press("Enter", "Escape");
  await terminal.waitFor(/RESOURCE/);

  await observer.machine.cutPower();
  await save("disconnected", "crm_mon: the local daemon is gone", /DISCONNECTED +for ([3-9]|\d\d)s/);
}

if (insideLab()) {
  await takePictures(process.env.LAB ?? "");
  // Exiting also kills all remaining processes of the lab.
  process.exit(0);
}
mkdirSync(IMAGES, { recursive: true });
const directory = mkdtempSync(join(tmpdir(), "quorate-pictures-"));
try {
  process.exitCode = await runIsolated(fileURLToPath(import.meta.url), [], { env: { LAB: directory }, graceMs: 0 });
} finally {
  rmSync(directory, { recursive: true, force: true });
}
