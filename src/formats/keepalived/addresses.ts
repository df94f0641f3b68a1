/**
 * Translates an instance's addresses and routes. Addresses with the same interface and prefix length share a resource.
 */
import type { Primitive } from "../../core/cib/configuration.js";
import { defined } from "../common/defined.js";
import type { GroupMember, ImportBuilder } from "./builder.js";
import { monitorOperation } from "./programs.js";
import type { Address, Instance } from "./settings.js";
import type { Statement } from "./statements.js";

const VIP_AGENT = { class: "ocf", provider: "quorate", type: "vip" } as const;
const ROUTE_AGENT = { class: "ocf", provider: "heartbeat", type: "Route" } as const;

const ROUTE_PARAMS: Readonly<Record<string, string>> = {
  ...{ to: "destination", src: "source", via: "gateway", gw: "gateway", dev: "device", table: "table" },
};

/**
 * Returns the group members for an instance's addresses and routes.
 */
export function instanceMembers(instance: Instance, builder: ImportBuilder): readonly GroupMember[] {
  const addressGroups = new Map<string, Address[]>();
  for (const address of instance.addresses) {
    const key = `${address.nic ?? ""} ${address.prefix ?? ""}`;
    addressGroups.set(key, [...(addressGroups.get(key) ?? []), address]);
  }
  return [
    ...[...addressGroups.values()].flatMap((addresses) => addressMember(addresses, instance)),
    ...instance.routes.flatMap((route) => routeMember(route, instance, builder)),
  ];
}

function addressMember(addresses: readonly Address[], instance: Instance): readonly GroupMember[] {
  const [first] = addresses;
  if (!first) return [];
  const ip = addresses.map((address) => address.ip).join(" ");
  const primitive: Omit<Primitive, "id"> = {
    kind: "primitive",
    agent: VIP_AGENT,
    params: defined({ ip, cidr_netmask: first.prefix, nic: first.nic ?? instance.interface?.values[0] }),
    meta: { requires: "lease" },
    operations: [monitorOperation("1")],
  };
  const sources = first.nic === undefined ? [[["params", "nic"], instance.interface] as const] : [];
  return [{ name: `${instance.name}-ip`, primitive, from: first.from, sources }];
}

/** Supports `[src A] [to] NETWORK via GATEWAY dev NIC table N`. Any other route is dropped with a note. */
function routeMember(statement: Statement, instance: Instance, builder: ImportBuilder): readonly GroupMember[] {
  const words = [statement.keyword, ...statement.values].filter((word) => word !== "no_track");
  const params: Record<string, string> = {};
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? "";
    const param = Object.hasOwn(ROUTE_PARAMS, word) ? ROUTE_PARAMS[word] : undefined;
    if (param !== undefined) params[param] = words[++index] ?? "";
    else if (/^(default|[\da-f.:]+(\/\d+)?)$/i.test(word) && params.destination === undefined)
      params.destination = word;
    else {
      const advice = "add the route with a separate resource, such as ocf:quorate:process";
      builder.addNote("unsupported", statement, `ocf:heartbeat:Route does not support \`${word}\`: ${advice}`);
      return [];
    }
  }
  const primitive = {
    kind: "primitive",
    agent: ROUTE_AGENT,
    params,
    meta: { requires: "quorum" },
    operations: [monitorOperation("10")],
  } as const;
  return [{ name: `${instance.name}-route`, primitive, from: statement }];
}
