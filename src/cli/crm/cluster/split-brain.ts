/**
 * Isolates this node with nftables rules, to test fencing. The rules expire on their own, because they may also cut the
 * administrator's connection.
 */
import type { Millis } from "../../../core/model/duration.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { runProcess } from "./ssh.js";

const NFT_TABLE = "quorate_crash_test";

/** Drops all traffic to and from `addresses` for `durationMs`. Returns a function that removes the rules early. */
export async function isolateFrom(addresses: readonly string[], durationMs: Millis): Promise<() => Promise<void>> {
  await runNft(buildDropRules(addresses, durationMs));
  return () => runNft(`delete table inet ${NFT_TABLE}`);
}

function buildDropRules(addresses: readonly string[], durationMs: Millis): string {
  const families = [
    { type: "ipv4_addr", match: "ip", members: addresses.filter((address) => !address.includes(":")) },
    { type: "ipv6_addr", match: "ip6", members: addresses.filter((address) => address.includes(":")) },
  ].filter(({ members }) => members.length > 0);
  const sets = families.map(({ type, match, members }) => {
    const elements = members.map((address) => `${address} timeout ${Math.ceil(durationMs / 1000)}s`);
    return `set ${match}_peers { type ${type}; flags timeout; elements = { ${elements.join(", ")} }; }`;
  });
  const chain = (hook: "input" | "output", addressField: "saddr" | "daddr") => {
    const drops = families.map(({ match }) => `${match} ${addressField} @${match}_peers drop;`);
    return `chain ${hook} { type filter hook ${hook} priority -300; ${drops.join(" ")} }`;
  };
  // Recreate the table, so that addresses from an earlier test do not stay in the sets.
  const reset = `table inet ${NFT_TABLE}\ndelete table inet ${NFT_TABLE}`;
  return [reset, `table inet ${NFT_TABLE} {`, ...sets, chain("input", "saddr"), chain("output", "daddr"), "}\n"].join(
    "\n",
  );
}

async function runNft(script: string): Promise<void> {
  const { code, stderr } = await runProcess("nft", ["-f", "-"], Buffer.from(script));
  if (code !== 0) throw new CommandError(ExitCode.error, `nft: ${stderr.trim()}`);
}
