/**
 * The service as crm lines, which both cluster managers read: HAProxy on every node, and the address with one of them. They differ in the agent of
 * the address, for which each has its own, and in what stands for fencing where there is none.
 */
import type { Lab } from "../../lab.js";
import { SITE_ADDRESS } from "../../services/site.js";
import { isTuned, MACHINE_NAMES, type Manner, type StackSettings } from "./stack.js";

export interface OwnWays {
  readonly addressAgent: string;
  /** Without a fence device; empty, or as in `meta requires=lease`. */
  readonly unfencedAddress: string;
  /** With all that costs time turned off. */
  readonly hurriedAddress?: string;
  /** Of what does no harm when it runs twice. */
  readonly unfencedRest: string;
}

export function serviceLines({ lab, manner, haproxyFile }: StackSettings, own: OwnWays): readonly string[] {
  const monitor = `op monitor interval=${isTuned(manner) ? "1s" : "10s"} timeout=20s`;
  const rest = manner === "unfenced" ? own.unfencedRest : "";
  const address: Partial<Record<Manner, string>> = {
    unfenced: own.unfencedAddress,
    limit: own.hurriedAddress ?? "",
  };
  return [
    ...(manner === "unfenced" ? [] : [fenceDevice(lab)]),
    `primitive haproxy ocf:quorate:haproxy params conf="${haproxyFile}" ${rest} ${monitor}`,
    "clone proxies haproxy",
    `primitive vip ${own.addressAgent} params ip=${SITE_ADDRESS} cidr_netmask=24 nic=eth0 ${address[manner] ?? ""} ${monitor}`,
    "colocation vip-with-proxy inf: vip proxies",
    "order proxy-first Mandatory: proxies vip",
    `property stonith-enabled=${manner !== "unfenced"}${isTuned(manner) ? " dc-deadtime=2s" : ""}`,
    "rsc_defaults resource-stickiness=100",
  ];
}

function fenceDevice(lab: Lab): string {
  return `primitive power stonith:fence_lab params switch="${lab.powerDirectory}" pcmk_host_list="${MACHINE_NAMES.join(" ")}"`;
}

/** In ms: the lowest that corosync's own timers for its links can keep, which are derived from it (at 400 it loses nodes that are there). */
export const TUNED_TOKEN_MS = 500;

export function dummyLines(count: number, manner: Manner, own: Pick<OwnWays, "unfencedRest">): readonly string[] {
  const meta = manner === "unfenced" ? own.unfencedRest : "";
  return Array.from({ length: count }, (_, index) => {
    return `primitive d${index} ocf:heartbeat:Dummy params state=/run/dummy-${index} ${meta} op monitor interval=10s`;
  });
}
