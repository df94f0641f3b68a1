/**
 * The service in crm syntax, for both cluster managers: a HAProxy clone and an address colocated with it. Only the
 * address agent and the settings that replace fencing differ between the two.
 */
import { SITE_ADDRESS } from "../../services/site.js";
import { isTuned, machineNames, type Profile } from "./contenders.js";
import type { StackSettings } from "./stack.js";

export function serviceLines(
  settings: StackSettings,
  addressAgent: string,
  moreProperties: readonly string[] = [],
): readonly string[] {
  const { profile, haproxyFile } = settings;
  const monitor = `op monitor interval=${isTuned(profile) ? "1s" : "10s"} timeout=20s`;
  const address = `ip=${SITE_ADDRESS} cidr_netmask=24 nic=eth0${profile.timing === "limit" ? " conflict_wait=0" : ""}`;
  const properties = [
    `stonith-enabled=${profile.isLeased || profile.fenceDevice !== "none"}`,
    ...(isTuned(profile) ? ["dc-deadtime=2s"] : []),
    ...moreProperties,
  ];
  return [
    ...(profile.fenceDevice === "none" ? [] : [fenceDevice(settings)]),
    `primitive haproxy ocf:quorate:haproxy params conf="${haproxyFile}" ${requires(profile, "quorum")} ${monitor}`,
    "clone proxies haproxy",
    `primitive vip ${addressAgent} params ${address} ${requires(profile, "lease")} ${monitor}`,
    "colocation vip-with-proxy inf: vip proxies",
    "order proxy-first Mandatory: proxies vip",
    `property ${properties.join(" ")}`,
    "rsc_defaults resource-stickiness=100",
  ];
}

function requires({ isLeased }: Profile, prerequisite: "lease" | "quorum"): string {
  return isLeased ? `meta requires=${prerequisite}` : "";
}

function fenceDevice({ lab, profile }: StackSettings): string {
  const hosts = machineNames(profile).join(" ");
  return `primitive power stonith:fence_lab params switch="${lab.powerDirectory}" pcmk_host_list="${hosts}"`;
}

/** The shortest token timeout at which corosync is stable. At 400 ms its link timers drop healthy nodes. */
export const TUNED_TOKEN_MS = 500;

export function dummyLines(count: number, profile: Profile): readonly string[] {
  const meta = requires(profile, "quorum");
  return Array.from({ length: count }, (_, index) => {
    return `primitive d${index} ocf:heartbeat:Dummy params state=/run/dummy-${index} ${meta} op monitor interval=10s`;
  });
}
