/** Runs the probes of `two-node-mode=availability`: pings the gateway, and resolves addresses with ARP or NDP. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import type { Millis } from "../../core/model/duration.js";
import { canonicalAddress, parseIpAddress } from "../../core/model/ip-address.js";
import type { NetworkProbe, NetworkProbeResult } from "../../core/protocol/host-io.js";

/** Reading the routes for every ping would double the idle cost. */
const ROUTES_MAX_AGE_MS: Millis = 10_000;
const COMMAND_TIMEOUT_MS: Millis = 2000;

interface Network {
  readonly nic: string;
  readonly gateways: readonly string[];
}

export class NetworkProber {
  private readonly networks = new Map<string, Network & { readonly readAt: number }>();

  /** Never rejects. */
  async probe(probe: NetworkProbe): Promise<NetworkProbeResult> {
    const addresses = probe.addresses.filter(parseIpAddress);
    const networks = await Promise.all(addresses.map((address) => this.network(address, probe.nic)));
    if (probe.kind === "gateway") {
      const gateways = probe.gateways.length > 0 ? probe.gateways : networks.flatMap((each) => each.gateways);
      return pingAny([...new Set(gateways)], probe.waitMs);
    }
    const peer = probe.peer.filter(parseIpAddress);
    const targets = networks.flatMap(({ nic }, index) =>
      /^[^\s#'"\\]+$/.test(nic) ? [addresses[index], ...peer].map((address) => `${address} dev ${nic}`) : [],
    );
    const answered = await resolveNeighbours([...new Set(targets)], probe.waitMs);
    const hasAnswered = (address: string) => answered.has(canonicalAddress(address));
    return { responded: addresses.some(hasAnswered), peerResponded: peer.some(hasAnswered) };
  }

  /** A default route that has disappeared is remembered, so that its loss counts as an unreachable gateway. */
  private async network(address: string, nic: string): Promise<Network> {
    const key = `${address} ${nic}`;
    const known = this.networks.get(key);
    if (known?.nic && performance.now() - known.readAt < ROUTES_MAX_AGE_MS) return known;
    const family = address.includes(":") ? "-6" : "-4";
    const routes = await run("ip", ["-o", family, "route", "show", "table", "main", "match", address]);
    const found = parseRoutes(routes?.output ?? "", nic);
    const gateways = found.gateways.length > 0 ? found.gateways : (known?.gateways ?? []);
    this.networks.set(key, { nic: found.nic, gateways, readAt: performance.now() });
    return { nic: found.nic, gateways };
  }
}

/**
 * Finds an address's interface and its default gateways in the output of `ip -o route show match ADDRESS`. Unless `nic`
 * is given, the interface is that of the narrowest route without a gateway, as in the vip agent.
 */
export function parseRoutes(output: string, nic: string): Network {
  const lines = output.split("\n");
  const local = lines.flatMap((line) => {
    const [, prefix, device] = /^\S+\/(\d+) dev (\S+)/.exec(line) ?? [];
    return device ? [{ prefix: Number(prefix), device }] : [];
  });
  const chosen = nic || (local.sort((a, b) => b.prefix - a.prefix)[0]?.device ?? "");
  const gateways = lines
    .filter((line) => line.startsWith("default "))
    .flatMap((line) => [...line.matchAll(/via (?:inet6 )?(\S+) dev (\S+)/g)])
    .filter(([, , device]) => device === chosen)
    .map(([, gateway = ""]) => (gateway.startsWith("fe80:") ? `${gateway}%${chosen}` : gateway));
  return { nic: chosen, gateways };
}

/** Without a gateway, or without the ping program, there is no result. */
async function pingAny(gateways: readonly string[], waitMs: Millis): Promise<NetworkProbeResult> {
  const ping = (gateway: string) => run("ping", ["-n", "-q", "-c", "1", "-W", String(waitMs / 1000), gateway]);
  const results = (await Promise.all(gateways.map(ping))).filter((result) => result !== undefined);
  return results.length === 0 ? {} : { responded: results.some(({ code }) => code === 0) };
}

/** Has the kernel resolve each `ADDRESS dev NIC` afresh. Returns the canonical addresses that were answered for. */
async function resolveNeighbours(targets: readonly string[], waitMs: Millis): Promise<ReadonlySet<string>> {
  if (targets.length === 0) return new Set();
  const script = (commands: (target: string) => string) => targets.map(commands).join("");
  const result = await run("ip", ["-force", "-batch", "-"], ({ stdin, stdout }) => {
    stdin.write(script((target) => `neigh replace ${target} nud failed\nneigh replace ${target} use\n`));
    // The output of this command shows that the requests are out, however long ip took to start.
    stdin.write("link show dev lo\n");
    const collect = () => stdin.end(script((target) => `neigh show to ${target}\nneigh del ${target}\n`));
    stdout.once("data", () => setTimeout(collect, waitMs));
  });
  const entries = result?.output.matchAll(/^(\S+) lladdr .*\b(?:REACHABLE|DELAY)\b/gm) ?? [];
  return new Set([...entries].map(([, address = ""]) => canonicalAddress(address)));
}

/** Resolves with undefined if the program could not be started. */
function run(
  program: string,
  args: readonly string[],
  interact = (child: ChildProcessWithoutNullStreams): void => void child.stdin.end(),
): Promise<{ code: number | null; output: string } | undefined> {
  return new Promise((resolve) => {
    const options = { env: { PATH: SEARCH_PATH, LC_ALL: "C" }, timeout: COMMAND_TIMEOUT_MS };
    const child = trySpawn(() => spawn(program, args, options));
    if (child instanceof Error) return resolve(undefined);
    let output = "";
    child.once("error", () => resolve(undefined)).once("close", (code) => resolve({ code, output }));
    child.stdin.on("error", () => {});
    child.stdout.on("data", (chunk) => (output += chunk));
    child.stderr.resume();
    interact(child);
  });
}
