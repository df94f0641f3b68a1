/** Clients that write node attributes during faults and record the outcome of each write. */
import { setTimeout as delay } from "node:timers/promises";
import type { Random } from "../../sim/random.js";
import { type ClusterClient, NotConnected } from "../../src/client/cluster-client.js";
import { submit } from "../../src/client/submit.js";
import { NO_REVISION } from "../../src/core/cib/revisions/history.js";
import type { LabNode } from "../cluster/node.js";
import type { Outcome, Write } from "./history.js";

/** The node whose attributes are written. */
export const KEY_OWNER = "lb1";
const EXIT_OUTCOME_UNKNOWN = 112;
const EXIT_SIGNAL_BASE = 128;

type Change = Pick<Write, "key" | "value">;
type Client = (node: LabNode, change: Change) => Promise<{ outcome: Outcome; message: string }>;

/** Writes through the client library that `crm` uses, which avoids starting a process for each write. */
export const libraryClient: Client = async (node, { key, value }) => {
  let client: ClusterClient | undefined;
  const connect = async () => {
    if (!node.machine.powered) throw new NotConnected(node.name, `${node.name} is off`);
    if (!client || client.isClosed) client = await node.connect();
    return client;
  };
  const since = ((await node.state())?.revision ?? NO_REVISION).version;
  const change = value === undefined ? { set: {}, remove: [key] } : { set: { [key]: value }, remove: [] };
  const edit = { kind: "node-attribute", node: KEY_OWNER, ...change } as const;
  const response = await submit(connect, { kind: "edit", edit, comment: key }, since).finally(() => client?.close());
  if (response.kind !== "refused")
    return { outcome: "committed", message: response.kind === "done" ? response.message : "" };
  return { outcome: response.code === "outcome-unknown" ? "unknown" : "not-applied", message: response.message };
};

/** Runs `crm` on the node and reads its exit code. A power cut kills it, which leaves the outcome unknown. */
export const commandClient: Client = async (node, { key, value }) => {
  const args = value === undefined ? ["delete", key] : ["set", key, value];
  const { code, stderr } = await node.command("crm", "node", "attribute", KEY_OWNER, ...args);
  const failure = code === EXIT_OUTCOME_UNKNOWN || code > EXIT_SIGNAL_BASE ? "unknown" : "not-applied";
  return { outcome: code === 0 ? "committed" : failure, message: `exit code ${code}: ${stderr.trim()}` };
};

export interface Writer {
  readonly name: string;
  readonly client: Client;
  readonly random: Random;
}

/**
 * Writes new keys through random nodes until `signal` aborts. Some writes are followed by a second write that repeats,
 * overwrites or deletes the key. This is most likely after an unknown outcome, to test a retry that may find nothing
 * left to change.
 */
export async function runWriter(
  { name, client, random }: Writer,
  nodes: readonly LabNode[],
  signal: AbortSignal,
): Promise<readonly Write[]> {
  const writes: Write[] = [];
  const write = async (change: Change) => {
    await delay(random.between(0, 1000));
    const node = random.pick(nodes);
    if (!node.machine.alive) return undefined;
    const result = await client(node, change);
    writes.push({ ...change, ...result, node: node.name, time: Date.now() });
    return result.outcome;
  };
  for (let number = 1; !signal.aborted; number++) {
    const key = `${name}-${number}`;
    const outcome = await write({ key, value: "1" });
    if (random.chance(outcome === "unknown" ? 0.8 : 0.2))
      await write(random.pick([{ key }, { key, value: "1" }, { key, value: "2" }]));
  }
  return writes;
}
