/**
 * Translates the addresses of a virtual router. Addresses with the same interface, prefix length and label
 * on every node share a resource.
 */
import type { Values } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../core/model/names.js";
import { defined } from "../common/defined.js";
import type { GroupMember, ImportBuilder } from "./builder.js";
import type { VirtualRouter } from "./failover-units.js";
import { monitorOperation } from "./rules.js";
import type { Address } from "./settings.js";

const VIP_AGENT = { class: "ocf", provider: "quorate", type: "vip" } as const;

/**
 * Returns the address resources of a virtual router. `owners` maps each `ADDRESS%INTERFACE` that has been imported to
 * its instance, and is updated.
 */
export function addressMembers(
  router: VirtualRouter,
  owners: Map<string, string>,
  builder: ImportBuilder,
): readonly GroupMember[] {
  const { name, addresses } = router[0].instance;
  noteUnequalAddresses(router, builder);
  const sets = new Map<string, { first: Address; ips: string[]; byNode: readonly (readonly [NodeName, Values])[] }>();
  for (const address of addresses) {
    const owner = owners.get(`${address.canonical}%${address.nic}`);
    if (owner !== undefined) {
      builder.addDifference(address.from, "adds this address a second time", `adds it only once, for ${owner}`);
      continue;
    }
    owners.set(`${address.canonical}%${address.nic}`, name);
    const isSame = ({ canonical }: Address) => canonical === address.canonical;
    // An address may be on several interfaces, whose names may differ between the nodes.
    const position = addresses.filter(isSame).indexOf(address);
    const byNode = router.map(({ settings, instance }) => {
      const own = instance.addresses.filter(isSame)[position] ?? address;
      const params = { ...addressParams(own, builder), ...defined({ announce_interval: instance.garpRefresh }) };
      return [settings.node, params] as const;
    });
    const key = JSON.stringify([address.ip.includes(":"), byNode]);
    const set = sets.get(key) ?? { first: address, ips: [], byNode };
    sets.set(key, { ...set, ips: [...set.ips, address.ip] });
  }
  return [...sets.values()].map(({ first, ips, byNode }) => ({
    name: `${name}-ip`,
    primitive: {
      kind: "primitive",
      agent: VIP_AGENT,
      ...builder.paramsByNode(name, new Map(byNode.map(([node, values]) => [node, { ip: ips.join(" "), ...values }]))),
      meta: optionsOf({ requires: "lease" }),
      operations: [monitorOperation("1")],
    },
    from: first.from,
    sources: [[["params", "nic"], first.nicFrom]],
  }));
}

function noteUnequalAddresses([first, ...others]: VirtualRouter, builder: ImportBuilder): void {
  const list = (addresses: readonly Address[]) =>
    addresses
      .map(({ canonical }) => canonical)
      .sort()
      .join(" ") || "none";
  const expected = list(first.instance.addresses);
  for (const { instance } of others) {
    if (list(instance.addresses) === expected) continue;
    const quorate = `uses those of ${first.settings.node} on all nodes (${expected})`;
    builder.addDifference(instance.from, `uses other addresses on this node (${list(instance.addresses)})`, quorate);
  }
}

function addressParams({ ip, prefix, nic, label, from }: Address, builder: ImportBuilder): Values {
  const isIpv6 = ip.includes(":");
  const hasValidLabel = label?.startsWith(nic) && /^[\w.:-]{1,15}$/.test(label);
  // The kernel ignores the label of an IPv6 address.
  const translated = hasValidLabel || isIpv6 ? /\b(dev|label) \S+|\bscope global\b/g : /\bdev \S+|\bscope global\b/g;
  const options = from.values.join(" ").replace(translated, "").trim().replace(/ +/g, " ");
  if (options !== "") builder.addDifference(from, `adds the address with \`${options}\``, "adds it without");
  if (isIpv6 && prefix !== "128")
    builder.addDifference(from, "lets outgoing connections use this address as their source", "marks it as deprecated");
  return defined({ cidr_netmask: prefix, nic, label: hasValidLabel && !isIpv6 ? label : undefined });
}
