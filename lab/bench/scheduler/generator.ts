/**
 * Generates the CIB of a running cluster of any size. Every resource has been probed on every node, and is started and
 * monitored where our scheduler placed it. The output is deterministic.
 *
 * Of ten resources, six are primitives, three form a group, and one is a clone that runs on a quarter of the nodes.
 * Constraints are locations, colocations and orders in equal parts; half of the colocations and orders are mandatory.
 * They refer only to earlier resources, so they form no cycle.
 */
import type { TransitionGraph } from "../../../src/core/resources/scheduler/graph.js";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../src/formats/cib-xml/reader.js";
import { historyXml } from "./history.js";

export interface ClusterSize {
  readonly nodes: number;
  readonly resources: number;
  /** Constraints per ten resources. */
  readonly constraints: number;
}

export function generateCib(size: ClusterSize): string {
  const stopped = readCib(buildCib(size, { actions: [] }), "generated", { notes: false });
  return buildCib(size, runScheduler(toSchedulerInput(stopped, 0)).graph);
}

function buildCib({ nodes, resources, constraints }: ClusterSize, executedGraph: TransitionGraph): string {
  const names = Array.from({ length: nodes }, (_, index) => `node${index + 1}`);
  const blocks = Array.from({ length: Math.ceil(resources / 10) }, (_, block) => resourceBlock(block, nodes));
  const ids = blocks.flatMap((block) => block.map(({ id }) => id));
  return [
    '<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">',
    "<configuration><crm_config>",
    '<cluster_property_set id="cib-bootstrap-options"><nvpair id="s" name="stonith-enabled" value="true"/></cluster_property_set>',
    "</crm_config><nodes>",
    ...names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`),
    "</nodes><resources>",
    '<primitive id="fence" class="stonith" type="fence_dummy"><operations><op id="fence-m" name="monitor" interval="60s" timeout="20s"/></operations></primitive>',
    ...blocks.flatMap((block) => block.map(({ xml }) => xml)),
    "</resources><constraints>",
    ...constraintsBetween(ids, names, Math.round((resources / 10) * constraints)),
    '</constraints><rsc_defaults><meta_attributes id="defaults">',
    '<nvpair id="stickiness" name="resource-stickiness" value="100"/>',
    "</meta_attributes></rsc_defaults></configuration><status>",
    ...names.flatMap((name, index) => [
      `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">`,
      `<lrm id="${index + 1}"><lrm_resources>`,
      ...historyXml(executedGraph, name),
      "</lrm_resources></lrm></node_state>",
    ]),
    "</status></cib>",
    "",
  ].join("\n");
}

interface TopLevelResource {
  readonly id: string;
  readonly xml: string;
}

function resourceBlock(block: number, nodes: number): readonly TopLevelResource[] {
  const id = (kind: string) => `${kind}${block + 1}`;
  const members = ["a", "b", "c"].map((member) => primitive(`${id("group")}${member}`)).join("");
  const primitives = Array.from({ length: 6 }, (_, index) => `${id("single")}x${index + 1}`);
  const instances = Math.max(1, Math.floor(nodes / 4));
  const meta = `<meta_attributes id="${id("clone")}-meta"><nvpair id="${id("clone")}-max" name="clone-max" value="${instances}"/></meta_attributes>`;
  return [
    ...primitives.map((primitiveId) => ({ id: primitiveId, xml: primitive(primitiveId) })),
    { id: id("group"), xml: `<group id="${id("group")}">${members}</group>` },
    { id: id("clone"), xml: `<clone id="${id("clone")}">${meta}${primitive(`${id("clone")}p`)}</clone>` },
  ];
}

function primitive(id: string): string {
  const params = `<instance_attributes id="${id}-params"><nvpair id="${id}-state" name="state" value="/run/${id}"/></instance_attributes>`;
  const monitor = `<operations><op id="${id}-monitor" name="monitor" interval="10s" timeout="20s"/></operations>`;
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${params}${monitor}</primitive>`;
}

function constraintsBetween(ids: readonly string[], nodes: readonly string[], count: number): readonly string[] {
  const random = new Lcg();
  return Array.from({ length: count }, (_, index) => {
    const dependentIndex = 1 + random.below(ids.length - 1);
    const rsc = ids[dependentIndex];
    const other = ids[random.below(dependentIndex)];
    switch (index % 3) {
      case 0:
        return `<rsc_location id="l${index}" rsc="${rsc}" node="${nodes[random.below(nodes.length)]}" score="${random.below(1000)}"/>`;
      case 1:
        return `<rsc_colocation id="c${index}" rsc="${rsc}" with-rsc="${other}" score="${random.below(2) === 0 ? "INFINITY" : 1 + random.below(1000)}"/>`;
      default:
        return `<rsc_order id="o${index}" first="${other}" then="${rsc}" kind="${random.below(2) === 0 ? "Mandatory" : "Optional"}"/>`;
    }
  });
}

/** The linear congruential generator from Numerical Recipes: deterministic, and good enough to spread constraints. */
class Lcg {
  private state = 1;

  below(bound: number): number {
    this.state = (Math.imul(this.state, 1664525) + 1013904223) >>> 0;
    return Math.floor((this.state / 2 ** 32) * bound);
  }
}
