/** Starts a lab with one machine and a recognisable process, for the test that no process outlives its lab. */
import { mkdirSync } from "node:fs";
import { Lab } from "../../../lab/lab.js";
import { insideLab, runIsolated } from "../../../lab/namespaces/isolation.js";

const [directory = ""] = process.argv.slice(2);

if (insideLab()) {
  mkdirSync(directory, { recursive: true });
  const lab = await Lab.open({ directory });
  const machine = lab.addMachine("sleeper", "node");
  await machine.powerOn();
  machine.spawn(["setsid", "sh", "-c", "trap '' TERM INT HUP; while :; do sleep 1000; done", directory], "ignore");
  console.log("ready");
} else {
  process.exitCode = await runIsolated(process.argv[1] ?? "", [directory], { graceMs: 0 });
}
