/** The simulated test of a membership change. Addresses exist only here: the network connects nodes by name. */
import { type EtcdTest, findTestProblem, testRequest } from "../../src/core/cluster/etcd/connection-test.js";
import type { NodeName } from "../../src/core/model/names.js";
import { ETCD_TEST_TIMEOUT_MS, type Preflight } from "../../src/core/protocol/preflight.js";
import type { WorldState } from "./state.js";

/** Returns the first problem, and whether a real host would find it only after its timeout. */
export function simulatePreflight<State>(
  world: WorldState<State>,
  node: NodeName,
  { links, witness }: Preflight,
): { readonly problem?: string; readonly timesOut?: true } {
  const own = [...world.addressesOf(node), ...world.machine(node).extraAddresses];
  const missing = links.find(({ address }) => !own.includes(address));
  if (missing) return { problem: `${node} does not have the address ${missing.address}` };
  for (const { link, peers } of links) {
    const unreachable = peers.find((peer) => {
      const path = world.network.links(node, peer.node)[link];
      return !path || path.cut || path.tcp !== "open";
    });
    if (unreachable) return { problem: `${node} cannot reach ${unreachable.node}`, timesOut: true };
  }
  if (witness && (world.witness.state !== "running" || world.witness.link(node).cut))
    return { problem: `${node} cannot reach the witness`, timesOut: true };
  return {};
}

/** Tests the node's access to etcd, and passes any problem to `done`. One request stands for those to all endpoints. */
export function testEtcd<State>(
  world: WorldState<State>,
  node: NodeName,
  test: EtcdTest,
  done: (problem: string | undefined) => void,
): void {
  const cluster = world.name;
  world.etcd.request(node, test.options.prefix, testRequest(cluster), ETCD_TEST_TIMEOUT_MS, (result) =>
    done(findTestProblem(test, cluster, node, [result])),
  );
}
