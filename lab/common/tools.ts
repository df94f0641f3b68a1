/** Checks for the programs that every lab needs besides util-linux. */
import { spawnSync } from "node:child_process";

const TOOLS = [
  { program: "ip", debian: "iproute2" },
  { program: "nft", debian: "nftables" },
  { program: "arping", debian: "iputils-arping" },
] as const;

/** Returns a message that names the missing programs and their packages, or undefined if none is missing. */
export function labToolsMissing(): string | undefined {
  const missing = TOOLS.filter(({ program }) => spawnSync(program, ["-V"]).error !== undefined);
  if (missing.length === 0) return undefined;
  const programs = missing.map(({ program }) => program).join(", ");
  const packages = missing.map(({ debian }) => debian).join(" ");
  return `${programs} not found (on Debian, run as root: apt-get install ${packages})`;
}
