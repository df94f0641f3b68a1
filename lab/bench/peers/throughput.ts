/** Measures with wrk how many requests HAProxy serves through the stack's address, and on a machine without a stack. */
import { memoize } from "../../../src/core/model/records.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import type { Metrics } from "./outcome.js";
import { startMissingProxy } from "./stack.js";
import type { Testbed } from "./testbed.js";

const WRK = ["wrk", "--threads", "1", "--connections", "50", "--duration", "2s"];

/**
 * Returns the request rates of the stack's proxy and of a plain one. The two proxies take turns, so a change in the
 * machine's speed affects both.
 */
export async function measureThroughput(testbed: Testbed): Promise<Metrics> {
  const { client, stack } = testbed;
  await testbed.stopTraffic();
  const plain = await plainProxyOf(testbed);
  return {
    plainKeepAliveRate: await measureRate(client, plain.address, "keep-alive"),
    keepAliveRate: await measureRate(client, stack.address, "keep-alive"),
    plainConnectionRate: await measureRate(client, plain.address, "close"),
    connectionRate: await measureRate(client, stack.address, "close"),
  };
}

const plainProxyOf = memoize(async (testbed: Testbed): Promise<Machine> => {
  const machine = testbed.lab.addMachine("plain", "node");
  await machine.powerOn();
  await startMissingProxy(machine, testbed);
  return machine;
});

/** Returns the requests per second. Rejects if a request fails, because an error is cheaper to serve than a page. */
async function measureRate(client: Machine, address: string, connection: "keep-alive" | "close"): Promise<number> {
  const output = await client.runOrFail([...WRK, "--header", `Connection: ${connection}`, `http://${address}/`]);
  const errors = /(Socket errors|Non-2xx).*/.exec(output)?.[0];
  const rate = Number(/Requests\/sec:\s*(\S+)/.exec(output)?.[1]);
  if (errors || !rate) throw new LabError(`wrk failed on ${address}: ${errors ?? output}`);
  return rate;
}
