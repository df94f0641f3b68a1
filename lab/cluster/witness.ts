/** A machine that runs the real `quorate-witness` at boot, with the key from `quorated --witness-key`. */
import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { runOrFail } from "../common/command.js";
import { programArgv } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import type { LabNode } from "./node.js";

const WITNESS_PORT = 5403;

export class LabWitness {
  constructor(readonly machine: Machine) {}

  get logFile(): string {
    return join(this.machine.disk, "witness.log");
  }

  /** Configures the witness for the cluster of `node` and powers it on. */
  async start(node: LabNode): Promise<void> {
    const [key, configFile, state] = ["lab.key", "witness.yaml", "state"].map((name) => join(this.machine.disk, name));
    mkdirSync(this.machine.disk, { recursive: true });
    const witnessKey = await runOrFail(programArgv("quorated", "--config", node.configFile, "--witness-key"));
    writeFileSync(key ?? "", witnessKey, { mode: 0o600 });
    const yaml = { port: WITNESS_PORT, longest_lease: "4s", state, clusters: [{ name: "lab", key }] };
    writeFileSync(configFile ?? "", stringify(yaml));
    this.machine.boot = async () => {
      const log = openSync(this.logFile, "a");
      this.machine.spawn(programArgv("quorate-witness", "--config", configFile ?? ""), ["ignore", log, log]);
      closeSync(log);
    };
    await this.machine.powerOn();
  }
}
