/** Reads the short description of a set-up. The options of `crm setup` and the keys in a file are the same words. */

import { endpointProblem, providerProblem, SHIPPED_DRIVERS } from "../../core/cib/addresses/provider-addresses.js";
import type { Values } from "../../core/cib/configuration.js";
import {
  EXPECTATIONS_SYNTAX,
  formatExpectations,
  parseExpectations,
} from "../../core/cib/health/backend-expectations.js";
import { type CheckOwner, parseCheck } from "../../core/cib/health/check-settings.js";
import { CLIENT_PORTS_SYNTAX, type ClientPort, parseClientPorts } from "../../core/cib/health/client-ports.js";
import type { SetupKind } from "../../core/cib/setups/setup-owner.js";
import { parseDuration } from "../../core/model/duration.js";
import { type IpAddress, isHostAddress, parseIpAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { splitWords } from "./check-values.js";
import { type CommandOption, splitCommandOption } from "./command-option.js";
import {
  LIST_OPTIONS,
  matching,
  readFlag,
  SETUP_OPTIONS,
  type SetupOption,
  SetupOptionError,
  type SetupValues,
} from "./option-values.js";
import { parseStorage, type StorageSettings } from "./storage-options.js";

const PROXIES = ["haproxy", "nginx", "lvs"] as const;

export interface ProxySettings {
  readonly proxy: (typeof PROXIES)[number];
  readonly config: string | undefined;
  /** The value of the meta-attribute `backend-expect`. */
  readonly expect?: string | undefined;
}

export interface UnitSettings extends StorageSettings {
  readonly unit: string;
  /** The addresses start after the unit, and stop before it. */
  readonly isAddressLast: boolean;
  readonly mayRunTwice: boolean;
  /** The check of the running unit, as parameters of ocf:quorate:check. */
  readonly unitCheck: Values | undefined;
}

export interface ProviderSettings {
  /** The name of a driver that ships with Quorate, or an absolute path. */
  readonly driver: string;
  readonly endpoint: string | undefined;
  readonly metadataUrl: string | undefined;
  readonly hasToken: boolean;
  /** The file with a new token. Without one, the set-up keeps the token that it has. */
  readonly tokenFile: string | undefined;
}

export type Setup = {
  readonly name: string;
  /** At least one. IPv4 comes first. */
  readonly families: readonly AddressFamily[];
  readonly prefer: NodeName | undefined;
  /** Undefined if ARP and NDP move the addresses. */
  readonly provider: ProviderSettings | undefined;
  /** The ports that clients use. Undefined leaves them to the address probe to find. */
  readonly ports: readonly ClientPort[] | undefined;
  /** The checks that every node runs, as parameters of ocf:quorate:check. */
  readonly checks: readonly Values[];
} & (
  | { readonly kind: "address" }
  | ({ readonly kind: "load-balancer" } & ProxySettings)
  | ({ readonly kind: "service" } & UnitSettings)
);

export interface AddressFamily {
  readonly version: 4 | 6;
  /** In canonical form, sorted. */
  readonly addresses: readonly string[];
  readonly prefix: string | undefined;
  readonly nic: string | undefined;
  readonly drainTimeout: string | undefined;
}

/** An existing set-up. Its addresses and checks may have edits that `values` cannot express. */
export interface CurrentSetup extends Pick<Setup, "families" | "checks">, Pick<UnitSettings, "unitCheck"> {
  /** Lacks `token-file`, which is not stored. */
  readonly values: SetupValues;
  readonly hasToken: boolean;
}

export const NEW_SETUP: CurrentSetup = { values: {}, families: [], checks: [], unitCheck: undefined, hasToken: false };

/** The name of a service is that of its unit. */
export const DEFAULT_NAMES = { "load-balancer": "lb", address: "address" } as const;

/**
 * Returns the set-up that the options describe. An option that `named` omits keeps its current value, and an empty list
 * removes it. Throws SetupOptionError for an option that is missing, invalid, or not one of this kind.
 */
export function parseSetup(kind: SetupKind, named: SetupValues, current = NEW_SETUP): Setup {
  const values = { ...current.values, ...named };
  for (const [option, { length }] of Object.entries(values) as [SetupOption, readonly string[]][]) {
    if (!SETUP_OPTIONS[kind].some((each) => each === option))
      throw new SetupOptionError(option, `is not an option of ${kind}: use ${SETUP_OPTIONS[kind].join(", ")}`);
    if (length > 1 && !LIST_OPTIONS.includes(option)) throw new SetupOptionError(option, "takes only one value");
  }
  const name = matching(
    values,
    "name",
    /^[A-Za-z][\w.-]{0,39}$/,
    "is invalid: use up to 40 letters, digits and hyphens, starting with a letter",
  );
  const { checks, unitCheck } = changeChecks(kind, named, current);
  const provider = changeProvider(named, current);
  const changed = changeFamilies(named, current.families);
  const families = provider ? changed.map(asHostAddresses) : changed;
  const common = {
    name: name ?? defaultName(kind, values.unit?.[0] ?? ""),
    families,
    ports: parsePorts(values.port ?? [], families),
    prefer: values.prefer?.[0],
    provider,
    checks,
  };
  if (kind === "load-balancer") return { kind, ...common, ...parseProxy(values) };
  return kind === "address" ? { kind, ...common } : { kind, ...common, ...parseUnit(values), unitCheck };
}

function parsePorts(texts: readonly string[], families: readonly AddressFamily[]): ClientPort[] | undefined {
  if (texts.length === 0) return undefined;
  const ports = parseClientPorts(texts.join(" "));
  if (!ports) throw new SetupOptionError("port", `'${texts.join(" ")}' is invalid: use ${CLIENT_PORTS_SYNTAX}`);
  const addresses = families.flatMap((family) => family.addresses);
  const foreign = ports.find(({ address }) => address !== undefined && !addresses.includes(address));
  if (foreign) throw new SetupOptionError("port", `names ${foreign.address}: use one of ${addresses.join(", ")}`);
  return ports;
}

function changeFamilies(named: SetupValues, current: readonly AddressFamily[]): AddressFamily[] {
  const families = named.vip || current.length === 0 ? parseFamilies(named.vip ?? []) : current;
  const nic = matching(
    named,
    "nic",
    /^[^\s/:]{1,15}$/,
    "is not an interface name: list the interfaces with 'ip -br link'",
  );
  const [drainTimeout] = named["drain-timeout"] ?? [];
  if (drainTimeout !== undefined && parseDuration(drainTimeout) === undefined)
    throw new SetupOptionError("drain-timeout", `'${drainTimeout}' must be a duration, such as 60s`);
  return families.map((family) => {
    const old = current.find(({ version }) => version === family.version) ?? current[0];
    return {
      ...family,
      nic: named.nic ? nic : old?.nic,
      drainTimeout: named["drain-timeout"] ? drainTimeout : old?.drainTimeout,
    };
  });
}

function changeProvider(named: SetupValues, current: CurrentSetup): ProviderSettings | undefined {
  const values = { ...current.values, ...named };
  const driver = values.provider?.[0];
  if (driver === undefined) {
    const option = (["endpoint", "metadata-url", "token-file"] as const).find((each) => named[each]?.length);
    if (option) throw new SetupOptionError(option, "needs the option provider: add that, or remove this one");
    return undefined;
  }
  if (named["drain-timeout"]?.length)
    throw new SetupOptionError("drain-timeout", "cannot be used with a provider, whose moves end all connections");
  const invalidDriver = providerProblem(driver);
  if (invalidDriver) throw new SetupOptionError("provider", `'${driver}' ${invalidDriver}`);
  const endpoint = checkedUrl(values, "endpoint");
  const metadataUrl = checkedUrl(values, "metadata-url");
  const files = named["token-file"];
  const needsToken = SHIPPED_DRIVERS.includes(driver);
  if (needsToken && files?.length === 0)
    throw new SetupOptionError("token-file", `cannot be removed, because ${driver} needs a token`);
  const hasToken = needsToken || (files ? files.length > 0 : current.hasToken);
  return { driver, endpoint, metadataUrl, hasToken, tokenFile: files?.[0] };
}

function checkedUrl(values: SetupValues, option: SetupOption): string | undefined {
  const url = values[option]?.[0];
  const problem = url === undefined ? undefined : endpointProblem(url);
  if (problem) throw new SetupOptionError(option, problem);
  return url;
}

/** Returns the family as a provider's agent holds it: on the loopback interface, and without a network. */
function asHostAddresses(family: AddressFamily): AddressFamily {
  const { version, addresses, prefix, nic } = family;
  if (nic !== undefined)
    throw new SetupOptionError(
      "nic",
      "cannot be used with a provider, whose addresses are on lo: remove the option (--unset nic)",
    );
  if (prefix !== undefined && prefix !== (version === 4 ? "32" : "128"))
    throw new SetupOptionError(
      "vip",
      `cannot have the prefix length /${prefix} with a provider, which delivers single addresses: write ${addresses.join(",")}`,
    );
  return { ...family, prefix: undefined };
}

function changeChecks(
  kind: SetupKind,
  named: SetupValues,
  current: CurrentSetup,
): Pick<CurrentSetup, "checks" | "unitCheck"> {
  if (!named.check && !named["primary-check"]) return current;
  // These kinds test the node, so they also mean something where a unit is stopped.
  const testsUnit = (text: string) => kind === "service" && !/^\s*["']?(interface|ping):/.test(text);
  const ordinary = named.check?.filter((text) => !testsUnit(text)).map((text) => parseCheckOption("check", text));
  const primary = named["primary-check"]?.map((text) => parseCheckOption("primary-check", text));
  const unitChecks = (named.check ?? []).filter(testsUnit).map((text) => parseCheckOption("check", text, "resource"));
  if (unitChecks.length > 1)
    throw new SetupOptionError("check", "can test a unit in only one way: combine the tests in a command: check");
  // A target that is named under the other option changes its kind.
  const targets = [...(ordinary ?? []), ...(primary ?? [])].map(({ target }) => target);
  const kept = current.checks.filter(({ target }) => !targets.includes(target));
  const checks = [
    ...(ordinary ?? kept.filter((check) => !isPrimaryCheck(check))),
    ...(primary ?? kept.filter(isPrimaryCheck)),
  ];
  return { checks, unitCheck: unitChecks[0] };
}

export function isPrimaryCheck(params: Values): boolean {
  return params.passes_on === "one";
}

function parseProxy(values: SetupValues): ProxySettings {
  const proxy = PROXIES.find((each) => each === values.proxy?.[0]);
  if (!proxy) throw new SetupOptionError("proxy", "must be haproxy, nginx or lvs");
  const config = matching(values, "config", /^\//, "must be an absolute path that exists on every node");
  const expectations = parseExpectations(values.expect?.join(" ") ?? "");
  if (!expectations) throw new SetupOptionError("expect", `must be ${EXPECTATIONS_SYNTAX}`);
  if (expectations.size === 0) return { proxy, config };
  if (proxy === "nginx")
    throw new SetupOptionError(
      "expect",
      "cannot be used with nginx, which does not report its backends: remove the option (--unset expect), and add a check",
    );
  return { proxy, config, expect: formatExpectations(expectations) };
}

function parseUnit(values: SetupValues): Omit<UnitSettings, "unitCheck"> {
  const unit = matching(values, "unit", /^\w[\w.:@-]{0,240}$/, "is not a unit name: see 'systemctl list-unit-files'");
  if (unit === undefined) throw new SetupOptionError("unit", "is required: specify a systemd unit, such as nginx");
  const storage = parseStorage(values);
  const mayRunTwice = readFlag(values, "may-run-twice");
  if (mayRunTwice && (storage.mounts.length > 0 || storage.drbd !== undefined))
    throw new SetupOptionError(
      "may-run-twice",
      "cannot be used with a disk, because two nodes that use it at once destroy its data: " +
        "remove the option (--unset may-run-twice), and add a fence device",
    );
  const isAddressLast = readFlag(values, "address-last");
  return { unit: unit.replace(/\.service$/, ""), isAddressLast, mayRunTwice, ...storage };
}

export function defaultName(kind: SetupKind, unit: string): string {
  if (kind !== "service") return DEFAULT_NAMES[kind];
  const name = unit.replace(/\.service$/, "").replace(/[:@]/g, "-");
  return (/^[A-Za-z]/.test(name) ? name : `unit-${name}`).slice(0, 40);
}

/** The parameters that say what a check accepts. */
export const CHECK_CRITERIA = ["status", "expect", "host", "ca_file", "verify", "user"];

/** Returns the parameters that may follow the target in the option of a check. */
export function checkWords(owner: CheckOwner): string[] {
  return [
    ...CHECK_CRITERIA,
    "interval",
    "timeout",
    "rise",
    "fall",
    ...(owner === "check" ? ["strict"] : ["start_period"]),
  ];
}

/** Reads `TARGET [NAME=VALUE...]`. Errors quote no target, which may have a password. */
function parseCheckOption(option: "check" | "primary-check", text: string, owner: CheckOwner = "check"): Values {
  const names = checkWords(owner);
  const { target, words } = splitCheckOption(option, text.trimStart());
  const params: Record<string, string> = { target, ...(option === "primary-check" && { passes_on: "one" }) };
  for (const word of words) {
    const [, name = "", value = ""] = /^(\w+)=(.+)$/s.exec(word) ?? [];
    if (!names.includes(name))
      throw new SetupOptionError(option, `has '${word}' after its target: use ${names.join("=, ")}=`);
    params[name] = value;
  }
  const parsed = parseCheck(owner, "check", params);
  if (!parsed.ok) throw new SetupOptionError(option, `is invalid: ${parsed.parameter} ${parsed.problem}`);
  return params;
}

function splitCheckOption(option: SetupOption, text: string): CommandOption {
  if (text.startsWith("command:")) return splitCommandOption(text);
  const all = splitWords(text);
  if (all.some((word) => word.hasTypographicQuote))
    throw new SetupOptionError(
      option,
      `has a value that begins with a typographic quote: replace it with ", or enclose the value in " if it is text`,
    );
  const [target = "", ...words] = all.map((word) => word.text);
  return { target, words };
}

function parseFamilies(texts: readonly string[]): Omit<AddressFamily, "nic" | "drainTimeout">[] {
  const all = texts.flatMap((text) => text.split(",")).map(parseVip);
  if (all.length === 0) throw new SetupOptionError("vip", "is required: specify an unused address, such as 192.0.2.10");
  return ([4, 6] as const).flatMap((version) => {
    const vips = all.filter(({ family }) => family === version);
    const [prefix, ...others] = new Set(vips.map((vip) => vip.prefix));
    if (others.length > 0) {
      const problem = `needs the same prefix length for all IPv${version} addresses; omit it to use that of each network`;
      throw new SetupOptionError("vip", problem);
    }
    const addresses = [...new Set(vips.map(({ canonical }) => canonical))].sort();
    return vips.length === 0 ? [] : [{ version, addresses, prefix }];
  });
}

function parseVip(text: string) {
  const [, host = "", prefix] = /^([^/]*)(?:\/([1-9]\d*))?$/.exec(text) ?? [];
  const address = parseIpAddress(host);
  const invalid = (problem: string) => new SetupOptionError("vip", `'${text}' ${problem}`);
  if (!address || Number(prefix ?? 0) > (address.family === 4 ? 32 : 128))
    throw invalid("is not an IP address with an optional prefix length, such as 192.0.2.10/24");
  if (!isHostAddress(address) || isReserved(address, Number(prefix ?? 32)))
    throw invalid("is a reserved address: choose an unused host address in the nodes' network");
  return { ...address, prefix };
}

/**
 * Returns whether the address cannot be a service's: a loopback address, any other in ::/8, or the first or last
 * address of an IPv4 network.
 */
function isReserved({ family, canonical }: IpAddress, prefix: number): boolean {
  if (family === 6) return /^[0-9a-f]{0,2}:/.test(canonical);
  const size = 2 ** (32 - prefix);
  const host = canonical.split(".").reduce((sum, byte) => sum * 256 + Number(byte), 0) % size;
  return canonical.startsWith("127.") || (size > 2 && (host === 0 || host === size - 1));
}
