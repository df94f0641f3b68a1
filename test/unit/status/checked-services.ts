/** Hand-written states in which lb1 holds the addresses of services that have one check each. */
import { primitivesOf } from "../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../src/core/cib/health/conditions.js";
import { initialConfiguration } from "../../../src/core/cluster/joining/initial-configuration.js";
import { publicText } from "../../../src/core/model/public-text.js";
import { mapValues } from "../../../src/core/model/records.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { applySetup } from "../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../src/formats/setups/options.js";
import { clusterState, member, NOW, running, stopped } from "./cluster-states.js";

/** `failing` has, for each node, the services whose checks fail there. */
export function checkedServices(
  names: readonly string[],
  failing: Readonly<Record<string, readonly string[]>> = {},
): ClusterState {
  const configuration = names
    .map((name, index) =>
      parseSetup("address", { name: [name], vip: [`198.18.0.${100 + index}`], check: ["tcp://127.0.0.1:80"] }),
    )
    .reduce((each, setup) => applySetup(each, setup).configuration, initialConfiguration(undefined));
  const all = configuration.resources.flatMap(primitivesOf);
  const cloned = configuration.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesOf);
  const statusOf = (node: string) => {
    const states = Object.fromEntries(
      names.map((name) => [`${name}-check`, failing[node]?.includes(name) ? "failing" : "passing"] as const),
    );
    const checks = mapValues(states, (state) => ({ state, since: NOW, reason: publicText`the reason` }));
    return member(node === "lb1" ? running(...all) : [...stopped(...all), ...running(...cloned)], {
      conditions: { ...NO_CONDITIONS, checks },
      attributes: mapValues(states, (state) => (state === "passing" ? "1" : "0")),
    });
  };
  return clusterState({ configuration, nodes: { lb1: statusOf("lb1"), lb2: statusOf("lb2"), lb3: statusOf("lb3") } });
}

/** Returns the state as lb2 has it after it has been cut off. */
export function isolated(state: ClusterState): ClusterState {
  const nodes = mapValues(state.status.nodes, (node, name) =>
    name === "lb2" ? node : { ...node, state: "lost" as const },
  );
  return { ...state, self: "lb2", dc: "lb2", quorate: false, status: { ...state.status, nodes } };
}
