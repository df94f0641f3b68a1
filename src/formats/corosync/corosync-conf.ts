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
import type { Remark } from "../common/import-notes.js";
import {
  type Position,
  type Problem,
  problemList,
  quoted,
  type Report,
  START,
  sortedProblems,
} from "../common/problem.js";
import { withSources } from "../common/source-comments.js";
import { Places } from "../common/source-map.js";
import { readYaml, type YamlItem } from "../common/yaml-item.js";
import { STANDARD_PORT, STANDARD_TOKEN_MS } from "../node-config/quorate-config.js";
import { parseQuorateYaml } from "../node-config/quorate-yaml.js";
import { printQuorateYaml } from "../node-config/quorate-yaml-printer.js";

export interface ImportedMembership {
  /** The quorate.yaml, with a comment on each line that names its source. Empty if there are problems. */
  readonly text: string;
  readonly problems: readonly Problem[];
  readonly remarks: readonly Remark[];
}

/** `resolveHost` returns the address of a host name, or undefined if it is unknown. */
export function importCorosync(
  text: string,
  file: string,
  addressOf: (name: string) => string | undefined,
): ImportedMembership {
  const { problems, report } = problemList(file);
  const translation = new Translation(file, report, addressOf);
  const printed = translation.print(readSections(text, report));
  if (problems.length === 0) {
    const names = new Places();
    const item = readYaml(printed, report);
    if (item) noteNames(item, [], names);
    const result = parseQuorateYaml(printed, file);
    const causes = result.kind === "problems" ? result.problems : [];
    // Some messages mention a second line of the generated YAML, which must be mapped as well.
    const inText = (message: string) =>
      message.replace(/(?<=in line )\d+/, (line) => String(translation.causeOf(Number(line), names).line));
    for (const { line, message, hint } of causes) report(translation.causeOf(line, names), inText(message), hint);
    const sourceOf = (path: Path) => ({ at: `${file.replace(/^.*\//, "")}:${translation.places.find(path).line}` });
    if (problems.length === 0)
      return { text: withSources(printed, names.names(), sourceOf), problems, remarks: translation.remarks };
  }
  return { text: "", problems: sortedProblems(problems), remarks: translation.remarks };
}

function noteNames(item: YamlItem, path: Path, names: Places): void {
  const entries = item.kind === "mapping" ? item.entries : [];
  const items = item.kind === "list" ? item.items : [];
  for (const { key, at, value } of entries) {
    names.note([...path, key], at);
    noteNames(value, [...path, key], names);
  }
  for (const [index, each] of items.entries()) noteNames(each, [...path, String(index)], names);
}

// ---- parsing ----

interface Entry {
  readonly key: string;
  readonly value: string;
  readonly at: Position;
}

interface Section {
  readonly name: string;
  readonly at: Position;
  readonly entries: Entry[];
  readonly sections: Section[];
}

function readSections(text: string, report: Report): Section {
  const whole: Section = { name: "", at: START, entries: [], sections: [] };
  const open = [whole];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const at = { line: index + 1, column: line.search(/\S/) + 1 };
    const words = line.trim();
    const [, section] = /^([^\s:{}]+)\s*\{$/.exec(words) ?? [];
    const [, key, value = ""] = /^([^\s:{}]+)\s*:\s*(.*)$/.exec(words) ?? [];
    const here = open.at(-1) ?? whole;
    if (words === "" || words.startsWith("#")) continue;
    if (section !== undefined) {
      const inner = { name: section, at, entries: [], sections: [] };
      here.sections.push(inner);
      open.push(inner);
    } else if (key !== undefined) here.entries.push({ key, value, at });
    else if (words !== "}")
      report(at, `${quoted(words)} is neither \`key: value\` nor the beginning or end of a section`);
    else if (open.length > 1) open.pop();
    else report(at, "this } closes nothing: no section is open");
  }
  for (const { name, at } of open.slice(1)) report(at, `the section ${name} is never closed: a } is missing`);
  return whole;
}

// ---- translation ----

/** Keys that are not imported, with the reason, by section. `readQuorumOptions` handles the other keys of `quorum`. */
const NEEDLESS: Readonly<Record<string, readonly (readonly [keys: string, why: string])[]>> = {
  totem: [
    [
      "version config_version transport ip_version clear_node_high_bit block_unlisted_ips",
      "there is one way to talk, and revisions count by themselves",
    ],
    [
      "secauth crypto_model crypto_hash crypto_cipher keyfile key",
      "messages are always sealed, with the key in /etc/quorate/key",
    ],
    [
      "token_warning token_coefficient token_retransmit hold token_retransmits_before_loss_const join send_join consensus merge downcheck " +
        "fail_recv_const seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size max_messages miss_count_const netmtu " +
        "knet_mtu knet_pmtud_interval knet_compression_model knet_compression_threshold knet_compression_level cancel_token_hold_on_retransmit",
      "all times follow from the token",
    ],
  ],
  interface: [
    [
      "ringnumber linknumber bindnetaddr broadcast mcastaddr ttl knet_link_priority knet_ping_interval knet_ping_timeout " +
        "knet_ping_precision knet_pong_count knet_transport",
      "a link is an address of each node, and is watched by itself",
    ],
  ],
  quorum: [["provider", "its rules are built in"]],
  device: [["model votes timeout sync_timeout", "the witness has as many votes as it needs"]],
};
const USED: Readonly<Record<string, readonly string[]>> = {
  totem: ["cluster_name", "token", "link_mode", "rrp_mode"],
  interface: ["mcastport"],
  node: ["name", "nodeid", "quorum_votes"],
  net: ["host", "port", "algorithm", "tie_breaker", "tls"],
};
const OTHER_SECTIONS: Readonly<Record<string, string>> = {
  logging: "the daemon writes JSON lines to standard error; `log` says how much",
  system: "quorated sees to that itself",
  resources: "`watchdog` in quorate.yaml watches the node",
  service: "there is one daemon for all",
  nozzle: "there is no such device here",
  uidgid: "who is in the group haclient may change the cluster",
};
const WITNESS: Readonly<Record<string, string>> = {
  ...{ host: "witness", port: "witness_port", algorithm: "witness_algorithm", tie_breaker: "witness_tie_breaker" },
};

class Translation {
  readonly places = new Places();
  readonly remarks: Remark[] = [];

  constructor(
    private readonly file: string,
    private readonly report: Report,
    private readonly addressOf: (name: string) => string | undefined,
  ) {}

  print(whole: Section): string {
    for (const { name, at } of whole.sections) {
      const why = OTHER_SECTIONS[name];
      if (why !== undefined) this.remark("needless", at, name, why);
      else if (!["totem", "nodelist", "quorum"].includes(name)) this.unknown(at, name, Object.keys(OTHER_SECTIONS));
    }
    const totem = this.entries(sectionsOf(whole, "totem"), "totem");
    const port = this.entries(sectionsOf(whole, "totem", "interface"), "interface").get("mcastport");
    const nodes = this.nodes(sectionsOf(whole, "nodelist", "node"), whole);
    const mode = totem.get("link_mode") ?? totem.get("rrp_mode");
    return printQuorateYaml({
      cluster: this.note(["cluster"], totem.get("cluster_name")) ?? "cluster",
      tokenMs: this.number(["token"], totem.get("token")) ?? STANDARD_TOKEN_MS,
      port: this.number(["port"], port) ?? STANDARD_PORT,
      linkMode: this.note(["link_mode"], mode) === "active" ? "active" : "passive",
      layout: { nodes, quorum: this.quorum(whole, nodes) },
    });
  }

  /** Maps a line of the generated YAML to its position in corosync.conf. */
  causeOf(line: number, names: Places): Position {
    const [path] = [...names.names()].flatMap(([each, at]) => (at.line === line ? [each] : []));
    return this.places.find(path ?? []);
  }

  // ---- nodes ----

  private nodes(nodes: readonly Section[], whole: Section): MembershipConfig["nodes"] {
    if (nodes.length === 0) {
      const [nodelist = whole] = sectionsOf(whole, "nodelist");
      const how = "`crm cluster init` on the first node and `crm cluster join` on each other one make a list";
      this.report(nodelist.at, `no nodes are named here, they found each other by multicast: ${how}`);
    }
    for (const { at } of sectionsOf(whole, "nodelist")) this.places.note(["nodes"], at);
    return Object.fromEntries(nodes.map((node, index) => this.node(node, index)));
  }

  private node(section: Section, index: number): readonly [string, MembershipConfig["nodes"][string]] {
    const found = this.entries([section], "node", /^ring\d+_addr$/);
    const links = [...found.keys()].filter((key) => key.startsWith("ring")).sort();
    const addresses = links.flatMap((key) => this.address(found.get(key)) ?? []);
    if (links.length === 0) this.report(section.at, "the node has no address: ring0_addr is missing");
    const first = found.get("ring0_addr")?.value ?? "";
    const id = Number(found.get("nodeid")?.value ?? index + 1);
    const name = found.get("name")?.value ?? (parseIpAddress(first) || first === "" ? `node${id}` : first);
    this.places.note(["nodes", String(index)], section.at);
    return [name, { id, addresses, votes: Number(found.get("quorum_votes")?.value ?? 1) }];
  }

  private address(entry: Entry | undefined): string | undefined {
    if (!entry || parseIpAddress(entry.value)) return entry?.value;
    const address = this.addressOf(entry.value);
    if (address === undefined)
      this.report(entry.at, `${quoted(entry.value)} is no address, and no host of that name is known here`);
    return address;
  }

  // ---- quorum ----

  private quorum(whole: Section, nodes: MembershipConfig["nodes"]): MembershipConfig["quorum"] {
    const options = new Map([
      ...sectionsOf(whole, "quorum").flatMap(({ entries }) => entries.map((entry) => [entry.key, entry] as const)),
      ...this.witness(whole),
    ]);
    options.delete("provider");
    for (const { at } of sectionsOf(whole, "quorum")) this.places.note(["quorum"], at);
    for (const [name, entry] of options) this.note(["quorum", name], entry);
    const values: Values = Object.fromEntries([...options].map(([name, { value }]) => [name, value]));
    const { options: read, complaints } = readQuorumOptions(values, nodes);
    for (const { option, message, hint } of complaints) this.report(options.get(option)?.at ?? START, message, hint);
    return read;
  }

  private witness(whole: Section): ReadonlyMap<string, Entry> {
    this.entries(sectionsOf(whole, "quorum", "device"), "device");
    const net = this.entries(sectionsOf(whole, "quorum", "device", "net"), "net");
    const host = net.get("host");
    if (!host) return new Map();
    this.remark(
      "lost",
      host.at,
      `host: ${host.value}`,
      "corosync-qnetd does not speak with nodes of ours: run quorate-witness there",
    );
    const value = this.address(host) ?? host.value;
    const known = [...net].flatMap(([key, entry]) =>
      WITNESS[key] === undefined ? [] : [[WITNESS[key], entry] as const],
    );
    return new Map([...known, ["witness", { ...host, value }]]);
  }

  // ---- entries ----

  /** Returns the sections' entries by key, and adds a note for each one that is not imported. */
  private entries(sections: readonly Section[], name: string, pattern?: RegExp): ReadonlyMap<string, Entry> {
    const used = USED[name] ?? [];
    const needless = NEEDLESS[name] ?? [];
    const entries = sections.flatMap((section) => section.entries);
    for (const { key, at } of entries) {
      const why = needless.find(([keys]) => keys.split(" ").includes(key))?.[1];
      if (why !== undefined) this.remark("needless", at, key, why);
      else if (!used.includes(key) && !pattern?.test(key))
        this.unknown(at, key, [...used, ...needless.flatMap(([keys]) => keys.split(" "))]);
    }
    return new Map(entries.map((entry) => [entry.key, entry]));
  }

  private note(path: Path, entry: Entry | undefined): string | undefined {
    if (entry) this.places.note(path, entry.at);
    return entry?.value;
  }

  private number(path: Path, entry: Entry | undefined): number | undefined {
    const text = this.note(path, entry);
    if (entry === undefined || text === undefined) return undefined;
    if (/^\d{1,9}$/.test(text)) return Number(text);
    this.report(entry.at, `${entry.key} is ${quoted(text)}, but must be a whole number`);
    return undefined;
  }

  private unknown(at: Position, name: string, known: readonly string[]): void {
    const hint = nearestName(name, known);
    const remark = { at: { file: this.file, ...at }, subject: name, message: "is unknown to corosync.conf(5)" };
    this.remarks.push({ kind: "unknown", ...remark, ...defined({ hint }) });
  }

  private remark(kind: Remark["kind"], at: Position, subject: string, message: string): void {
    this.remarks.push({ kind, at: { file: this.file, ...at }, subject, message });
  }
}

function sectionsOf(section: Section, ...names: readonly string[]): readonly Section[] {
  const [name, ...rest] = names;
  if (name === undefined) return [section];
  return section.sections.flatMap((each) => (each.name === name ? sectionsOf(each, ...rest) : []));
}
