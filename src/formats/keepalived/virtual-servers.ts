/** Reads the virtual servers of a keepalived configuration (keepalived.conf(5), "Virtual server(s)"). */
import type { Millis } from "../../core/model/duration.js";
import type { Statement } from "./statements.js";

const DEFAULT_DELAY_LOOP_SECONDS = 60;

/** An address as it is written. The port is 0 if it is omitted. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** The packets that a service of the kernel receives. */
export type ServiceKey = ({ readonly kind: "address" } & Endpoint) | { readonly kind: "fwmark"; readonly mark: number };

interface RealServer extends Endpoint {
  readonly weight: number;
  readonly isChecked: boolean;
}

export interface VirtualServer {
  /** The name of its virtual_server_group, if it has one. */
  readonly group: string | undefined;
  /** One for each entry of a group. A range of addresses is represented by its first. */
  readonly keys: readonly ServiceKey[];
  /** In upper case. The default depends on the version of keepalived. */
  readonly protocol: string | undefined;
  readonly realServers: readonly RealServer[];
  readonly sorryServer: Endpoint | undefined;
  /** The longest time between two checks of a real server, or 0 if none is checked. */
  readonly checkIntervalMs: Millis;
}

export function readVirtualServers(statements: readonly Statement[]): VirtualServer[] {
  return named(statements, "virtual_server").map(({ values, block = [] }) => {
    const group = values[0] === "group" ? values[1] : undefined;
    const entries = named(statements, "virtual_server_group")
      .filter((each) => each.values[0] === group)
      .flatMap((each) => each.block ?? []);
    const sorryServer = named(block, "sorry_server").at(-1);
    return {
      group,
      keys: group === undefined ? [toKey(values)] : entries.map((entry) => toKey([entry.keyword, ...entry.values])),
      protocol: named(block, "protocol").at(-1)?.values[0]?.toUpperCase(),
      realServers: named(block, "real_server").map(toRealServer),
      sorryServer: sorryServer && toEndpoint(sorryServer.values),
      checkIntervalMs: 1000 * longestDelayLoop(block, DEFAULT_DELAY_LOOP_SECONDS),
    };
  });
}

function named(statements: readonly Statement[], keyword: string): Statement[] {
  return statements.filter((statement) => statement.keyword === keyword);
}

function toKey(words: readonly string[]): ServiceKey {
  return words[0] === "fwmark" ? { kind: "fwmark", mark: Number(words[1]) } : { kind: "address", ...toEndpoint(words) };
}

function toEndpoint([address = "", port = "0"]: readonly string[]): Endpoint {
  return { address: address.replace(/[-/].*/, ""), port: Number(port) };
}

function toRealServer({ values, block = [] }: Statement): RealServer {
  return {
    ...toEndpoint(values),
    weight: Number(named(block, "weight").at(-1)?.values[0] ?? 1),
    isChecked: block.some(isChecker),
  };
}

function isChecker({ keyword }: Statement): boolean {
  return /_(CHECK|GET)$/.test(keyword);
}

/**
 * Returns the longest interval of any checker in the block, in seconds, or 0 if there is none. A checker inherits
 * `delay_loop` from its real server, and that from its virtual server.
 */
function longestDelayLoop(block: readonly Statement[], inherited: number): number {
  const delayIn = (statements: readonly Statement[] = []) => Number(named(statements, "delay_loop").at(-1)?.values[0]);
  const own = delayIn(block) || inherited;
  const ofCheckers = block.filter(isChecker).map((checker) => delayIn(checker.block) || own);
  const ofServers = named(block, "real_server").map((server) => longestDelayLoop(server.block ?? [], own));
  return Math.max(0, ...ofCheckers, ...ofServers);
}
