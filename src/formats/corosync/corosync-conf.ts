/**
 * Translates corosync.conf(5) to quorate.yaml: the nodes and their links, the quorum options and the token timeout. Where
 * the file is silent, corosync's defaults apply. keys.ts lists the keys that are not translated.
 *
 * The output is validated by the quorate.yaml parser, and its errors are mapped back to lines of corosync.conf.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { readQuorumOptions } from "../../core/cib/options/quorum-options.js";
import type { Path } from "../../core/cib/path.js";
import { maxWitnessVotes } from "../../core/cluster/quorum/quorum.js";
import { parseIpAddress } from "../../core/model/ip-address.js";
import { MAX_TOKEN_MS, MIN_TOKEN_MS, TIMING_PROFILES } from "../../core/model/timing.js";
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
import { DEFAULT_PORT } from "../node-config/quorate-config.js";
import { parseQuorateYaml } from "../node-config/quorate-yaml.js";
import { printQuorateYaml } from "../node-config/quorate-yaml-printer.js";
import { isTranslated, type KeyNote, untranslatedKeys } from "./keys.js";
import { resolveQuorumConflicts } from "./quorum-conflicts.js";
import { type CorosyncEntry, entriesOf, findSections, readSections, type Section } from "./sections.js";

export interface ImportedMembership {
  /** The quorate.yaml, with a comment on each line that names its source. Empty if there are problems. */
  readonly text: string;
  readonly problems: readonly Problem[];
  readonly notes: readonly ImportNote[];
}

/** Returns all addresses of a host name; none if it is unknown. */
export type ResolveHost = (name: string) => readonly string[];

export function importCorosync(text: string, file: string, resolveHost: ResolveHost): ImportedMembership {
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

const WITNESS_OPTIONS: Readonly<Record<string, string>> = {
  ...{ host: "witness", port: "witness_port", algorithm: "witness_algorithm", tie_breaker: "witness_tie_breaker" },
};

/** The defaults of corosync 3.1. */
const COROSYNC_TOKEN_MS = 3000;
const COROSYNC_TOKEN_COEFFICIENT_MS = 650;

type Entries = ReadonlyMap<string, CorosyncEntry>;

class CorosyncTranslator {
  readonly sourceMap = new SourceMap();
  readonly notes: ImportNote[] = [];
  /** The address families to look up, in order of preference: `6-4`, `4`... */
  private families = "";

  constructor(
    private readonly file: string,
    private readonly report: ReportProblem,
    private readonly resolveHost: ResolveHost,
  ) {}

  print(root: Section): string {
    for (const note of untranslatedKeys(root)) this.addNote(note);
    const totemSections = findSections(root, "totem");
    const totem = entriesOf(totemSections);
    const { at } = totemSections[0] ?? root;
    this.families =
      totem.get("ip_version")?.value.replace("ipv", "") ?? (totem.get("transport")?.value === "udp" ? "4" : "6-4");
    const linkMode = this.readLinkMode(totem.get("link_mode") ?? totem.get("rrp_mode"));
    const interfaces = this.readInterfaces(root);
    const links = this.orderLinks(root, linkMode === "passive" ? interfaces : new Map());
    const nodes = this.readNodes(root, links);
    const tokenMs = this.readToken(totem, at, Object.keys(nodes).length);
    return printQuorateYaml({
      cluster: this.importValue(["cluster"], totem.get("cluster_name")) ?? "cluster",
      tokenMs,
      port: this.readPort(links, interfaces, at),
      linkMode,
      membership: { nodes, quorum: this.readQuorum(root, nodes, tokenMs) },
    });
  }

  /** Maps a line of the generated YAML to its position in corosync.conf. */
  sourcePosition(line: number, yamlPositions: SourceMap): Position {
    const [path] = [...yamlPositions.keys()].flatMap(([keyPath, at]) => (at.line === line ? [keyPath] : []));
    return this.sourceMap.find(path ?? []);
  }

  // ---- timing and links ----

  /** Returns the timeout that corosync really uses, which grows with every node after the second. */
  private readToken(totem: Entries, totemAt: Position, nodeCount: number): number {
    const at = totem.get("token")?.at ?? totemAt;
    this.sourceMap.record(["token"], at);
    const configuredMs = this.readNumber(totem.get("token"));
    const coefficientMs = this.readNumber(totem.get("token_coefficient")) ?? COROSYNC_TOKEN_COEFFICIENT_MS;
    const effectiveMs = (configuredMs ?? COROSYNC_TOKEN_MS) + Math.max(0, nodeCount - 2) * coefficientMs;
    const tokenMs = Math.min(MAX_TOKEN_MS, Math.max(MIN_TOKEN_MS, effectiveMs));
    const waits = `corosync waits ${effectiveMs} ms with ${nodeCount} nodes`;
    if (tokenMs !== effectiveMs)
      this.note("unsupported", at, "token", `${waits}, but Quorate's limit is ${tokenMs} ms`);
    else if (tokenMs !== configuredMs)
      this.note("unneeded", at, "token", `${waits}, and so will Quorate; \`crm cluster timing\` changes that`);
    return tokenMs;
  }

  private readLinkMode(entry: CorosyncEntry | undefined): "active" | "passive" {
    const mode = this.importValue(["link_mode"], entry);
    if (!entry || mode === "passive" || mode === "none") return "passive";
    if (mode === "rr")
      this.note("unsupported", entry.at, entry.key, "Quorate does not alternate between links: using active");
    else if (mode !== "active")
      this.report(entry.at, `${entry.key} is ${quoted(entry.value)}, but must be passive, active or rr`);
    return "active";
  }

  /** Returns the `interface` sections by link number. */
  private readInterfaces(root: Section): ReadonlyMap<number, Entries> {
    const interfaces = findSections(root, "totem", "interface").map((section) => entriesOf([section]));
    return new Map(
      interfaces.map((each) => [this.readNumber(each.get("linknumber") ?? each.get("ringnumber")) ?? 0, each]),
    );
  }

  /** Returns the link numbers in use. Quorate prefers the first link, and knet the one with the highest priority. */
  private orderLinks(root: Section, interfaces: ReadonlyMap<number, Entries>): readonly number[] {
    const keys = [...entriesOf(findSections(root, "nodelist", "node")).keys()];
    const links = keys
      .flatMap((key) => /^ring(\d)_addr$/.exec(key)?.[1] ?? [])
      .map(Number)
      .sort();
    const entryOf = (link: number) => interfaces.get(link)?.get("knet_link_priority");
    const priorities = new Map(links.map((link) => [link, this.readNumber(entryOf(link)) ?? 1]));
    const ordered = links.toSorted((a, b) => (priorities.get(b) ?? 0) - (priorities.get(a) ?? 0));
    const entry = ordered.map(entryOf).find(Boolean);
    if (entry && ordered.join() !== links.join()) {
      const message = `links are renumbered in order of priority: the addresses are those of links ${ordered.join(", ")}`;
      this.note("unneeded", entry.at, entry.key, message);
    }
    return ordered;
  }

  private readPort(links: readonly number[], interfaces: ReadonlyMap<number, Entries>, totemAt: Position): number {
    const [first, ...others] = links.flatMap((link) => interfaces.get(link)?.get("mcastport") ?? []);
    this.importValue(["port"], first);
    const port = this.readNumber(first) ?? DEFAULT_PORT;
    for (const { at, key } of others.filter(({ value }) => value !== first?.value))
      this.note("unsupported", at, key, `all links use one port: ${port}`);
    const message = `the firewall must allow port ${port} on every link, for TCP as well as UDP`;
    this.note("unneeded", first?.at ?? totemAt, "port", message);
    return port;
  }

  // ---- nodes ----

  private readNodes(root: Section, links: readonly number[]): MembershipConfig["nodes"] {
    const sections = findSections(root, "nodelist", "node");
    if (sections.length === 0) {
      const [nodelist = root] = findSections(root, "nodelist");
      const remedy = "run `crm cluster init` on the first node and `crm cluster join` on the others";
      this.report(nodelist.at, `the file lists no nodes, and multicast discovery is not supported: ${remedy}`);
    }
    for (const { at } of findSections(root, "nodelist")) this.sourceMap.record(["nodes"], at);
    const nodes = sections.map((section, index) => this.readNode(section, index, links));
    for (const [index, [name]] of nodes.entries()) {
      if (nodes.findIndex(([other]) => other === name) < index)
        this.report(sections[index]?.at ?? root.at, `another node is already named ${quoted(name)}`);
    }
    // quorate.yaml lists the nodes by id.
    const byId = nodes.map(([, { id }], index) => ({ id, index })).sort((a, b) => a.id - b.id);
    for (const [position, { index }] of byId.entries())
      this.sourceMap.record(["nodes", String(position)], sections[index]?.at ?? root.at);
    return Object.fromEntries(nodes);
  }

  private readNode(
    section: Section,
    index: number,
    links: readonly number[],
  ): readonly [string, MembershipConfig["nodes"][string]] {
    const entries = entriesOf([section]);
    const assume = (message: string) => this.note("assumed", section.at, "node", message);
    const addresses = (links.length > 0 ? links : [0]).flatMap((link) => {
      const entry = entries.get(`ring${link}_addr`);
      if (!entry) this.report(section.at, `the node has no address on link ${link}: ring${link}_addr is missing`);
      return this.resolveAddress(entry, this.families) ?? [];
    });
    const id = this.readNumber(entries.get("nodeid")) ?? index + 1;
    if (!entries.has("nodeid"))
      assume(`corosync derives its id from its address; using ${id}, which may change tie-breaking`);
    const host = entries.get("ring0_addr")?.value;
    const name = entries.get("name")?.value ?? (host === undefined || parseIpAddress(host) ? undefined : host);
    if (name === undefined)
      assume(
        `it has no name, so Pacemaker uses its \`uname -n\`; add that as \`name:\`, or it will be called node${id} and the CIB will not match`,
      );
    return [name ?? `node${id}`, { id, addresses, votes: this.readNumber(entries.get("quorum_votes")) ?? 1 }];
  }

  private resolveAddress(entry: CorosyncEntry | undefined, families: string): string | undefined {
    if (!entry || parseIpAddress(entry.value)) return entry?.value;
    const addresses = this.resolveHost(entry.value);
    const [address] = families
      .split("-")
      .flatMap((family) => addresses.filter((each) => each.includes(":") === (family === "6")));
    if (address === undefined) {
      const remedy = "write the address instead, or run the import on a cluster node";
      this.report(entry.at, `${quoted(entry.value)} is neither an IP address nor a resolvable host name; ${remedy}`);
    }
    return address;
  }

  // ---- quorum ----

  private readQuorum(root: Section, nodes: MembershipConfig["nodes"], tokenMs: number): MembershipConfig["quorum"] {
    const sections = findSections(root, "quorum");
    const entries = entriesOf(sections);
    if (!entries.has("provider")) {
      const message = "no provider is set, so corosync does not compute quorum, but Quorate always does";
      this.note("unsupported", (sections[0] ?? root).at, "quorum", message);
    }
    const written = new Map([
      ...[...entries].filter(([key]) => key !== "provider" && isTranslated("quorum", key)),
      ...this.readWitness(root, tokenMs),
    ]);
    const options = resolveQuorumConflicts(written, nodes, (note) => this.addNote(note));
    for (const { at } of sections) this.sourceMap.record(["quorum"], at);
    for (const [name, entry] of options) this.importValue(["quorum", name], entry);
    const values: Values = Object.fromEntries([...options].map(([name, { value }]) => [name, value]));
    const { options: quorum, problems } = readQuorumOptions(values, nodes);
    for (const { option, message, hint } of problems)
      this.report(options.get(option)?.at ?? START_OF_FILE, message, hint);
    const votes = entriesOf(findSections(root, "quorum", "device")).get("votes");
    const witnessVotes = maxWitnessVotes({ nodes, quorum });
    if (votes && quorum.witness && this.readNumber(votes) !== witnessVotes)
      this.note("unsupported", votes.at, "votes", `the algorithm determines the witness's votes: ${witnessVotes}`);
    return quorum;
  }

  private readWitness(root: Section, tokenMs: number): Entries {
    const devices = findSections(root, "quorum", "device");
    const model = entriesOf(devices).get("model");
    const net = entriesOf(findSections(root, "quorum", "device", "net"));
    const host = net.get("host");
    if (model && model.value !== "net") this.report(model.at, `model is ${quoted(model.value)}, but must be net`);
    else if (model && !host) this.report(model.at, "the quorum device has no address: net.host is missing");
    if (!host) return new Map();
    const lease = tokenMs > TIMING_PROFILES.relaxed ? `, with a longest_lease of at least ${3 * tokenMs}ms` : "";
    const message = `Quorate cannot use corosync-qnetd: run quorate-witness on this host instead${lease}`;
    this.note("unsupported", host.at, `host: ${host.value}`, message);
    const forced = net.get("force_ip_version")?.value ?? "0";
    const value = this.resolveAddress(host, forced === "0" ? "6-4" : forced);
    if (value === undefined) return new Map();
    const witnessOptions = [...net].flatMap(([key, entry]) =>
      WITNESS_OPTIONS[key] === undefined ? [] : [[WITNESS_OPTIONS[key], entry] as const],
    );
    return new Map([...witnessOptions, ["witness", { ...host, value }]]);
  }

  // ---- entries ----

  private importValue(path: Path, entry: CorosyncEntry | undefined): string | undefined {
    if (entry) this.sourceMap.record(path, entry.at);
    return entry?.value;
  }

  private readNumber(entry: CorosyncEntry | undefined): number | undefined {
    if (entry === undefined) return undefined;
    if (/^\d{1,10}$/.test(entry.value)) return Number(entry.value);
    this.report(entry.at, `${entry.key} is ${quoted(entry.value)}, but must be a whole number`);
    return undefined;
  }

  private note(kind: KeyNote["kind"], at: Position, subject: string, message: string): void {
    this.addNote({ kind, at, subject, message });
  }

  private addNote({ at, ...note }: KeyNote): void {
    this.notes.push({ ...note, at: { file: this.file, ...at } });
  }
}
