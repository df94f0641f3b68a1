/**
 * Translates corosync.conf(5) to quorate.yaml: the nodes and their links, the quorum options and the token timeout.
 *
 * The output is validated by the quorate.yaml parser, and its errors are mapped back to lines of corosync.conf.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { MembershipConfig } from "../../core/cib/membership-config.js";
import { readQuorumOptions } from "../../core/cib/options/quorum-options.js";
import type { Path } from "../../core/cib/path.js";
import { parseIpAddress } from "../../core/model/ip-address.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import {
  createProblemList,
  type Position,
  type Problem,
  quoted,
  type ReportProblem,
  START_OF_FILE,
  sortedProblems,
} from "../common/problem.js";
import { addSourceComments } from "../common/source-comments.js";
import { SourceMap } from "../common/source-map.js";
import { readYaml, type YamlItem } from "../common/yaml-item.js";
import { DEFAULT_PORT, DEFAULT_TOKEN_MS } from "../node-config/quorate-config.js";
import { parseQuorateYaml } from "../node-config/quorate-yaml.js";
import { printQuorateYaml } from "../node-config/quorate-yaml-printer.js";

export interface ImportedMembership {
  /** The quorate.yaml, with a comment on each line that names its source. Empty if there are problems. */
  readonly text: string;
  readonly problems: readonly Problem[];
  readonly notes: readonly ImportNote[];
}

/** `resolveHost` returns the address of a host name, or undefined if it is unknown. */
export function importCorosync(
  text: string,
  file: string,
  resolveHost: (name: string) => string | undefined,
): ImportedMembership {
  const { problems, report } = createProblemList(file);
  const translator = new CorosyncTranslator(file, report, resolveHost);
  const yamlText = translator.print(readSections(text, report));
  if (problems.length === 0) {
    const yamlPositions = new SourceMap();
    const item = readYaml(yamlText, report);
    if (item) recordKeys(item, [], yamlPositions);
    const result = parseQuorateYaml(yamlText, file);
    const errors = result.kind === "problems" ? result.problems : [];
    // Some messages mention a second line of the generated YAML, which must be mapped as well.
    const mapLineNumbers = (message: string) =>
      message.replace(/(?<=on line )\d+/, (line) =>
        String(translator.sourcePosition(Number(line), yamlPositions).line),
      );
    for (const { line, message, hint } of errors)
      report(translator.sourcePosition(line, yamlPositions), mapLineNumbers(message), hint);
    const findSource = (path: Path) => ({
      at: `${file.replace(/^.*\//, "")}:${translator.sourceMap.find(path).line}`,
    });
    if (problems.length === 0)
      return { text: addSourceComments(yamlText, yamlPositions.keys(), findSource), problems, notes: translator.notes };
  }
  return { text: "", problems: sortedProblems(problems), notes: translator.notes };
}

function recordKeys(item: YamlItem, path: Path, yamlPositions: SourceMap): void {
  const entries = item.kind === "mapping" ? item.entries : [];
  const items = item.kind === "list" ? item.items : [];
  for (const { key, at, value } of entries) {
    yamlPositions.record([...path, key], at);
    recordKeys(value, [...path, key], yamlPositions);
  }
  for (const [index, listItem] of items.entries()) recordKeys(listItem, [...path, String(index)], yamlPositions);
}

// ---- parsing ----

interface CorosyncEntry {
  readonly key: string;
  readonly value: string;
  readonly at: Position;
}

interface Section {
  readonly name: string;
  readonly at: Position;
  readonly entries: CorosyncEntry[];
  readonly sections: Section[];
}

function readSections(text: string, report: ReportProblem): Section {
  const root: Section = { name: "", at: START_OF_FILE, entries: [], sections: [] };
  const openSections = [root];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const at = { line: index + 1, column: line.search(/\S/) + 1 };
    const trimmed = line.trim();
    const [, section] = /^([^\s:{}]+)\s*\{$/.exec(trimmed) ?? [];
    const [, key, value = ""] = /^([^\s:{}]+)\s*:\s*(.*)$/.exec(trimmed) ?? [];
    const current = openSections.at(-1) ?? root;
    if (trimmed === "" || trimmed.startsWith("#")) continue;
    if (section !== undefined) {
      const subsection = { name: section, at, entries: [], sections: [] };
      current.sections.push(subsection);
      openSections.push(subsection);
    } else if (key !== undefined) current.entries.push({ key, value, at });
    else if (trimmed !== "}") report(at, `${quoted(trimmed)} must be \`key: value\`, \`section {\` or \`}\``);
    else if (openSections.length > 1) openSections.pop();
    else report(at, "unmatched }: no section is open");
  }
  for (const { name, at } of openSections.slice(1)) report(at, `the section ${name} is never closed: a } is missing`);
  return root;
}

// ---- translation ----

/** Keys that are not imported, with the reason, by section. `readQuorumOptions` handles the other keys of `quorum`. */
const UNNEEDED_KEYS: Readonly<Record<string, readonly (readonly [keys: string, reason: string])[]>> = {
  totem: [
    [
      "version config_version transport ip_version clear_node_high_bit block_unlisted_ips",
      "not needed: Quorate has one transport and numbers its revisions automatically",
    ],
    [
      "secauth crypto_model crypto_hash crypto_cipher keyfile key",
      "not needed: messages are always encrypted with the key in /etc/quorate/key",
    ],
    [
      "token_warning token_coefficient token_retransmit hold token_retransmits_before_loss_const join send_join consensus merge downcheck " +
        "fail_recv_const seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size max_messages miss_count_const netmtu " +
        "knet_mtu knet_pmtud_interval knet_compression_model knet_compression_threshold knet_compression_level cancel_token_hold_on_retransmit",
      "not needed: protocol timing is derived from `token`",
    ],
  ],
  interface: [
    [
      "ringnumber linknumber bindnetaddr broadcast mcastaddr ttl knet_link_priority knet_ping_interval knet_ping_timeout " +
        "knet_ping_precision knet_pong_count knet_transport",
      "not needed: links are defined by the nodes' addresses and monitored automatically",
    ],
  ],
  quorum: [["provider", "not needed: votequorum is built in"]],
  device: [["model votes timeout sync_timeout", "not needed: the witness's votes and timeouts are set automatically"]],
};
const IMPORTED_KEYS: Readonly<Record<string, readonly string[]>> = {
  totem: ["cluster_name", "token", "link_mode", "rrp_mode"],
  interface: ["mcastport"],
  node: ["name", "nodeid", "quorum_votes"],
  net: ["host", "port", "algorithm", "tie_breaker", "tls"],
};
const UNNEEDED_SECTIONS: Readonly<Record<string, string>> = {
  logging: "not needed: quorated logs JSON lines to standard error; set the level with `log` in quorate.yaml",
  system: "not needed: quorated configures its own process",
  resources: "not needed: configure a watchdog with `watchdog` in quorate.yaml",
  service: "not needed: Quorate is a single daemon",
  nozzle: "ignored: Quorate has no nozzle device",
  uidgid: "not needed: members of the group haclient may change the cluster",
};
const WITNESS_OPTIONS: Readonly<Record<string, string>> = {
  ...{ host: "witness", port: "witness_port", algorithm: "witness_algorithm", tie_breaker: "witness_tie_breaker" },
};

class CorosyncTranslator {
  readonly sourceMap = new SourceMap();
  readonly notes: ImportNote[] = [];

  constructor(
    private readonly file: string,
    private readonly report: ReportProblem,
    private readonly resolveHost: (name: string) => string | undefined,
  ) {}

  print(root: Section): string {
    for (const { name, at } of root.sections) {
      const reason = UNNEEDED_SECTIONS[name];
      if (reason !== undefined) this.addNote("unneeded", at, name, reason);
      else if (!["totem", "nodelist", "quorum"].includes(name))
        this.noteUnknown(at, name, Object.keys(UNNEEDED_SECTIONS));
    }
    const totem = this.readEntries(findSections(root, "totem"), "totem");
    const port = this.readEntries(findSections(root, "totem", "interface"), "interface").get("mcastport");
    const nodes = this.readNodes(findSections(root, "nodelist", "node"), root);
    const mode = totem.get("link_mode") ?? totem.get("rrp_mode");
    return printQuorateYaml({
      cluster: this.importValue(["cluster"], totem.get("cluster_name")) ?? "cluster",
      tokenMs: this.readNumber(["token"], totem.get("token")) ?? DEFAULT_TOKEN_MS,
      port: this.readNumber(["port"], port) ?? DEFAULT_PORT,
      linkMode: this.importValue(["link_mode"], mode) === "active" ? "active" : "passive",
      membership: { nodes, quorum: this.readQuorum(root, nodes) },
    });
  }

  /** Maps a line of the generated YAML to its position in corosync.conf. */
  sourcePosition(line: number, yamlPositions: SourceMap): Position {
    const [path] = [...yamlPositions.keys()].flatMap(([keyPath, at]) => (at.line === line ? [keyPath] : []));
    return this.sourceMap.find(path ?? []);
  }

  // ---- nodes ----

  private readNodes(nodes: readonly Section[], root: Section): MembershipConfig["nodes"] {
    if (nodes.length === 0) {
      const [nodelist = root] = findSections(root, "nodelist");
      const remedy = "run `crm cluster init` on the first node and `crm cluster join` on the others";
      this.report(nodelist.at, `the file lists no nodes, and multicast discovery is not supported: ${remedy}`);
    }
    for (const { at } of findSections(root, "nodelist")) this.sourceMap.record(["nodes"], at);
    return Object.fromEntries(nodes.map((node, index) => this.readNode(node, index)));
  }

  private readNode(section: Section, index: number): readonly [string, MembershipConfig["nodes"][string]] {
    const entries = this.readEntries([section], "node", /^ring\d+_addr$/);
    const links = [...entries.keys()].filter((key) => key.startsWith("ring")).sort();
    const addresses = links.flatMap((key) => this.resolveAddress(entries.get(key)) ?? []);
    if (links.length === 0) this.report(section.at, "the node has no address: ring0_addr is missing");
    const firstAddress = entries.get("ring0_addr")?.value ?? "";
    const id = Number(entries.get("nodeid")?.value ?? index + 1);
    const name =
      entries.get("name")?.value ?? (parseIpAddress(firstAddress) || firstAddress === "" ? `node${id}` : firstAddress);
    this.sourceMap.record(["nodes", String(index)], section.at);
    return [name, { id, addresses, votes: Number(entries.get("quorum_votes")?.value ?? 1) }];
  }

  private resolveAddress(entry: CorosyncEntry | undefined): string | undefined {
    if (!entry || parseIpAddress(entry.value)) return entry?.value;
    const address = this.resolveHost(entry.value);
    if (address === undefined)
      this.report(entry.at, `${quoted(entry.value)} is neither an IP address nor a resolvable host name`);
    return address;
  }

  // ---- quorum ----

  private readQuorum(root: Section, nodes: MembershipConfig["nodes"]): MembershipConfig["quorum"] {
    const options = new Map([
      ...findSections(root, "quorum").flatMap(({ entries }) => entries.map((entry) => [entry.key, entry] as const)),
      ...this.readWitness(root),
    ]);
    options.delete("provider");
    for (const { at } of findSections(root, "quorum")) this.sourceMap.record(["quorum"], at);
    for (const [name, entry] of options) this.importValue(["quorum", name], entry);
    const values: Values = Object.fromEntries([...options].map(([name, { value }]) => [name, value]));
    const { options: quorumOptions, problems: quorumProblems } = readQuorumOptions(values, nodes);
    for (const { option, message, hint } of quorumProblems)
      this.report(options.get(option)?.at ?? START_OF_FILE, message, hint);
    return quorumOptions;
  }

  private readWitness(root: Section): ReadonlyMap<string, CorosyncEntry> {
    this.readEntries(findSections(root, "quorum", "device"), "device");
    const net = this.readEntries(findSections(root, "quorum", "device", "net"), "net");
    const host = net.get("host");
    if (!host) return new Map();
    this.addNote(
      "unsupported",
      host.at,
      `host: ${host.value}`,
      "Quorate cannot use corosync-qnetd: run quorate-witness on this host instead",
    );
    const value = this.resolveAddress(host) ?? host.value;
    const witnessOptions = [...net].flatMap(([key, entry]) =>
      WITNESS_OPTIONS[key] === undefined ? [] : [[WITNESS_OPTIONS[key], entry] as const],
    );
    return new Map([...witnessOptions, ["witness", { ...host, value }]]);
  }

  // ---- entries ----

  /** Returns the sections' entries by key, and adds a note for each one that is not imported. */
  private readEntries(
    sections: readonly Section[],
    name: string,
    pattern?: RegExp,
  ): ReadonlyMap<string, CorosyncEntry> {
    const importedKeys = IMPORTED_KEYS[name] ?? [];
    const unneeded = UNNEEDED_KEYS[name] ?? [];
    const entries = sections.flatMap((section) => section.entries);
    for (const { key, at } of entries) {
      const reason = unneeded.find(([keys]) => keys.split(" ").includes(key))?.[1];
      if (reason !== undefined) this.addNote("unneeded", at, key, reason);
      else if (!importedKeys.includes(key) && !pattern?.test(key))
        this.noteUnknown(at, key, [...importedKeys, ...unneeded.flatMap(([keys]) => keys.split(" "))]);
    }
    return new Map(entries.map((entry) => [entry.key, entry]));
  }

  private importValue(path: Path, entry: CorosyncEntry | undefined): string | undefined {
    if (entry) this.sourceMap.record(path, entry.at);
    return entry?.value;
  }

  private readNumber(path: Path, entry: CorosyncEntry | undefined): number | undefined {
    const text = this.importValue(path, entry);
    if (entry === undefined || text === undefined) return undefined;
    if (/^\d{1,9}$/.test(text)) return Number(text);
    this.report(entry.at, `${entry.key} is ${quoted(text)}, but must be a whole number`);
    return undefined;
  }

  private noteUnknown(at: Position, name: string, validNames: readonly string[]): void {
    const hint = nearestName(name, validNames);
    const note = { at: { file: this.file, ...at }, subject: name, message: "not a corosync.conf(5) setting; ignored" };
    this.notes.push({ kind: "unknown", ...note, ...defined({ hint }) });
  }

  private addNote(kind: ImportNote["kind"], at: Position, subject: string, message: string): void {
    this.notes.push({ kind, at: { file: this.file, ...at }, subject, message });
  }
}

function findSections(section: Section, ...names: readonly string[]): readonly Section[] {
  const [name, ...rest] = names;
  if (name === undefined) return [section];
  return section.sections.flatMap((child) => (child.name === name ? findSections(child, ...rest) : []));
}
