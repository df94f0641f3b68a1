/** The nodes, and the links to them. */

import type { CurrentTraffic } from "../../core/protocol/traffic.js";
import type { NodeRow, Overview } from "../../status/overview/schema.js";
import { describeTraffic } from "../../status/traffic.js";
import { formatShortTime } from "./format.js";
import type { SectionProps } from "./selection.js";
import { Cell, Section, Status, Table } from "./widgets.js";

const MAX_NAMED_RESOURCES = 4;

export function Nodes({ overview, select, isStale, traffic }: SectionProps & { traffic: readonly CurrentTraffic[] }) {
  return (
    <Section title="Nodes" isStale={isStale}>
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
            <button
              type="button"
              class="link"
              aria-haspopup="dialog"
              onClick={() => select({ kind: "node", id: node.name })}
            >
              {node.online ? `What if ${node.name} fails?` : `Commands for ${node.name}`}
            </button>
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function NodeFacts({
  node: { addresses, holds, drains, resources, fencing, unreachable },
  traffic,
}: {
  node: NodeRow;
  traffic?: string | undefined;
}) {
  return (
    <dl>
      <dt>Address</dt>
      <dd>{addresses.join(", ")}</dd>
      {holds.length > 0 && <dt>Holds</dt>}
      {holds.length > 0 && (
        <dd>{holds.length > MAX_NAMED_RESOURCES ? `${holds.length} addresses` : holds.join(", ")}</dd>
      )}
      {drains.length > 0 && <dt>Draining</dt>}
      {drains.length > 0 && <dd>{drains.join("; ")}</dd>}
      {traffic && <dt>Traffic</dt>}
      {traffic && <dd>{traffic}</dd>}
      <dt>Runs</dt>
      <dd>
        {resources.length > MAX_NAMED_RESOURCES
          ? `${resources.length} resources`
          : resources.join(", ") || (unreachable ? "unknown" : "nothing")}
      </dd>
      {fencing && <dt>Fencing</dt>}
      {fencing && (
        <dd>{fencing.tone === "good" || fencing.tone === "quiet" ? fencing.text : <Status {...fencing} />}</dd>
      )}
    </dl>
  );
}

export function Links({ overview: { links }, isStale }: { overview: Overview; isStale: boolean }) {
  if (links.length === 0) return null;
  return (
    <Section title="Links" isStale={isStale}>
      <Table columns={["Link", "State", "Address", "Since"]}>
        {links.map(({ from, to, link, address, up, since }) => (
          <tr key={`${to} ${link}`}>
            <th scope="row">
              {from} → {to} <span class="muted">#{link}</span>
            </th>
            <Cell column="State">
              <Status tone={up ? "good" : "bad"} text={up ? "up" : "down"} />
            </Cell>
            <Cell column="Address">{address}</Cell>
            <Cell column="Since">{since > 0 && formatShortTime(since)}</Cell>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
