/** Translates the `virtual_routes` of a virtual router. */
import type { Values } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { getOwn } from "../../core/model/records.js";
import type { GroupMember, ImportBuilder } from "./builder.js";
import type { VirtualRouter } from "./failover-units.js";
import { monitorOperation } from "./rules.js";
import type { Statement } from "./statements.js";

const ROUTE_AGENT = { class: "ocf", provider: "quorate", type: "route" } as const;

/** By keyword, the parameter that gets the next word. */
const VALUE_KEYWORDS: Readonly<Record<string, string>> = {
  to: "destination",
  src: "source",
  via: "gateway",
  gw: "gateway",
  dev: "device",
  oif: "device",
  table: "table",
  metric: "metric",
  priority: "metric",
  preference: "metric",
};
const TYPES = ["blackhole", "unreachable", "prohibit"];
/** The agent chooses the scope itself, and keepalived overrides the protocol with its own. */
const WITHOUT_EFFECT = /\b(scope (link|global|universe)|proto(col)? \S+|inet6?|unicast|prepend)(?!\S)/g;

/**
 * Returns a resource for each route of a virtual router that can be imported. The nodes' routes are matched by their
 * position.
 */
export function routeMembers(router: VirtualRouter, builder: ImportBuilder): readonly GroupMember[] {
  const [first] = router;
  const { name, routes } = first.instance;
  const comparable = router.filter(({ instance }) => instance.routes.length === routes.length);
  for (const { instance } of router.filter((definition) => !comparable.includes(definition)))
    builder.addDifference(instance.from, "adds other routes on this node", `adds those of ${first.settings.node}`);
  return routes.flatMap((from, index): GroupMember[] => {
    const byNode = router.flatMap((definition) => {
      const { instance, settings } = definition;
      const params = routeParams((comparable.includes(definition) && instance.routes[index]) || from, builder);
      return params ? [[settings.node, params] as const] : [];
    });
    if (byNode.length < router.length) return [];
    const primitive = {
      kind: "primitive",
      agent: ROUTE_AGENT,
      ...builder.paramsByNode(`${name}-route`, new Map(byNode)),
      meta: optionsOf({ requires: "quorum" }),
      operations: [monitorOperation("10")],
    } as const;
    return [{ name: `${name}-route`, primitive, from }];
  });
}

/** Returns the agent's parameters for a route. Reports a route that the agent cannot add, and returns undefined. */
function routeParams(statement: Statement, builder: ImportBuilder): Values | undefined {
  const words = [statement.keyword, ...statement.values].join(" ").replace(WITHOUT_EFFECT, "").match(/\S+/g) ?? [];
  const params: Record<string, string> = {};
  let isFirst = true;
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? "";
    const param = getOwn(VALUE_KEYWORDS, word);
    if (param !== undefined) params[param] = words[++index] ?? "";
    else if (TYPES.includes(word)) params.type = word;
    else if (word === "onlink") params.onlink = "true";
    else if (word === "append" || word === "add") isFirst = false;
    else if (word === "no_track")
      builder.addDifference(statement, "does not restore the route if it is deleted", "does");
    else if (/^(default6?|[\da-f.:]+(\/\d+)?)$/i.test(word) && params.destination === undefined)
      params.destination = word;
    else {
      const reason = `does not, because ocf:quorate:route has no \`${word}\`: add it with ocf:quorate:notify`;
      builder.addDifference(statement, "adds this route", reason);
      return undefined;
    }
  }
  if (params.destination === "default6") params.destination = "::/0";
  // keepalived puts its route in front of the node's own. The position has no effect in IPv6.
  const isIpv4 = ![params.destination, params.gateway, params.source].some((address) => address?.includes(":"));
  return isFirst && isIpv4 && !params.type ? { ...params, first: "true" } : params;
}
