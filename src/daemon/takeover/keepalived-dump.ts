/**
 * Asks a running keepalived for its state. The kernel does not record who has added an address or an interface, and
 * keepalived's files may have changed since it read them.
 *
 * On SIGUSR1, each of its processes writes a file into its temporary directory (keepalived(8)).
 */
import { constants, existsSync, lstatSync, readlinkSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { readProcessFile, sendSignal } from "../../agents/builtin/processes.js";
import { findHostProcesses } from "../../agents/host-programs.js";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { listDescriptors } from "../../linux/programs.js";

const VRRP_FILE = "keepalived.data";
const FILES = [VRRP_FILE, "keepalived_parent.data", "keepalived_check.data", "keepalived_bfd.data"];
const TIMEOUT_MS: Millis = 3000;
const POLL_MS: Millis = 5;

export interface KeepalivedDump {
  /** The static and virtual addresses that keepalived has added, with the interface that has each. */
  readonly addresses: readonly { readonly address: string; readonly device: string }[];
  readonly interfaces: readonly string[];
  /** `DESTINATION/PREFIX GATEWAY` for each IPv6 route, whether or not it has been added. */
  readonly ipv6Hops: ReadonlySet<string>;
  readonly firewallTable: string | undefined;
}

/** Returns undefined if keepalived writes no such file. It has none to write if it runs only virtual servers. */
export async function requestDump(pid: number): Promise<KeepalivedDump | undefined> {
  const temporary = /(?:^|\0)TMPDIR=(\/[^\0]*)/.exec(readProcessFile(pid, "environ"))?.[1] ?? "/tmp";
  // Its unit may have a private /tmp.
  const pathOf = (name: string) => `/proc/${pid}/root${temporary}/${name}`;
  const changedAt = () => {
    const stats = lstatSync(pathOf(VRRP_FILE), { throwIfNoEntry: false, bigint: true });
    // Any user can create a file there, but only root can then replace one of root.
    return stats?.isFile() && stats.uid === 0n ? stats.ctimeNs : undefined;
  };
  const before = changedAt();
  const created = FILES.map(pathOf).filter((path) => !existsSync(path));
  sendSignal(pid, "SIGUSR1");
  try {
    for (const deadline = performance.now() + TIMEOUT_MS; performance.now() < deadline; await delay(POLL_MS)) {
      if ((changedAt() ?? before) === before || isWriting()) continue;
      const flag = constants.O_RDONLY | constants.O_NOFOLLOW;
      return parseDump(await readFile(pathOf(VRRP_FILE), { encoding: "utf8", flag }));
    }
    return undefined;
  } finally {
    // They contain the VRRP passwords.
    for (const path of created) rmSync(path, { force: true });
  }
}

function isWriting(): boolean {
  const isDump = (pid: number, descriptor: number) =>
    unlessThrown(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`))?.endsWith(".data");
  return findHostProcesses("keepalived").some((pid) => listDescriptors(pid).some((each) => isDump(pid, each)));
}

export function parseDump(text: string): KeepalivedDump {
  const matches = (pattern: RegExp, within = text) => [...within.matchAll(pattern)];
  const addresses = matches(/^ +([\da-f.:]+)(?:\/\d+)? (?:.* )?dev ([^\s@]+).* set\b/gm);
  const created = text.split(/^ Name = /m).filter((part) => /^ +I\/f created by keepalived/m.test(part));
  // An interface that an earlier run has left behind is used again, and does not count as created.
  const used = matches(/^ +Use (?:VMAC, i\/f name|IPVLAN, i\/f) ([^\s,]+)/gm).map(([, name = ""]) => name);
  const hops = matches(/^ +(?:[a-z]+ )*([\da-f]*:[\da-f.:]*)(?:\/(\d+))? .*/gm).flatMap(([line, host = "", prefix]) =>
    matches(/ via inet6 (\S+)/g, line).map(
      ([, gateway = ""]) => `${canonicalAddress(host)}/${prefix ?? 128} ${canonicalAddress(gateway)}`,
    ),
  );
  return {
    addresses: addresses.map(([, address = "", device = ""]) => ({ address: canonicalAddress(address), device })),
    interfaces: [...new Set([...created.map((part) => part.split("\n", 1)[0] ?? ""), ...used])],
    ipv6Hops: new Set(hops),
    firewallTable: /^ nftables table name = (\S+)/m.exec(text)?.[1],
  };
}
