/** A simulated cluster to which `FILE` has been applied. A test file passes `open` and `close` to its hooks. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OperationSpec } from "../../../src/core/cib/operations/operation-spec.js";
import { OcfRc } from "../../../src/core/model/ocf.js";
import type { NodeInput } from "../../../src/core/protocol/host-io.js";
import { CommandRunner } from "./command-runner.js";
import { SimulatedCluster } from "./simulated-cluster.js";

export const FILE = `cluster: sim
setup:
  - address: { name: dns, vip: 198.18.0.53, check: ["tcp://127.0.0.1:53 interval=100ms"] }
  - service: { name: app, vip: 198.18.0.80, unit: one, may-run-twice: true, check: "tcp://127.0.0.1:80" }
`;
export const WRONG_PORT = ":999";
export const OTHER_UNIT = FILE.replace("unit: one", "unit: two");

export let cluster: SimulatedCluster;
export let runner: CommandRunner;
export let other: CommandRunner;

/** Nothing listens on the wrong port, and the unit `missing` is not installed. */
function answerTrial(input: NodeInput, tested?: OperationSpec): NodeInput {
  const isTrial = cluster?.requests.at(-1)?.kind === "check-resource";
  if (input.kind !== "readiness-checked" || !tested || !isTrial) return input;
  const { params, agent } = tested;
  if (agent.type === "missing") return { ...input, result: { ...input.result, rc: OcfRc.notInstalled } };
  const fails = params.CRM_meta_proposed === "true" && params.target?.includes(WRONG_PORT);
  return fails ? { ...input, result: { ...input.result, rc: OcfRc.degraded, exitReason: "refused" } } : input;
}

export async function open(): Promise<void> {
  // Without systemd, the command itself would refuse every unit.
  process.env.QUORATE_SYSTEMD_RUN = "/";
  process.env.DBUS_SYSTEM_BUS_ADDRESS = "unix:path=/nonexistent";
  cluster = await SimulatedCluster.open("property cluster-name=sim", { mapInput: answerTrial });
  // A watch reads the state all the time, which would keep the fast clock running.
  cluster.stopClock();
  runner = await CommandRunner.start(cluster.socket);
  other = await CommandRunner.start(cluster.socket);
  await crm("configure apply q.yaml --detailed-exit-code", 2);
}

export async function close(): Promise<void> {
  await runner.close();
  await other.close();
  await cluster.close();
}

export function run(line: string, file = FILE, on = runner) {
  writeFileSync(join(on.folder, "q.yaml"), file);
  return on.run("crm", ["--comment", "crm configure load replace x", ...line.split(" ")]);
}

export async function crm(line: string, expectedCode = 0, file = FILE): Promise<string> {
  const { exitCode, stdout, stderr } = await run(line, file);
  assert.equal(exitCode, expectedCode, stdout + stderr);
  cluster.settle();
  return stdout + stderr;
}

export const configuration = () => cluster.state.revision.configuration;
export const isConfigured = (text: string) => JSON.stringify(configuration()).includes(text);
