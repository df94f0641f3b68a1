/** Reads the options of a set-up from its resources, and prints them as an entry of quorate.yaml. */

import type { Primitive, Values } from "../../core/cib/configuration.js";
import { BACKEND_EXPECT } from "../../core/cib/health/backend-expectations.js";
import { type CheckOwner, checkParameters } from "../../core/cib/health/check-settings.js";
import { commandOf } from "../../core/cib/health/check-users.js";
import { CLIENT_PORTS, formatStatedPort, parseClientPorts } from "../../core/cib/health/client-ports.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { addressesOf, type StoredSetup } from "../../core/cib/setups/setups.js";
import { mappingTree, printYaml } from "../common/yaml-printer.js";
import { quoteIfNeeded } from "./check-values.js";
import { formatCommandOption } from "./command-option.js";
import { defaultCheckTiming, defaultStrict, hasAddressLast, versionOf } from "./objects.js";
import { SETUP_OPTIONS, type SetupValues } from "./option-values.js";
import {
  type AddressFamily,
  type CurrentSetup,
  checkWords,
  isPrimaryCheck,
  NEW_SETUP,
  parseSetup,
  type Setup,
} from "./options.js";
import { formatMount, readMount } from "./storage-options.js";

export function readSetup(stored: StoredSetup): CurrentSetup {
  const { kind, name, vips, checks, server, preference } = stored;
  const families = vips.map(readFamily).sort((a, b) => a.version - b.version);
  const nodeChecks = checks.map(({ params }) => effectiveValues(params));
  const meta = effectiveValues(server?.meta);
  const unitCheck = kind === "service" && meta.check ? checkParameters(meta) : undefined;
  const { provider, endpoint, metadata_url: metadataUrl, token } = effectiveValues(vips[0]?.params);
  const all = {
    name,
    vip: families.flatMap(({ addresses, prefix }) => addresses.map((each) => (prefix ? `${each}/${prefix}` : each))),
    port: readPorts(vips),
    nic: families[0]?.nic,
    "drain-timeout": families[0]?.drainTimeout,
    prefer: preference?.node,
    provider,
    endpoint: endpoint || undefined,
    "metadata-url": metadataUrl || undefined,
    proxy: server?.agent.type,
    config: effectiveValues(server?.params).conf,
    expect: meta[BACKEND_EXPECT]?.match(/[^\s,]+/g),
    unit: server?.agent.type,
    mount: stored.mounts.map(readMount).map(formatMount),
    drbd: effectiveValues(stored.drbd?.params).drbd_resource,
    needs: stored.needs,
    nodes: stored.nodes,
    "address-last": hasAddressLast(stored) ? "true" : undefined,
    "may-run-twice": meta.requires === "quorum" ? "true" : undefined,
    check: [
      ...(unitCheck ? [formatCheck("resource", unitCheck, {})] : []),
      ...nodeChecks.filter((check) => !isPrimaryCheck(check)).map(formatNodeCheck),
    ],
    "primary-check": nodeChecks.filter(isPrimaryCheck).map(formatNodeCheck),
  };
  const options = SETUP_OPTIONS[kind].filter((option) => option !== "token-file");
  const values = Object.fromEntries(options.map((option) => [option, [all[option] ?? []].flat()]));
  return { values, families, checks: nodeChecks, unitCheck, hasToken: Boolean(token) };
}

/** Returns the set-up as its options describe it, without other edits. Throws SetupOptionError. */
export function withoutEdits(stored: StoredSetup): Setup {
  const { values, hasToken } = readSetup(stored);
  return parseSetup(stored.kind, values, { ...NEW_SETUP, hasToken });
}

function readPorts(vips: readonly Primitive[]): string[] {
  const lists = vips.map(({ meta }) => parseClientPorts(effectiveValues(meta)[CLIENT_PORTS] ?? ""));
  const ports = new Set(lists.flatMap((list) => list?.map(formatStatedPort) ?? []));
  return ports.size === 0 && lists.some(Boolean) ? ["none"] : [...ports];
}

function readFamily(vip: Primitive): AddressFamily {
  const { cidr_netmask: prefix, nic, drain_timeout: drainTimeout } = effectiveValues(vip.params);
  return { version: versionOf(vip), addresses: addressesOf(vip).toSorted(), prefix, nic, drainTimeout };
}

function formatNodeCheck(params: Values): string {
  return formatCheck("check", params, { ...defaultCheckTiming(params), strict: defaultStrict(params) });
}

/** Returns a check as the value of its set-up option. */
function formatCheck(owner: CheckOwner, params: Values, defaults: Values): string {
  const entries = checkWords(owner)
    .map((name) => [name, params[name] ?? ""] as const)
    .filter(([name, value]) => value !== "" && value !== defaults[name]);
  const command = commandOf(params);
  if (command !== undefined) return formatCommandOption(command, Object.fromEntries(entries));
  const words = entries.map(([name, value]) => `${name}=${quoteIfNeeded(value)}`);
  const target = params.target?.replace(/(?<=^\w+:).+/s, quoteIfNeeded);
  return [target, ...words].join(" ");
}

/** Prints the key `setup` of quorate.yaml, with one entry for each set-up. */
export function printSetups(setups: readonly StoredSetup[]): string {
  const entries = setups.map((setup) => mappingTree({ [setup.kind]: optionsTree(readSetup(setup).values) }));
  return printYaml(mappingTree({ setup: entries }));
}

function optionsTree(values: SetupValues) {
  const entries = Object.entries(values).map(([option, list]) => [option, list.length > 1 ? list : list[0]]);
  return mappingTree(Object.fromEntries(entries));
}
