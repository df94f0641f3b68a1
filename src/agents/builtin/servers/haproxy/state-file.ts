/**
 * Finds the changes to `server` lines that a reload has ignored. With `load-server-state-from-file`, HAProxy prefers the
 * saved port, check port, check address and use of TLS to those in its configuration, and the saved address to a new
 * host name.
 *
 * Never: a setting that the configuration has not changed is reported. The runtime API or DNS may have set it.
 */
import { isIP } from "node:net";
import type { Millis } from "../../../../core/model/duration.js";
import { canonicalAddress } from "../../../../core/model/ip-address.js";
import { type AgentCall, waitUntil } from "../../agent.js";
import { runProgram } from "../../programs.js";
import { readCopy, writeCopy } from "../configuration.js";
import type { Server } from "../server.js";
import { type ConfiguredServer, listServers, listStatements } from "./configuration.js";
import type { HaproxyServer, ServerTarget } from "./replies.js";
import { nameOf } from "./servers.js";
import { findCommandSocket } from "./sockets.js";
import { readServerTable } from "./states.js";

/** The copy of the last configuration that was fully in force. It exists only while a later one is not. */
const IN_FORCE = "active.in-force";
/** On a stats socket, the old worker may answer for a moment after a reload. */
const HANDOVER_MS: Millis = 1000;
const LOOKUP_MS: Millis = 2000;
const MAX_LOOKUPS = 8;
/** `[FAMILY@]HOST[:PORT]` without variables or offsets. The name of an SRV record begins with an underscore. */
const LITERAL_ENDPOINT = /^(?:(?:ipv|tcp)[46]?@)?(?:\[([\da-f:.]+)\]|([a-z\d][\w.-]*|[\da-f:.]+?))(?::(\d+))?$/i;

type Setting = keyof ServerTarget;

const SETTING_NAMES: Readonly<Record<Setting, string>> = {
  address: "address",
  port: "port",
  checkAddress: "check address",
  checkPort: "check port",
  tls: "option",
};

interface ServerChange {
  /** `BACKEND/SERVER`. */
  readonly server: string;
  readonly setting: Setting;
  /** The new value. That of `address` is a host name. */
  readonly value: string;
}

/** Resolves with the cause and the cure if HAProxy has loaded `text`, but still has a setting that `text` changes. */
export async function findIgnoredChange(server: Server, text: string, previous: string): Promise<string | undefined> {
  const { call } = server;
  // A repeated reload must fail again, and a return to the old file must succeed.
  const inForce = readCopy(call, IN_FORCE) || previous;
  const changes = listOverridableChanges(inForce, text);
  let difference: string | undefined;
  if (changes.length > 0) {
    const addresses = await resolveHosts(call, changes);
    await waitUntil(call, HANDOVER_MS, async () => {
      const table = await readServerTable(call, findCommandSocket(server, text));
      if (table) difference = describeDifference(changes, table, addresses);
      return table !== undefined && difference === undefined;
    });
  }
  writeCopy(call, IN_FORCE, difference && inForce);
  return (
    difference &&
    `${difference}, because HAProxy prefers its state file: remove 'load-server-state-from-file' from the configuration, or rename the server`
  );
}

/** Returns the changed settings that a state file can override. */
export function listOverridableChanges(before: string, after: string): ServerChange[] {
  if (listStatements(after, /^load-server-state-from-file$/).every(({ words }) => words[1] === "none")) return [];
  const hasConditionalDefaults = listStatements(after, /^default-server$/).some(({ isConditional }) => isConditional);
  const settings = hasConditionalDefaults ? ["port" as const] : (Object.keys(SETTING_NAMES) as Setting[]);
  const earlier = listServers(before);
  return [...listServers(after)].flatMap(([server, line]) => {
    const old = earlier.get(server);
    const oldTarget = old && literalTarget(old);
    const target = literalTarget(line);
    return settings.flatMap((setting) => {
      const value = target[setting];
      // The name of a new server has just been resolved, and a second lookup may rightly give another address.
      if (setting === "address" && !old) return [];
      return value === undefined || value === oldTarget?.[setting] ? [] : { server, setting, value };
    });
  });
}

/** Returns the settings whose values follow from the text alone. A literal address is left out: it always applies. */
function literalTarget({ endpoint, options, isConditional }: ConfiguredServer): ServerTarget {
  const [, bracketed, host = bracketed, port = "0"] = LITERAL_ENDPOINT.exec(endpoint) ?? [];
  // The address 0.0.0.0 marks a slot that is filled at run time.
  if (isConditional || host === undefined || host === "0.0.0.0") return {};
  // A variable may stand for any options.
  if (options.some((word) => word.includes("$"))) return { port };
  const option = (name: string) => (options.includes(name) ? options[options.lastIndexOf(name) + 1] : undefined);
  const checkAddress = option("addr") ?? "none";
  return {
    address: isIP(host) || options.includes("resolvers") ? undefined : host,
    port,
    checkAddress: checkAddress === "none" || isIP(checkAddress) ? canonicalAddress(checkAddress) : undefined,
    checkPort: option("port") ?? port,
    tls: options.lastIndexOf("ssl") > options.lastIndexOf("no-ssl") ? "ssl" : "no-ssl",
  };
}

/** Resolves with the addresses of the new host names. A name whose lookup fails has none. */
async function resolveHosts(call: AgentCall, changes: readonly ServerChange[]): Promise<Map<string, string[]>> {
  const hosts = new Set(changes.filter(({ setting }) => setting === "address").map(({ value }) => value));
  const lookups = [...hosts].slice(0, MAX_LOOKUPS).map(async (host) => {
    const { stdout } = await runProgram(call, ["getent", "ahosts", "--", host], { timeoutMs: LOOKUP_MS });
    return [host, (stdout.match(/^\S+/gm) ?? []).map(canonicalAddress)] as const;
  });
  return new Map(await Promise.all(lookups));
}

/** Returns a clause about the first change that the running servers lack. */
function describeDifference(
  changes: readonly ServerChange[],
  table: readonly HaproxyServer[],
  addresses: ReadonlyMap<string, readonly string[]>,
): string | undefined {
  const targets = new Map(table.map((each) => [nameOf(each), each.target]));
  for (const { server, setting, value } of changes) {
    const running = targets.get(server)?.[setting];
    const accepted = setting === "address" ? (addresses.get(value) ?? []) : [value];
    if (running !== undefined && accepted.length > 0 && !accepted.includes(running))
      return `server ${server} still has the ${SETTING_NAMES[setting]} ${running} instead of ${value}`;
  }
  return undefined;
}
