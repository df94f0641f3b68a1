import assert from "node:assert/strict";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { AgentCall, readIfPresent } from "../../../../../src/agents/builtin/agent.js";
import { ConnectionRecorder } from "../../../../../src/agents/builtin/vip/handover/recorded-connections.js";
import { AF_INET } from "../../../../../src/linux/inet.js";
import { type Dump, NETLINK_SOCK_DIAG, NetlinkSocket, sharedSocket } from "../../../../../src/linux/netlink/socket.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { fakeKernel } from "./fake-kernel.js";

/** Service N has the address 198.18.0.N, and `clients[N]` connections. The test may change that list. */
function setUp(context: TestContext, clients: number[]) {
  const addresses = clients.map((_, index) => `198.18.0.${index}/24 q-front`);
  const kernel = { addresses, listings: 0 };
  const dump = ({ request, decode }: Dump<unknown>) => {
    if (request.payload[0] !== AF_INET) return [];
    kernel.listings++;
    // struct inet_diag_msg
    const socket = Buffer.alloc(72);
    socket.set([198, 19, 0, 1], 24);
    for (const [index, count] of clients.entries()) {
      socket.set([198, 18, 0, index], 8);
      for (let port = 1; port <= count; port++) {
        socket.writeUInt16BE(port, 6);
        decode(socket);
      }
    }
    return [];
  };
  context.mock.method(sharedSocket(NETLINK_SOCK_DIAG), "dump", dump);
  context.mock.method(NetlinkSocket.prototype, "dumpInThread", async (each: Dump<unknown>) => dump(each));
  fakeKernel(context, addresses);
  context.mock.timers.enable({ apis: ["setTimeout"] });

  const directory = temporaryDirectory(context);
  const fileOf = (index: number) => join(directory, `vip${index}`);
  const recorder = new ConnectionRecorder();
  const services = clients.map((_, index) => ({
    call: new AgentCall("vip", "monitor", { QUORATE_HANDOVER_DATA: fileOf(index) }, context.signal),
    addresses: [`198.18.0.${index}`],
  }));
  for (const service of services) recorder.watch(service, service.call, service.addresses);
  const recorded = () => clients.map((_, index) => readIfPresent(fileOf(index)).match(/^198/gm)?.length ?? 0);
  return { kernel, recorder, services, recorded };
}

test("a node records 50,000 connections, and a busy address crowds out no other", async (context) => {
  const { recorder, recorded } = setUp(context, [55_000, 20, 8000]);
  await recorder.runRound();
  await recorder.runRound();
  assert.deepEqual(recorded(), [41_980, 20, 8000]);
});

test("a round lists once for a hundred services, and records the connections that it sees again", async (context) => {
  const clients = Array(100).fill(2);
  const { kernel, recorder, recorded } = setUp(context, clients);
  await recorder.runRound();
  clients.fill(5);
  await recorder.runRound();
  assert.deepEqual(recorded(), Array(100).fill(2));
  assert.equal(kernel.listings, 2);
});

test("stops that fall together share one listing", async (context) => {
  const { kernel, recorder, services, recorded } = setUp(context, Array(30).fill(3));
  await Promise.all(services.map(({ call, addresses }) => recorder.recordAll(call, addresses)));
  assert.deepEqual(recorded(), Array(30).fill(3));
  assert.equal(kernel.listings, 1);
});

test("the stop of a busy address delays no other", async (context) => {
  const { recorder, services, recorded } = setUp(context, [2000, 3]);
  await recorder.runRound();
  context.mock.method(NetlinkSocket, "openInThread", () => new Promise(() => undefined));
  const [, quiet] = services.map(({ call, addresses }) => recorder.recordAll(call, addresses));
  await quiet;
  assert.deepEqual(recorded(), [0, 3]);
});

test("the first round keeps the list of the previous daemon", async (context) => {
  const { recorder, services, recorded } = setUp(context, [3]);
  for (const { call, addresses } of services) await recorder.recordAll(call, addresses);
  await recorder.runRound();
  assert.deepEqual(recorded(), [3]);
});

test("a round writes nothing for an address that stops meanwhile, or has gone", async (context) => {
  const { kernel, recorder, services, recorded } = setUp(context, [3, 3, 3]);
  await recorder.runRound();
  kernel.addresses.pop();
  const round = recorder.runRound();
  recorder.forget(services[0] ?? assert.fail());
  await round;
  assert.deepEqual(recorded(), [0, 3, 0]);
});
