/**
 * Translates an instance's addresses and routes. Addresses with the same interface and prefix length share a resource.
 */
import type { Primitive } from "../../core/cib/configuration.js";
import { defined } from "../common/defined.js";
import type { ImportBuilder, Member } from "./builder.js";
import { monitorOperation } from "./programs.js";
import type { Address, Instance } from "./settings.js";
import type { Statement } from "./statements.js";

const VIP = { class: "ocf", provider: "quorate", type: "vip" } as const;
const ROUTE = { class: "ocf", provider: "heartbeat", type: "Route" } as const;

const ROUTE_PARAMS: Readonly<Record<string, string>> = {
  ...{ to: "destination", src: "source", via: "gateway", gw: "gateway", dev: "device", table: "table" },
};

export function instanceMembers(instance: Instance, isLeased: boolean, builder: ImportBuilder): readonly Member[] {
  const groups = new Map<string, Address[]>();
  for (const address of instance.addresses) {
    const key = `${address.nic ?? ""} ${address.prefix ?? ""}`;
    groups.set(key, [...(groups.get(key) ?? []), address]);
  }
  return [
    ...[...groups.values()].flatMap((addresses) => addressMember(addresses, instance, isLeased)),
    ...instance.routes.flatMap((route) => routeMember(route, instance, builder)),
  ];
}

function addressMember(addresses: readonly Address[], instance: Instance, isLeased: boolean): readonly Member[] {
  const [first] = addresses;
  if (!first) return [];
  const ip = addresses.map((address) => address.ip).join(" ");
  const primitive: Omit<Primitive, "id"> = {
    kind: "primitive",
    agent: VIP,
    params: defined({ ip, cidr_netmask: first.prefix, nic: first.nic ?? instance.interface?.values[0] }),
    meta: isLeased ? { requires: "lease" } : {},
    operations: [monitorOperation("1")],
  };
  const sources = first.nic === undefined ? [[["params", "nic"], instance.interface] as const] : [];
  return [{ name: `${instance.name}-ip`, primitive, from: first.from, sources }];
}

/** Supports `[src A] [to] NETWORK via GATEWAY dev NIC table N`. Any other route is dropped with a note. */
function routeMember(from: Statement, instance: Instance, builder: ImportBuilder): readonly Member[] {
  const words = [from.keyword, ...from.values].filter((word) => word !== "no_track");
  const params: Record<string, string> = {};
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? "";
    const param = Object.hasOwn(ROUTE_PARAMS, word) ? ROUTE_PARAMS[word] : undefined;
    if (param !== undefined) params[param] = words[++at] ?? "";
    else if (/^(default|[\da-f.:]+(\/\d+)?)$/i.test(word) && params.destination === undefined)
      params.destination = word;
    else {
      const advice = "add the route with a separate resource, such as ocf:quorate:process";
      builder.addNote("unsupported", from, `ocf:heartbeat:Route does not support \`${word}\`: ${advice}`);
      return [];
    }
  }
  const primitive = {
    kind: "primitive",
    agent: ROUTE,
    params,
    meta: {},
    operations: [monitorOperation("10")],
  } as const;
  return [{ name: `${instance.name}-route`, primitive, from }];
}
