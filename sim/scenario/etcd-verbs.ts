/** The `etcd` verb of scenarios; see verbs.ts. */
import type { NodeName } from "../../src/core/model/names.js";
import { ETCD_LINK_CONDITIONS, ETCD_STATES } from "../world/etcd.js";
import { requireDuration, type Scenario } from "./scenario.js";

const ACTIONS = ["delay", "full", "not-full", "revoke-leases", "delete", "snapshot", "restore", "keys", "revision"];

export function controlEtcd<State>(
  scenario: Scenario<State>,
  [action, ...words]: readonly string[],
): readonly string[] {
  const { etcd } = scenario.world;
  const state = ETCD_STATES.find((each) => each === action);
  const condition = ETCD_LINK_CONDITIONS.find((each) => each === action);
  const [argument = "", ...rest] = words;
  if (state) etcd.setState(state);
  else if (condition) for (const node of nodesOrAll(scenario, words)) etcd.setCondition(node, condition);
  else if (action === "delay") {
    for (const node of nodesOrAll(scenario, rest)) etcd.setDelay(node, requireDuration(argument));
  } else if (action === "full" || action === "not-full") etcd.store.full = action === "full";
  else if (action === "revoke-leases") etcd.store.revokeAllLeases();
  else if (action === "delete") etcd.store.deletePrefix(argument);
  else if (action === "snapshot") scenario.etcdSnapshot = etcd.store.snapshot();
  else if (action === "restore") {
    if (!scenario.etcdSnapshot) throw new RangeError("there is no snapshot; take one with `etcd snapshot`");
    etcd.store.restore(scenario.etcdSnapshot, argument !== "new-id");
  } else if (action === "keys") return etcd.store.range(argument).map(({ key }) => key);
  else if (action === "revision") return [String(etcd.store.revision)];
  else {
    const known = [...ETCD_STATES, ...ETCD_LINK_CONDITIONS, ...ACTIONS].join(", ");
    throw new RangeError(`unknown etcd action "${action}"; use one of: ${known}`);
  }
  return [];
}

function nodesOrAll<State>({ world }: Scenario<State>, nodes: readonly NodeName[]): readonly NodeName[] {
  return nodes.length > 0 ? nodes.map((node) => world.machine(node).name) : world.options.nodes;
}
