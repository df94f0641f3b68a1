/** The nodes and their facts. */

import type { CurrentTraffic } from "../../core/protocol/traffic.js";
import type { NodeRow, Overview } from "../../status/overview/schema.js";
import { describeTraffic } from "../../status/resources/traffic.js";
import { detailsButton, Facts, Section, Status } from "./widgets.js";

const MAX_NAMED_RESOURCES = 4;

export function Nodes({ overview, traffic }: { overview: Overview; traffic: readonly CurrentTraffic[] }) {
  return (
    <Section title="Nodes">
      <ul class="nodes">
        {overview.nodes.map((node) => (
          <li key={node.name} class={`node ${node.state.tone}`}>
            <div class="node-title">
              <h3>{node.name}</h3>
              {node.dc && (
                <abbr class="tag" title="Designated controller: the node that schedules resources">
                  DC
                </abbr>
              )}
              {node.holds.length > 0 && (
                <abbr class="tag holder" title="This node answers for a service address">
                  Holder
                </abbr>
              )}
              <Status {...node.state} />
            </div>
            <NodeFacts node={node} traffic={describeTraffic(traffic.filter((each) => each.node === node.name))} />
            {detailsButton(
              "node",
              node.name,
              node.online ? `What if ${node.name} fails?` : `Commands for ${node.name}`,
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function NodeFacts({ node, traffic }: { node: NodeRow; traffic?: string | undefined }) {
  const { addresses, holds, drains, resources, fencing, unreachable } = node;
  const list = (names: readonly string[], noun: string) =>
    names.length > MAX_NAMED_RESOURCES ? `${names.length} ${noun}` : names.join(", ");
  const facts = {
    Address: addresses.join(", "),
    Holds: list(holds, "addresses"),
    Comment: node.standbyComment,
    Draining: drains.join("; "),
    Traffic: traffic,
    Runs: list(resources, "resources") || (unreachable ? "unknown" : "nothing"),
    Fencing: fencing && (fencing.tone === "good" || fencing.tone === "quiet" ? fencing.text : <Status {...fencing} />),
  };
  return <Facts facts={facts} />;
}
