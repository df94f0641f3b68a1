import assert from "node:assert/strict";
import type { Machine } from "../../../lab/namespaces/machine.js";

export const countSynRetransmissions = (machine: Machine) => readCounter(machine, "TcpExtTCPSynRetrans");
export const countConnectionAttempts = (machine: Machine) => readCounter(machine, "TcpActiveOpens");

async function readCounter(machine: Machine, name: string): Promise<number> {
  const output = await machine.runOrFail(["nstat", "--ignore", "--noupdate", "--zeros", name]);
  const count = new RegExp(`${name}\\s+(\\d+)`).exec(output)?.[1];
  assert.ok(count, output);
  return Number(count);
}
