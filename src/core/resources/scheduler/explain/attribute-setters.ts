/** Follows a node attribute that a rule reads to the resource that sets it. */

import { at } from "../../../model/collections.js";
import { formatRoundedDuration } from "../../../model/duration.js";
import type { Name } from "../../../model/names.js";
import { publicText } from "../../../model/public-text.js";
import { getOwn } from "../../../model/records.js";
import { shellQuote } from "../../../model/shell.js";
import type { NodeSettings, PrimitiveSettings } from "../resolve/settings.js";
import type { ExplainContext, ExplanationPoint } from "./context.js";

/** The default attribute of the ping agents. */
const PING_ATTRIBUTE = "pingd";

/**
 * Returns the attribute that a known agent publishes. Its name comes from the parameter `name`, as its metadata says.
 */
function publishedAttribute(resource: PrimitiveSettings, node: NodeSettings): string | undefined {
  const { name, interface: device } = resource.parametersOn(node);
  switch (resource.agent.type) {
    case "ping":
    case "pingd":
      return name ?? PING_ATTRIBUTE;
    case "check":
      return name ?? resource.id;
    case "ethmonitor":
      return name ?? `ethmonitor-${device}`;
    case "attribute":
      return name ?? `opa-${resource.id}`;
    default:
      return undefined;
  }
}

/**
 * Returns a description of the check's result on the node, or undefined if it has none. `now` is in milliseconds since
 * 1970.
 */
export function describeCheckResult(id: Name, node: NodeSettings, now: number): ExplanationPoint | undefined {
  const result = getOwn(node.conditions.checks, id);
  if (!result) return undefined;
  const age = formatRoundedDuration(Math.max(0, now - result.since));
  const text = publicText`check ${id} has been ${result.state} on ${node.name} for ${age}: ${result.reason}`;
  return { text, privateText: result.output && `${text}: ${result.output}` };
}

/**
 * Says which resource sets the attribute on the node, and whether it runs there. Undefined if no resource is known to
 * set it. `whyNotThere` explains why an instance is not placed on the node.
 */
export function describeSetter(
  context: ExplainContext,
  attribute: Name,
  node: number,
  whyNotThere: (instance: number) => readonly ExplanationPoint[],
): ExplanationPoint | undefined {
  const settings = at(context.model.settings.nodes, node);
  const isSet = settings.attributes[attribute] !== undefined;
  const setter = context.model.settings.primitives.find(
    (each) => !each.orphan && publishedAttribute(each, settings) === attribute,
  );
  if (!setter) {
    if (isSet || attribute !== PING_ATTRIBUTE) return undefined;
    return {
      text: publicText`no ping resource is configured to set ${attribute}`,
      command:
        "crm configure primitive ping ocf:quorate:ping params host_list=GATEWAY op monitor interval=10s && crm configure clone ping-clone ping",
    };
  }
  const result = describeCheckResult(setter.id, settings, context.model.input.now);
  if (result) return result;
  const instances = context.model.instancesOf(setter.id).filter((each) => context.nodesFor(each).includes(node));
  const subject = publicText`${setter.id} sets ${attribute}`;
  const name = context.nodeName(node);
  const isHere = (each: number) => context.observed(each).active.some((active) => active.node === node);
  if (instances.some(isHere)) {
    const hint = ["ping", "pingd"].includes(setter.agent.type)
      ? publicText`which hosts answer its pings`
      : publicText`its result`;
    return { text: publicText`${subject} and is running on ${name}, so check ${hint} there` };
  }
  const [instance] = instances;
  if (instance === undefined || instances.some((each) => context.placed(each)?.node === node))
    return { text: publicText`${subject}, but has not started on ${name}` };
  const text = publicText`${subject}, but is not running on ${name}`;
  if (!setter.clone)
    return {
      text: publicText`${text}, because it is not a clone`,
      command: `crm configure clone ${shellQuote(setter.id)}-clone ${shellQuote(setter.id)}`,
    };
  return { text, next: { instance, node, points: () => whyNotThere(instance) } };
}
