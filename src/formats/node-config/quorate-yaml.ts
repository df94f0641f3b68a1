/**
 * Parses `quorate.yaml`: the cluster's nodes and links, and this node's local settings.
 *
 *     cluster: web
 *     token: 1000ms
 *     nodes:
 *       - { name: lb1, id: 1, address: 198.18.0.1 }
 *       - { name: lb2, id: 2, address: 198.18.0.2, votes: 1 }
 *     quorum: { two_node: true }
 *
 * A node with several links has `addresses: [A, B]`, in link order. The options under `quorum` are those of
 * votequorum(5). `nodes` and `quorum` only bootstrap the cluster: later changes are stored as revisions. So do `setup`,
 * `fence`, `configuration`, `etcd` and `tickets`, which file-configuration.ts parses.
 */

import * as z from "zod/mini";
import type { MembershipConfig, QuorumOptions } from "../../core/cib/membership/membership-config.js";
import {
  QUORUM_OPTION_NAMES,
  QUORUM_OPTIONS,
  readQuorumOptions,
  UNSUPPORTED_OPTIONS,
} from "../../core/cib/options/quorum-options.js";
import {
  allowsTwoNode,
  MAX_LINKS,
  MAX_NODE_ID,
  MAX_NODE_VOTES,
  validateMembership,
} from "../../core/cluster/quorum/membership-validation.js";
import { canonicalAddress, isHostAddress, parseIpAddress } from "../../core/model/ip-address.js";
import { isNodeName } from "../../core/model/names.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { MAX_TOKEN_MS, MIN_TOKEN_MS } from "../../core/model/timing.js";
import { defined } from "../common/defined.js";
import { quoted } from "../common/problem.js";
import {
  ABSOLUTE_PATH,
  duration,
  ifValid,
  integer,
  type KeyPath,
  LOG_LEVEL,
  mapping,
  nonEmptyList,
  oneOf,
  PORT,
  parseSettings,
  type SettingsDocument,
  type SettingsResult,
  scalar,
  textMatching,
} from "../common/settings-schema.js";
import { DEFAULT_PATHS, DEFAULT_PORT, DEFAULT_TOKEN_MS, type QuorateConfig } from "./quorate-config.js";

const NAME = textMatching('a name made of letters, digits, ".", "_" and "-" (not only digits)', isNodeName);

const ADDRESS = textMatching("a unicast IPv4 or IPv6 address", (text) => {
  const address = parseIpAddress(text);
  return address !== undefined && isHostAddress(address);
});

const NODE_FIELDS = {
  name: NAME,
  id: integer(1, MAX_NODE_ID),
  address: z.optional(ADDRESS),
  addresses: z.optional(
    nonEmptyList(ADDRESS).check(z.maxLength(MAX_LINKS, `must have at most ${MAX_LINKS} entries, one per link`)),
  ),
  votes: z.optional(integer(0, MAX_NODE_VOTES)),
};

/** `readQuorumOptions` validates the values, and explains why an unsupported option is refused. */
const QUORUM_FIELDS = {
  ...Object.fromEntries(
    Object.keys({ ...QUORUM_OPTIONS, ...UNSUPPORTED_OPTIONS }).map((name) => [name, z.optional(z.string())]),
  ),
  auto_tie_breaker_node: z.optional(z.pipe(z.transform(joinScalars), z.string())),
};

const SETTINGS = mapping({
  cluster: NAME,
  node: z.optional(NAME),
  key: z._default(ABSOLUTE_PATH, DEFAULT_PATHS.keyFile),
  token: z._default(duration(MIN_TOKEN_MS, MAX_TOKEN_MS), DEFAULT_TOKEN_MS),
  port: z._default(PORT, DEFAULT_PORT),
  link_mode: z._default(oneOf(["passive", "active"]), "passive"),
  nodes: nonEmptyList(mapping(NODE_FIELDS)),
  quorum: z.nullish(mapping(QUORUM_FIELDS, [...QUORUM_OPTION_NAMES])),
  state: z._default(ABSOLUTE_PATH, DEFAULT_PATHS.stateDir),
  run: z._default(ABSOLUTE_PATH, DEFAULT_PATHS.runDir),
  watchdog: z.optional(mapping({ device: ABSOLUTE_PATH, timeout: z.optional(duration(1000)) })),
  reboot: z.optional(scalar("a command, such as systemctl reboot --force --force", (text) => text.trim() || undefined)),
  log: LOG_LEVEL,
  setup: z.optional(z.unknown()),
  fence: z.optional(z.unknown()),
  configuration: z.optional(z.unknown()),
  etcd: z.optional(z.unknown()),
  tickets: z.optional(z.unknown()),
});

/** The input of the checks that span several keys, which run even if other parts of the file are invalid. */
const PARTIAL_MEMBERSHIP = z.object({
  node: ifValid(NAME),
  nodes: ifValid(z.array(ifValid(z.object({ ...NODE_FIELDS, votes: ifValid(NODE_FIELDS.votes) })))),
  quorum: ifValid(
    z.object(Object.fromEntries(Object.entries(QUORUM_FIELDS).map(([name, field]) => [name, ifValid(field)]))),
  ),
});

/** Turns a list of scalars into one space-separated string and leaves anything else unchanged. */
function joinScalars(value: unknown): unknown {
  return Array.isArray(value) && value.every((item) => typeof item === "string") ? value.join(" ") : value;
}

/** The keys that file-configuration.ts reads. A mistake in them must not keep a node from restarting. */
const RESOURCE_KEYS = ["setup", "fence", "configuration", "etcd", "tickets"];

/** Reports all problems in one run. `file` is used only in their positions. */
export function parseQuorateYaml(text: string, file: string): SettingsResult<QuorateConfig> {
  return parseSettings(text, file, "quorate.yaml", readSettings, RESOURCE_KEYS);
}

/**
 * Reports the problems of the settings, and returns the nodes and quorum options if they are valid. A file without `nodes`
 * starts no daemon, but can be applied to a cluster.
 */
export function checkSettings(document: SettingsDocument): MembershipConfig | undefined {
  if (document.has(["nodes"])) return readSettings(document)?.membership;
  document.validate(z.partial(SETTINGS, { cluster: true, nodes: true }));
  return undefined;
}

function readSettings(document: SettingsDocument): QuorateConfig | undefined {
  const settings = document.validate(SETTINGS);
  const membership = readMembership(document);
  if (!settings) return undefined;
  const { cluster, node, watchdog, reboot } = settings;
  return {
    cluster,
    ...defined({ node, reboot }),
    keyFile: settings.key,
    tokenMs: settings.token,
    port: settings.port,
    linkMode: settings.link_mode,
    membership,
    ...(RESOURCE_KEYS.some((key) => document.has([key])) && { hasResources: true }),
    stateDir: settings.state,
    runDir: settings.run,
    ...(watchdog && { watchdog: { device: watchdog.device, ...defined({ timeoutMs: watchdog.timeout }) } }),
    logLevel: settings.log,
  };
}

interface NodeEntry {
  readonly name: string;
  readonly id: number;
  readonly addresses: readonly string[];
  readonly votes: number;
  readonly path: KeyPath;
  /** Ends in `address` or `addresses`. */
  readonly addressPath: KeyPath;
}

function readMembership(document: SettingsDocument): MembershipConfig {
  const validFields = document.extract(PARTIAL_MEMBERSHIP);
  const entries = (validFields?.nodes ?? []).flatMap((node, index): NodeEntry[] => {
    const path = ["nodes", index];
    checkAddressKeys(document, path);
    const addresses = node?.addresses ?? (node?.address && [node.address]);
    if (!node || !addresses) return [];
    const addressPath = [...path, node.addresses ? "addresses" : "address"];
    return [{ name: node.name, id: node.id, addresses, votes: node.votes ?? 1, path, addressPath }];
  });
  checkUnique(document, entries);
  checkLinks(document, entries);
  const names = entries.map(({ name }) => name);
  if (validFields?.node && !names.includes(validFields.node)) {
    document.report(
      ["node"],
      `node is ${quoted(validFields.node)}, which is not in the list of nodes`,
      nearestName(validFields.node, names),
    );
  }
  const nodes = Object.fromEntries(entries.map(({ name, id, addresses, votes }) => [name, { id, addresses, votes }]));
  return { nodes, quorum: readQuorum(document, defined(validFields?.quorum ?? {}), nodes) };
}

function checkAddressKeys(document: SettingsDocument, nodePath: KeyPath): void {
  const hasAddress = document.has([...nodePath, "address"]);
  const hasAddressList = document.has([...nodePath, "addresses"]);
  if (hasAddress && hasAddressList)
    document.report([...nodePath, "addresses"], 'a node must have "address" or "addresses", not both');
  if (!hasAddress && !hasAddressList) document.report(nodePath, 'a node must have "address" or "addresses"');
}

function checkUnique(document: SettingsDocument, nodes: readonly NodeEntry[]): void {
  const firstUse = new Map<string, KeyPath>();
  const checkValue = (key: string, value: string, path: KeyPath) => {
    const identity = `${key} ${canonicalAddress(value)}`;
    const first = firstUse.get(identity);
    if (first) document.report(path, `${key} ${value} is already used on line ${document.position(first).line}`);
    else firstUse.set(identity, path);
  };
  for (const { name, id, addresses, path, addressPath } of nodes) {
    checkValue("name", name, [...path, "name"]);
    checkValue("id", String(id), [...path, "id"]);
    for (const [link, address] of addresses.entries()) checkValue("address", address, [...addressPath, link]);
  }
}

/**
 * Reports the nodes whose addresses do not match the first node's in number or family. Link n connects the n-th
 * addresses of all nodes, so each node needs one, and all must be of one address family.
 */
function checkLinks(document: SettingsDocument, [first, ...others]: readonly NodeEntry[]): void {
  if (!first) return;
  const family = (node: NodeEntry, link: number) => `IPv${parseIpAddress(node.addresses[link] ?? "")?.family}`;
  const describeAddressCount = ({ name, addresses: { length } }: NodeEntry) =>
    `${name} has ${length} address${length === 1 ? "" : "es"}`;
  for (const node of others) {
    if (node.addresses.length !== first.addresses.length) {
      document.report(
        node.addressPath,
        `${describeAddressCount(node)}, but ${describeAddressCount(first)}: every node needs one address per link`,
      );
      continue;
    }
    for (const link of node.addresses.keys()) {
      if (family(node, link) === family(first, link)) continue;
      const families = `${family(first, link)} for ${first.name} and ${family(node, link)} for ${node.name}`;
      document.report([...node.addressPath, link], `link ${link} is ${families}: use one address family per link`);
    }
  }
}

/**
 * Returns the quorum options of the file, and reports invalid ones. Uses the same validation as the commands that
 * change quorum options at run time.
 */
function readQuorum(
  document: SettingsDocument,
  values: Readonly<Record<string, string>>,
  nodes: MembershipConfig["nodes"],
): QuorumOptions {
  const { options, problems: quorumProblems } = readQuorumOptions(values, nodes);
  for (const { option, message, hint } of quorumProblems) document.report(["quorum", option], message, hint);
  if (quorumProblems.length > 0 || Object.keys(nodes).length === 0) return options;
  // Problems of individual nodes have been reported already, with a more precise position.
  for (const { about, message } of validateMembership({ nodes, quorum: options })) {
    if (about.kind === "quorum") document.report(["quorum", about.option], message);
    if (about.kind === "nodes") document.report([], message);
  }
  // As after `crm cluster join`, a pair has two_node unless it uses watchdog fencing (`quorumForSize`).
  const usesWatchdog = document.has(["configuration", "properties", "stonith-watchdog-timeout"]);
  if (values.two_node !== undefined || usesWatchdog || !allowsTwoNode({ nodes, quorum: options })) return options;
  return readQuorumOptions({ ...values, two_node: "true" }, nodes).options;
}
