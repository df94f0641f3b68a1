/**
 * The service in crm syntax, for both cluster managers: a HAProxy clone and an address colocated with it. Only the
 * address agent and the settings that replace fencing differ between the two.
 */
import type { Lab } from "../../lab.js";
import { SITE_ADDRESS } from "../../services/site.js";
import { isTuned, MACHINE_NAMES, type Profile, type StackSettings } from "./stack.js";

export interface StackDialect {
  readonly addressAgent: string;
  /** Settings of the address in the unfenced profile, such as `meta requires=lease`. May be empty. */
  readonly unfencedAddress: string;
  /** Parameters of the address in the `limit` profile. */
  readonly fastAddress?: string;
  /** Settings, in the unfenced profile, of resources that are safe to run on two nodes. */
  readonly unfencedOthers: string;
}

export function serviceLines({ lab, profile, haproxyFile }: StackSettings, dialect: StackDialect): readonly string[] {
  const monitor = `op monitor interval=${isTuned(profile) ? "1s" : "10s"} timeout=20s`;
  const unfencedMeta = profile === "unfenced" ? dialect.unfencedOthers : "";
  const addressSettings: Partial<Record<Profile, string>> = {
    unfenced: dialect.unfencedAddress,
    limit: dialect.fastAddress ?? "",
  };
  return [
    ...(profile === "unfenced" ? [] : [fenceDevice(lab)]),
    `primitive haproxy ocf:quorate:haproxy params conf="${haproxyFile}" ${unfencedMeta} ${monitor}`,
    "clone proxies haproxy",
    `primitive vip ${dialect.addressAgent} params ip=${SITE_ADDRESS} cidr_netmask=24 nic=eth0 ${addressSettings[profile] ?? ""} ${monitor}`,
    "colocation vip-with-proxy inf: vip proxies",
    "order proxy-first Mandatory: proxies vip",
    `property stonith-enabled=${profile !== "unfenced"}${isTuned(profile) ? " dc-deadtime=2s" : ""}`,
    "rsc_defaults resource-stickiness=100",
  ];
}

function fenceDevice(lab: Lab): string {
  return `primitive power stonith:fence_lab params switch="${lab.powerDirectory}" pcmk_host_list="${MACHINE_NAMES.join(" ")}"`;
}

/** The shortest token timeout at which corosync is stable. At 400 ms its link timers drop healthy nodes. */
export const TUNED_TOKEN_MS = 500;

export function dummyLines(
  count: number,
  profile: Profile,
  dialect: Pick<StackDialect, "unfencedOthers">,
): readonly string[] {
  const meta = profile === "unfenced" ? dialect.unfencedOthers : "";
  return Array.from({ length: count }, (_, index) => {
    return `primitive d${index} ocf:heartbeat:Dummy params state=/run/dummy-${index} ${meta} op monitor interval=10s`;
  });
}
