/** Generates the CIB of a random cluster whose nodes are online and whose resources have not started yet. */

import { Random } from "../../../sim/random.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";

export function generateCib(seed: number): string {
  const random = new Random(seed, "generated-cluster");
  const nodes = Array.from({ length: 2 + random.integer(3) }, (_, index) => `n${index + 1}`);
  const nodeIds = Object.fromEntries(nodes.map((node, index) => [node, index + 1]));
  const { lines, ids, promotable } = generateResources(random, nodes);
  const configuration = readConfiguration(
    [
      ...nodes.map((node, index) => `node ${index + 1}: ${node} utilization cpu=${2 + random.integer(4)}`),
      `property stonith-enabled=false placement-strategy=${random.chance(0.25) ? "balanced" : "default"}`,
      `rsc_defaults resource-stickiness=${random.pick([0, 0, 1, 100])}`,
      ...lines,
      ...generateConstraints(random, nodes, ids, promotable),
    ],
    nodeIds,
  );
  const states = nodes.map((node, index) => {
    const scores = promotable.map(
      (id) => `<nvpair id="${id}-${node}" name="master-${id}-p" value="${random.pick([5, 10, 100, 1000])}"/>`,
    );
    return (
      `<node_state id="${index + 1}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member">` +
      `<transient_attributes id="${index + 1}"><instance_attributes id="status-${node}">${scores.join("")}` +
      "</instance_attributes></transient_attributes></node_state>"
    );
  });
  return printCib(configuration, { nodeIds })
    .replace(/<cib [^>]*>/, `<cib ${CIB_ATTRIBUTES}>`)
    .replace(/<status\s*\/>/, `<status>${states.join("")}</status>`);
}

const CIB_ATTRIBUTES =
  'validate-with="pacemaker-3.7" crm_feature_set="3.16.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1"';

function generateResources(random: Random, nodes: readonly string[]) {
  const primitive = (id: string, type = "Dummy") =>
    `primitive ${id} ocf:heartbeat:${type} utilization cpu=${random.integer(3)}`;
  const ids = Array.from({ length: 3 + random.integer(5) }, (_, index) => `r${index}`);
  const promotable: string[] = [];
  const lines = ids.flatMap((id) => {
    const cloneMax = `clone-max=${nodes.length - random.integer(2)}`;
    switch (random.pick(["primitive", "primitive", "group", "clone", "promotable"] as const)) {
      case "primitive":
        return [primitive(id)];
      case "group":
        return [primitive(`${id}-a`), primitive(`${id}-b`), `group ${id} ${id}-a ${id}-b`];
      case "clone":
        return [primitive(`${id}-p`), `clone ${id} ${id}-p meta interleave=true ${cloneMax}`];
      default:
        promotable.push(id);
        return [primitive(`${id}-p`, "Stateful"), `clone ${id} ${id}-p meta promotable=true ${cloneMax}`];
    }
  });
  return { lines, ids, promotable };
}

/** A resource depends only on earlier ones, so there are no cycles. */
function generateConstraints(
  random: Random,
  nodes: readonly string[],
  ids: readonly string[],
  promotable: readonly string[],
) {
  return ids.flatMap((id, index) => {
    const primary = ids[random.integer(Math.max(1, index))] ?? "";
    const [role, action] = promotable.includes(primary) ? [":Promoted", ":promote"] : ["", ""];
    const location = `location at-${id} ${id} ${random.pick(["50", "200", "2000", "inf", "-inf"])}: ${random.pick(nodes)}`;
    const colocation = `colocation with-${id} ${random.pick(["inf", "inf", "500", "-500", "-inf"])}: ${id} ${primary}${role}`;
    return [
      ...(random.chance(0.6) ? [location] : []),
      ...(index > 0 && random.chance(0.6) ? [colocation] : []),
      ...(index > 0 && random.chance(0.3) ? [`order after-${id} Mandatory: ${primary}${action} ${id}:start`] : []),
    ];
  });
}
