/**
 * Records the gratuitous ARP and unsolicited neighbour advertisements that a machine receives, using nftables tracing.
 */
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { eventually } from "./eventually.js";

export interface Announcement {
  readonly address: string;
  readonly atMs: number;
}

export class Announcements {
  /** Oldest first. */
  readonly received: Announcement[] = [];

  private constructor(private readonly stopListening: () => void) {}

  /** Resolves when tracing is active, so that no later announcement is missed. */
  static async listen(machine: Machine, addresses: readonly string[]): Promise<Announcements> {
    await machine.runOrFail(["nft", "-f", "-"], { input: rules(addresses) });
    const monitor = machine.spawn(["nft", "monitor", "trace"], ["ignore", "pipe", "inherit"]);
    const announcements = new Announcements(() => void monitor.kill());
    const lines = createInterface({ input: monitor.stdout ?? process.stdin });
    lines.on("line", (line) => {
      const address = / rule .*saddr (?:ip )?(\S+) .*nftrace set 1/.exec(line)?.[1];
      if (address) announcements.received.push({ address, atMs: monotonicMs() });
    });
    await eventually("nft monitor is listening", async () =>
      assert.ok(isTracing(await machine.runOrFail(["cat", "/proc/net/netlink"]))),
    );
    return announcements;
  }

  forAddress(address: string, fromMs = 0): readonly Announcement[] {
    return this.received.filter((each) => each.address === address && each.atMs >= fromMs);
  }

  stop(): void {
    this.stopListening();
  }
}

/** True if a socket listens to NETLINK_NETFILTER (12), group NFNLGRP_NFTRACE (9). */
function isTracing(sockets: string): boolean {
  const rows = sockets.split("\n").map((line) => line.trim().split(/\s+/));
  return rows.some(
    ([, protocol, , groups = "0"]) => protocol === "12" && (Number.parseInt(groups, 16) & (1 << 8)) !== 0,
  );
}

function rules(addresses: readonly string[]): string {
  const trace = (match: string) => `    ${match} meta nftrace set 1\n`;
  const ipv4 = addresses.filter((address) => !address.includes(":"));
  const ipv6 = addresses.filter((address) => address.includes(":"));
  return [
    table(
      "arp",
      ipv4.map((address) => trace(`arp saddr ip ${address}`)),
    ),
    table(
      "ip6",
      ipv6.map((address) => trace(`ip6 saddr ${address} icmpv6 type nd-neighbor-advert`)),
    ),
  ].join("");
}

function table(family: string, lines: readonly string[]): string {
  const reset = `table ${family} announcements\ndelete table ${family} announcements\n`;
  return `${reset}table ${family} announcements {\n  chain received {\n    type filter hook input priority 0\n${lines.join("")}  }\n}\n`;
}
