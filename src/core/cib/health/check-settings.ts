/** Reads the settings of a health check. Validation, the core and the agents all use this one parser. */

import { parseBoolean } from "../../model/boolean.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";
import { type AgentName, formatAgent, type Values } from "../configuration.js";
import type { ListenerHints } from "./check-listeners.js";

/** `check` and `ping` are the agents of those names. `resource` is any other primitive with the meta-attribute `check`. */
export type CheckOwner = "check" | "ping" | "resource";

const DNS_TYPES = ["A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"] as const;

/** Hosts are names or IP addresses, without brackets. The `user` of a port is the one who must listen on it. */
export type CheckTarget =
  | {
      readonly kind: "http";
      readonly url: string;
      /** The ranges of status codes that pass. */
      readonly statuses: readonly (readonly [number, number])[];
      readonly expect?: string;
      readonly host?: string;
      readonly caFile?: string;
      readonly verify: boolean;
      readonly user?: string;
    }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number; readonly user?: string }
  | {
      readonly kind: "dns";
      /** `ADDRESS[:PORT]`, with an IPv6 address in brackets. */
      readonly server: string;
      readonly name: string;
      readonly type: (typeof DNS_TYPES)[number];
      readonly expect?: string;
      readonly user?: string;
    }
  | { readonly kind: "systemd"; readonly unit: string }
  | { readonly kind: "process"; readonly program: string; readonly user?: string }
  | { readonly kind: "interface"; readonly name: string }
  | { readonly kind: "ping"; readonly hosts: readonly string[]; readonly attempts: number; readonly required: number }
  | { readonly kind: "command"; readonly command: string; readonly user?: string; readonly isSecure: boolean };

export interface CheckSettings {
  readonly target: CheckTarget;
  readonly intervalMs: Millis;
  /** For a ping, the time to wait for each reply. */
  readonly timeoutMs: Millis;
  readonly rise: number;
  readonly fall: number;
  /** `rise` applies to the first result too. */
  readonly startsFailing: boolean;
  /** Failures do not count for this long, unless the check has passed once. */
  readonly startPeriodMs: Millis;
  /** Its value is 1 or 0, or with `multiplier` that many for each host that answers. */
  readonly attribute?: { readonly name: Name; readonly multiplier?: number };
  /** Whether the resource's monitor fails while the check does. */
  readonly failsMonitor: boolean;
}

/** A check as a host runs it. */
export interface CheckRun {
  readonly resource: ResourceId;
  readonly settings: CheckSettings;
  /** The resource's parameters, for the environment of a command. */
  readonly params: Values;
  /** The values that must not appear in the result. */
  readonly secrets: readonly string[];
  /** The check keeps its result, and makes no attempts. */
  readonly isPaused: boolean;
  /** Set if the results are compared between nodes. A change does not restart the check. */
  readonly peers?: PeerSeries | undefined;
  /** Set if the check asks a port. A change does not restart the check. */
  readonly listeners?: ListenerHints | undefined;
}

/** The ids of the other members' current series of attempts (check-evidence.ts). */
export type PeerSeries = Readonly<Record<"passing" | "failing", readonly string[]>>;

export function differsOnlyInPeers(before: CheckRun | undefined, after: CheckRun | undefined): boolean {
  if (!before || !after || !before.peers !== !after.peers || !(after.peers || after.listeners)) return false;
  const withoutPeers = (run: CheckRun): CheckRun => ({ ...run, peers: undefined, listeners: undefined });
  return deepEqual(withoutPeers(before), withoutPeers(after));
}

/** `parameter` is the name of the setting that is wrong, and `problem` continues a sentence that begins with it. */
export type ParsedCheck =
  | { readonly ok: true; readonly settings: CheckSettings }
  | { readonly ok: false; readonly parameter: string; readonly problem: string };

/**
 * The default start period grows up to this. Three failures must fit into the `failure-timeout` of a new cluster, or a
 * resource would never leave a node on which it cannot work.
 */
export const MAX_DEFAULT_START_PERIOD_MS: Millis = 240_000;

const MIN_INTERVAL_MS: Millis = 100;
const DEFAULT_INTERVAL_MS: Millis = 1000;
const DEFAULT_PORTS: Readonly<Record<string, number>> = { "http:": 80, "https:": 443, "dns:": 53 };
const HOST = /^[A-Za-z0-9:_][A-Za-z0-9:%._-]*$/;
const FORMS =
  "http://HOST[:PORT]/PATH, https://..., tcp://HOST:PORT, dns://ADDRESS[:PORT]/NAME, systemd:UNIT, process:PROGRAM, interface:NAME, ping:HOST or command:COMMAND";

/** The parameters that only some kinds of check have. */
const KINDS_WITH: Readonly<Record<string, readonly CheckTarget["kind"][]>> = {
  status: ["http"],
  host: ["http"],
  ca_file: ["http"],
  verify: ["http"],
  expect: ["http", "dns"],
  user: ["command", "process", "http", "tcp", "dns"],
  secure: ["command"],
  command_timeout: ["command"],
};

export function checkAgentType(agent: AgentName): "check" | "ping" | undefined {
  return (["check", "ping"] as const).find((type) => formatAgent(agent) === `ocf:quorate:${type}`);
}

/** Returns the meta-attribute that stands for a parameter of ocf:quorate:check on other resources. */
export function checkMetaName(parameter: string): string {
  return parameter === "target" ? "check" : `check-${parameter.replaceAll("_", "-")}`;
}

/** Returns the parameters of a resource's check, given its meta-attributes. This is the inverse of `checkMetaName`. */
export function checkParameters(meta: Values): Values {
  const entries = Object.entries(meta).filter(([name]) => /^check(-|$)/.test(name));
  return Object.fromEntries(entries.map(([name, value]) => [name.slice(6).replaceAll("-", "_") || "target", value]));
}

/**
 * Returns the settings of a check, or the first invalid parameter and its problem. `monitorMs` is the interval of the
 * resource's monitor, which is the default for the two agents.
 */
export function parseCheck(owner: CheckOwner, id: ResourceId, params: Values, monitorMs?: Millis): ParsedCheck {
  try {
    return { ok: true, settings: new CheckReader(params).settings(owner, id, monitorMs) };
  } catch (error) {
    if (!(error instanceof InvalidSetting)) throw error;
    return { ok: false, parameter: error.parameter, problem: error.message };
  }
}

class InvalidSetting extends Error {
  constructor(
    readonly parameter: string,
    problem: string,
  ) {
    super(problem);
  }
}

/** Throws the error for an invalid target. Messages do not quote a target, because it may contain a password. */
function invalidTarget(expected: string): never {
  throw new InvalidSetting("target", `must be ${expected}`);
}

class CheckReader {
  constructor(private readonly params: Values) {}

  settings(owner: CheckOwner, id: ResourceId, monitorMs = DEFAULT_INTERVAL_MS): CheckSettings {
    const target = owner === "ping" ? this.hostList() : this.target();
    for (const [name, kinds] of Object.entries(KINDS_WITH))
      if (this.params[name] && !kinds.includes(target.kind))
        throw new InvalidSetting(name, `does not apply to a check of the kind ${target.kind}: remove it`);
    if (!["all", "one"].includes(this.params.passes_on || "all")) this.invalid("passes_on", "all or one");
    if (!this.flag("strict", true) && (this.params.passes_on === "one" || this.flag("timer", false)))
      throw new InvalidSetting("strict", "must be true for a primary check or a timer, which fail by design");
    const isResource = owner === "resource";
    const defaultIntervalMs = isResource ? DEFAULT_INTERVAL_MS : Math.max(MIN_INTERVAL_MS, monitorMs);
    return {
      target,
      intervalMs: this.duration("interval", defaultIntervalMs, MIN_INTERVAL_MS),
      timeoutMs: this.duration("timeout", target.kind === "command" ? this.commandTimeout() : 2000, 1),
      rise: this.count("rise", 1, 1),
      fall: this.count("fall", isResource ? 3 : 1, 1),
      startsFailing: this.flag("timer", false) || this.flag("init_fail", false),
      startPeriodMs: isResource ? this.duration("start_period", 30_000, 0) : 0,
      ...(!isResource && { attribute: this.attribute(owner, id) }),
      failsMonitor: isResource || this.count("failure_score", 0, 0) > 0,
    };
  }

  /** Returns the time limit of a command. As with timeout(1), 0 means no limit, which is represented as one day. */
  private commandTimeout(): Millis {
    return this.duration("command_timeout", 10_000, 0) || 24 * 3_600_000;
  }

  private attribute(owner: CheckOwner, id: ResourceId): NonNullable<CheckSettings["attribute"]> {
    const name = this.params.name || (owner === "ping" ? "pingd" : id);
    if (!/^[\w.][\w.-]*$/.test(name)) throw new InvalidSetting("name", `'${name}' is not a valid attribute name`);
    return owner === "ping" ? { name, multiplier: this.count("multiplier", 1, 0) } : { name };
  }

  private hostList(): CheckTarget {
    const hosts = (this.params.host_list ?? "").split(/[\s,]+/).filter(Boolean);
    if (hosts.length === 0) throw new InvalidSetting("host_list", "is required and names no host");
    const { dampen } = this.params;
    if (dampen && parseDuration(dampen) === undefined)
      throw new InvalidSetting("dampen", `'${dampen}' is not a duration, such as 5s`);
    const invalid = hosts.find((host) => !HOST.test(host));
    if (invalid) throw new InvalidSetting("host_list", `'${invalid}' is neither a name nor an address`);
    const required = Math.ceil(this.count("failure_score", 0, 0) / Math.max(1, this.count("multiplier", 1, 0)));
    return { kind: "ping", hosts, attempts: this.count("attempts", 3, 1), required: Math.max(1, required) };
  }

  private target(): CheckTarget {
    const { target = "", command, user, expect } = this.params;
    if (target && command) throw new InvalidSetting("command", "cannot be combined with target: remove one of them");
    if (!target && !command) throw new InvalidSetting("target", `is required, unless command is set: use ${FORMS}`);
    const [, kind, rest = ""] = /^([a-z]+):(.+)$/s.exec(command ? `command:${command}` : target) ?? [];
    const word = (pattern: RegExp, form: string) => (pattern.test(rest) ? rest : invalidTarget(form));
    const withUser = user ? { user } : {};
    switch (kind) {
      case "http":
      case "https":
        return { ...this.http(parseUrl(target, `${kind}://HOST[:PORT]/PATH`)), ...withUser };
      case "tcp":
        return { ...tcpTarget(target), ...withUser };
      case "dns":
        return { ...dnsTarget(target), ...(expect && { expect }), ...withUser };
      case "systemd":
        return { kind, unit: word(/^\w[\w:.@\\-]{0,240}$/, "systemd:UNIT") };
      case "process":
        return { kind, program: word(/^([^/\s]+|(\/[^/]+)+)$/, "process:NAME or process:/PATH"), ...withUser };
      case "interface":
        return { kind, name: word(/^[^/\s:]{1,15}$/, "interface:NAME") };
      case "ping":
        return { kind, hosts: [word(HOST, "ping:HOST")], attempts: 1, required: 1 };
      case "command":
        return { kind, command: rest, isSecure: this.flag("secure", false), ...withUser };
      default:
        return invalidTarget(`one of ${FORMS}`);
    }
  }

  private http({ href, protocol }: URL): CheckTarget {
    const { status, expect, host, ca_file: caFile } = this.params;
    const statuses = (status || "200-399").split(/[\s,]+/).map((range) => {
      const [, first, last = first] = /^([1-5]\d\d)(?:-([1-5]\d\d))?$/.exec(range) ?? [];
      if (!(Number(first) <= Number(last))) this.invalid("status", "a list of status codes, such as 200-299,401");
      return [Number(first), Number(last)] as const;
    });
    if (host && !/^[\w.:[\]-]+$/.test(host)) this.invalid("host", "a host name");
    if (caFile && !caFile.startsWith("/")) this.invalid("ca_file", "an absolute path");
    const verify = this.flag("verify", true);
    if (caFile && !(verify && protocol === "https:"))
      throw new InvalidSetting("ca_file", "applies only to https with verification: remove it");
    const optional = { ...(expect && { expect }), ...(host && { host }), ...(caFile && { caFile }) };
    return { kind: "http", url: href, statuses, verify, ...optional };
  }

  private duration(name: string, byDefault: Millis, min: Millis): Millis {
    const ms = this.params[name] ? parseDuration(this.params[name]) : byDefault;
    return ms !== undefined && ms >= min ? ms : this.invalid(name, `a duration of at least ${min}ms, such as 2s`);
  }

  private count(name: string, byDefault: number, min: number): number {
    const text = this.params[name] || String(byDefault);
    if (!/^\d{1,9}$/.test(text)) this.invalid(name, "a whole number");
    return Number(text) >= min ? Number(text) : this.invalid(name, `at least ${min}`);
  }

  private flag(name: string, byDefault: boolean): boolean {
    return parseBoolean(this.params[name] || String(byDefault)) ?? this.invalid(name, "true or false");
  }

  private invalid(name: string, expected: string): never {
    throw new InvalidSetting(name, `must be ${expected}, not '${this.params[name]}'`);
  }
}

/**
 * Returns the parsed URL, or throws an error that asks for `form`. It is stricter than `URL`, which repairs missing
 * slashes and removes white space.
 */
function parseUrl(text: string, form: string): URL {
  const url = /^[a-z]+:\/\/[^/\s]\S*$/.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  return url && url.port !== "0" && HOST.test(unbracketedHost(url)) ? url : invalidTarget(form);
}

/**
 * Returns the scheme, host and port to which a check with these parameters sends credentials. Undefined if it sends
 * none.
 */
export function passwordOrigin({ target = "" }: Values): string | undefined {
  if (!/^https?:/.test(target) || !URL.canParse(target)) return undefined;
  const { username, password, origin } = new URL(target);
  return username || password ? origin : undefined;
}

/** Returns whether the check sends a password to a server that no verified certificate identifies. */
export function exposesPassword(target: CheckTarget): boolean {
  if (target.kind !== "http" || (target.verify && target.url.startsWith("https:"))) return false;
  return passwordOrigin({ target: target.url }) !== undefined;
}

export interface CheckPort {
  readonly host: string;
  readonly port: number;
  readonly protocol: "tcp" | "udp";
}

/**
 * Returns where a check sends its request, or undefined if its kind has no port. The refusal of a check of its own
 * virtual address depends on this (validation/guarded-addresses.ts).
 */
export function checkedPort(target: CheckTarget): CheckPort | undefined {
  const endpointOf = (url: URL) => ({ host: unbracketedHost(url), port: urlPort(url) });
  switch (target.kind) {
    case "tcp":
      return { host: target.host, port: target.port, protocol: "tcp" };
    case "http":
      return { ...endpointOf(new URL(target.url)), protocol: "tcp" };
    case "dns":
      return { ...endpointOf(new URL(`dns://${target.server}`)), protocol: "udp" };
    case "ping":
    case "systemd":
    case "process":
    case "interface":
    case "command":
      return undefined;
  }
}

/** Returns the port of an http, https or dns URL, or the default port of its scheme. */
export function urlPort({ port, protocol }: URL): number {
  return Number(port || DEFAULT_PORTS[protocol]);
}

export function unbracketedHost({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

function tcpTarget(text: string): CheckTarget {
  const form = "tcp://HOST:PORT";
  const url = parseUrl(text, form);
  if (!url.port || text.replace(/\/$/, "").toLowerCase() !== `tcp://${url.host}`.toLowerCase()) invalidTarget(form);
  return { kind: "tcp", host: unbracketedHost(url), port: Number(url.port) };
}

/** Returns the server, name and record type of a `dns://` URL (RFC 4501). Throws if it is invalid. */
function dnsTarget(text: string): Extract<CheckTarget, { kind: "dns" }> {
  const form = `dns://ADDRESS[:PORT]/NAME[?type=${DNS_TYPES.join("|")}]`;
  const { host, hostname, pathname, search, username } = parseUrl(text, form);
  const type = DNS_TYPES.find((each) => `?TYPE=${each}` === (search.toUpperCase() || "?TYPE=A"));
  const isIpv4 = /^(\d+\.){3}\d+$/.test(hostname) && hostname.split(".").every((part) => `${+part % 256}` === part);
  const isAddress = isIpv4 || hostname.startsWith("[") || hostname === "localhost";
  if (!type || !isAddress || username || !/^\/([\w-]{1,63}(\.|$))+$/.test(pathname)) invalidTarget(form);
  return { kind: "dns", server: host.replace("localhost", "127.0.0.1"), name: pathname.slice(1), type };
}
