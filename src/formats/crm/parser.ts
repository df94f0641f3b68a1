/**
 * Parses crm syntax, which `crm configure` accepts and `crm configure show` prints, into a Configuration.
 *
 *     primitive vip ocf:quorate:vip params ip=198.18.0.100 op monitor interval=1s
 *     group web vip haproxy
 *     location l-web web 100: lb1
 *
 * This folder checks the syntax, and core/cib/validation checks the meaning. Both kinds are reported in
 * one run.
 *
 * The text replaces the current configuration or, with `context.merge`, is merged into it. When merging, groups and
 * clones may name existing resources. Existing resources keep their order, because the scheduler uses it to break ties,
 * whereas printed text is sorted by id.
 */

import {
  type AclRole,
  type AclTarget,
  type Alert,
  type Configuration,
  EMPTY_CONFIGURATION,
  type FencingLevel,
  formatLevelTarget,
  type NodeConfig,
  type Tag,
  type Values,
} from "../../core/cib/configuration.js";
import { DEFAULT_SET_IDS, unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import { parseScore } from "../../core/model/score.js";
import { type ConfigurationContext, type ConfigurationResult, validateParsed } from "../common/configuration-result.js";
import { defined } from "../common/defined.js";
import { parseFencingTarget } from "../common/fencing-target.js";
import {
  createProblemList,
  type Position,
  type Problem,
  quoted,
  START_OF_FILE,
  sortedProblems,
} from "../common/problem.js";
import { SourceMap } from "../common/source-map.js";
import { withTemplateAgents } from "../common/template-agents.js";
import { type ParsedRole, readRole, readTarget, readUser } from "./access.js";
import { readAlert } from "./alerts.js";
import { CrmBuilder } from "./builder.js";
import { ConstraintReader } from "./constraints.js";
import { type Statement, splitStatements, type Word } from "./lexer.js";
import { OptionStatements, readOptions, readSet, toAttributeSet } from "./options.js";
import {
  expectWord,
  findSections,
  isPair,
  isWord,
  labelOf,
  type Reporter,
  readSections,
  skipDescription,
} from "./pairs.js";
import { isNodeId } from "./reference-targets.js";
import { expandReferences } from "./references.js";
import { CrmResourceReader } from "./resources.js";
import { readXmlStatement } from "./xml.js";

export { printCrmText } from "./printer.js";

export function parseCrmText(text: string, file: string, context: ConfigurationContext): ConfigurationResult {
  const { problems, warnings, report } = createReporter(file);
  const mergeBase = context.merge && context.base ? context.base : EMPTY_CONFIGURATION;
  const reader = new CrmReader(mergeBase, context, report);
  const configuration = keepBaseOrder(context.base ?? EMPTY_CONFIGURATION, reader.read(text, problems));
  const { merge: _alreadyMerged, ...validationContext } = context;
  const source = { file, sourceMap: reader.sourceMap, problems, report };
  const result = validateParsed(configuration, validationContext, source);
  return result.kind === "ok" ? { ...result, warnings: sortedProblems([...warnings, ...result.warnings]) } : result;
}

function createReporter(file: string) {
  const errors = createProblemList(file);
  const warnings = createProblemList(file);
  const report: Reporter = Object.assign(errors.report, { warning: warnings.report });
  return { problems: errors.problems, warnings: warnings.problems, report };
}

/** Returns the configuration in a crm text and its syntax errors, without validating it. */
export function readCrmText(
  text: string,
  file: string,
  nodeIds: ConfigurationContext["nodeIds"] = {},
): { readonly configuration: Configuration; readonly problems: readonly Problem[] } {
  const { problems, report } = createReporter(file);
  return { configuration: new CrmReader(EMPTY_CONFIGURATION, { nodeIds }, report).read(text, problems), problems };
}

const XML_OBJECT_ID = /<(?:primitive|template|group|clone|master|rsc_\w+|tag|alert|acl_\w+)\b[^>]*?\sid=["']([^"']*)/g;

/** Returns the ids of the objects that the text defines. Syntax errors are ignored. */
export function definedIds(text: string): readonly string[] {
  const statements = splitStatements(text, () => undefined);
  return statements.flatMap(([keyword, ...words]) => {
    if (isWord(keyword, "xml")) return [...(words[0]?.text ?? "").matchAll(XML_OBJECT_ID)].map(([, id = ""]) => id);
    const [id] = isWord(keyword, "node") && isNodeId(words[0]) ? words.slice(1) : words;
    return id && !isWord(keyword, "monitor") ? [id.text.replace(/:.*$/, "")] : [];
  });
}

/** Sorts resources and constraints as in `base`, with new ones last. */
function keepBaseOrder(base: Configuration, configuration: Configuration): Configuration {
  return {
    ...configuration,
    resources: sortedLike(base.resources, configuration.resources),
    constraints: sortedLike(base.constraints, configuration.constraints),
  };
}

function sortedLike<T extends { readonly id: string }>(reference: readonly T[], list: readonly T[]): readonly T[] {
  const rank = new Map(reference.map(({ id }, index) => [id, index]));
  return [...list].sort((a, b) => (rank.get(a.id) ?? reference.length) - (rank.get(b.id) ?? reference.length));
}

const STATEMENT_ALIASES: Values = { resource: "primitive", master: "ms", collocation: "colocation" };

/** Commands that are common in scripts, but define nothing. */
const SHELL_COMMANDS = ["configure", "cib", "commit", "verify", "delete", "modgroup", "erase", "end", "quit", "exit"];

const OPTION_STATEMENTS = {
  property: ["properties", DEFAULT_SET_IDS.properties],
  rsc_defaults: ["rsc_defaults", DEFAULT_SET_IDS.rscDefaults],
  op_defaults: ["op_defaults", DEFAULT_SET_IDS.opDefaults],
} as const;

const positionOf = ({ at }: Word) => at;

class CrmReader {
  readonly sourceMap = new SourceMap();
  private readonly builder: CrmBuilder;
  private readonly constraints: ConstraintReader;
  private readonly optionStatements: Readonly<Record<keyof typeof OPTION_STATEMENTS, OptionStatements>>;
  private readonly nodes: Map<string, NodeConfig>;
  private readonly resources: CrmResourceReader;
  private readonly tags: Map<string, Tag>;
  private readonly alerts: Map<string, Alert>;
  private readonly aclRoles: Map<string, AclRole>;
  private readonly aclTargets: Map<string, AclTarget>;
  /** Each list replaces the earlier levels of its targets. */
  private readonly levelLists: (readonly FencingLevel[])[];

  /** The reader of each statement, by its keyword. */
  private readonly readers: Readonly<Record<string, (keyword: Word, words: readonly Word[]) => void>> = {
    node: (keyword, words) => this.readNode(keyword, words),
    rsc_template: (keyword, words) => this.resources.readTemplate(keyword, words),
    primitive: (keyword, words) => this.resources.readPrimitive(keyword, words),
    bundle: (keyword, words) => this.report(keyword.at, bundleRefusal(words[0]?.text ?? "")),
    group: (keyword, words) => this.resources.readGroup(keyword, words),
    clone: (keyword, words) => this.resources.readClone(keyword, words, {}),
    ms: (keyword, words) => this.resources.readClone(keyword, words, { promotable: "true" }),
    tag: (keyword, words) => this.readTag(keyword, words),
    location: (keyword, words) => this.constraints.readLocation(keyword, words),
    colocation: (keyword, words) => this.constraints.readColocation(keyword, words),
    order: (keyword, words) => this.constraints.readOrder(keyword, words),
    rsc_ticket: (keyword, words) => this.constraints.readTicket(keyword, words),
    property: (_, words) => this.readOptions("property", words),
    rsc_defaults: (_, words) => this.readOptions("rsc_defaults", words),
    op_defaults: (_, words) => this.readOptions("op_defaults", words),
    fencing_topology: (keyword, words) => this.readTopology(keyword, words),
    role: (keyword, words) => this.addAclRole(readRole(keyword, words, this.report), keyword.at),
    acl_target: (keyword, words) =>
      this.addAclTarget(readTarget(keyword, words, this.report), keyword.at, words.slice(1)),
    user: (keyword, words) => {
      const user = readUser(keyword, words, this.report);
      this.addAclRole(user?.ownRole, keyword.at);
      this.addAclTarget(user?.target, keyword.at, words.slice(1));
    },
    alert: (keyword, words) => this.readAlert(keyword, words),
    monitor: (keyword, words) => this.resources.readMonitor(keyword, words),
    xml: (keyword, words) => this.addObjects(readXmlStatement(keyword, words, this.report), keyword.at),
  };

  constructor(
    private readonly base: Configuration,
    private readonly context: ConfigurationContext,
    private readonly report: Reporter,
  ) {
    this.builder = new CrmBuilder(base, this.sourceMap, report);
    this.constraints = new ConstraintReader(this.builder, this.sourceMap, report);
    const { properties, rscDefaults, opDefaults, templates = [], tags = [], alerts = [] } = base;
    const { aclRoles = [], aclTargets = [] } = base;
    this.optionStatements = {
      property: new OptionStatements(properties, OPTION_STATEMENTS.property[1]),
      rsc_defaults: new OptionStatements(rscDefaults, OPTION_STATEMENTS.rsc_defaults[1]),
      op_defaults: new OptionStatements(opDefaults, OPTION_STATEMENTS.op_defaults[1]),
    };
    this.nodes = new Map(Object.entries(base.nodes));
    this.resources = new CrmResourceReader(this.builder, this.sourceMap, report, templates);
    this.tags = new Map(tags.map((tag) => [tag.id, tag]));
    this.alerts = new Map(alerts.map((alert) => [alert.id, alert]));
    this.aclRoles = new Map(aclRoles.map((role) => [role.id, role]));
    this.aclTargets = new Map(aclTargets.map((target) => [target.id, target]));
    this.levelLists = [base.fencingTopology];
  }

  /** Returns the configuration that the text defines. `problems` is the list that the reporter appends to. */
  read(text: string, problems: readonly Problem[]): Configuration {
    const statements = splitStatements(text, this.report);
    // A truncated file must not be taken for an empty configuration, which would stop every resource.
    if (statements.length === 0 && problems.length === 0) this.report(START_OF_FILE, "the file is empty");
    for (const statement of expandReferences(statements, this.base, this.report)) this.readStatement(statement);

    const { resources, constraints } = this.builder.finish();
    return withTemplateAgents({
      properties: this.optionStatements.property.finish(),
      rscDefaults: this.optionStatements.rsc_defaults.finish(),
      opDefaults: this.optionStatements.op_defaults.finish(),
      nodes: Object.fromEntries(this.nodes),
      fencingTopology: latestLevels(this.levelLists),
      resources,
      constraints,
      ...defined({
        templates: unlessEmpty([...this.resources.templatesById.values()]),
        tags: unlessEmpty([...this.tags.values()]),
        alerts: unlessEmpty([...this.alerts.values()]),
        aclRoles: unlessEmpty([...this.aclRoles.values()]),
        aclTargets: unlessEmpty([...this.aclTargets.values()]),
      }),
    });
  }

  private readStatement([keyword, ...words]: Statement): void {
    const name = keyword.text.toLowerCase();
    const read = getOwn(this.readers, getOwn(STATEMENT_ALIASES, name) ?? name);
    if (read) read(keyword, words);
    else if (SHELL_COMMANDS.includes(name))
      this.report(keyword.at, `${name} is a command, not a definition; run a script with \`crm -f FILE\``);
    else
      this.report(
        keyword.at,
        `unknown command ${quoted(keyword.text)}`,
        nearestName(keyword.text, Object.keys(this.readers)),
      );
  }

  /** Adds the objects of an `xml` statement. */
  private addObjects(objects: Configuration, at: Position): void {
    for (const template of objects.templates ?? []) this.resources.addTemplate(template, at);
    for (const resource of objects.resources) this.builder.addTree(resource, at);
    for (const constraint of objects.constraints) {
      this.sourceMap.record(["constraints", constraint.id], at);
      this.builder.addConstraint(constraint, at);
    }
    for (const [name, node] of Object.entries(objects.nodes)) {
      this.sourceMap.record(["nodes", name], at);
      this.nodes.set(name, node);
    }
    for (const set of objects.properties) this.optionStatements.property.add(set, true);
    for (const set of objects.rscDefaults) this.optionStatements.rsc_defaults.add(set, true);
    for (const set of objects.opDefaults) this.optionStatements.op_defaults.add(set, true);
    for (const tag of objects.tags ?? []) if (this.builder.reserveId(tag.id, at)) this.tags.set(tag.id, tag);
    for (const alert of objects.alerts ?? [])
      if (this.builder.reserveId(alert.id, at)) this.alerts.set(alert.id, alert);
    for (const role of objects.aclRoles ?? []) this.addAclRole({ role, positions: [] }, at);
    for (const target of objects.aclTargets ?? []) this.addAclTarget(target, at, []);
    this.levelLists.push(objects.fencingTopology);
  }

  // ---- nodes and options ----

  /** Reads a node: `[ID:|$id=ID] NAME[:TYPE] [description=T] [attributes NAME=VALUE...] [utilization NAME=VALUE...]` */
  private readNode(keyword: Word, words: readonly Word[]): void {
    // Nodes are matched by name. The id in a file from another cluster means nothing here.
    const hasNodeId = isNodeId(words[0]);
    const [nameWord, ...rest] = hasNodeId ? words.slice(1) : words;
    if (!expectWord(nameWord, keyword, "the name of a node", this.report)) return;
    const [name = "", type] = nameWord.text.split(":");
    if (type !== undefined && !["normal", "member", "remote"].includes(type))
      this.report(
        nameWord.at,
        `node type is ${quoted(type)}, but must be normal, member or remote`,
        nearestName(type, ["normal", "member", "remote"]),
      );
    const sections = readSections(skipDescription(rest, this.report), "attributes", ["attributes", "utilization"]);
    const attributes = readOptions(findSections(sections, "attributes"), ["attributes"], this.report);
    const utilization = readOptions(findSections(sections, "utilization"), ["utilization"], this.report);
    this.sourceMap.recordObject(["nodes", name], nameWord.at, [...attributes.positions, ...utilization.positions]);
    const optionalFields = defined({
      utilization: unlessEmpty(utilization.options),
      type: type === "remote" ? ("remote" as const) : undefined,
    });
    const isClusterNode = Object.hasOwn(this.context.nodeIds, name);
    if (sections.length > 0 || type === "remote" || !isClusterNode)
      this.nodes.set(name, { attributes: attributes.options, ...optionalFields });
    else this.nodes.delete(name);
  }

  /** Reads cluster properties or defaults: `[SET:] [SCORE:] [rule ...] NAME=VALUE...` */
  private readOptions(kind: keyof typeof OPTION_STATEMENTS, words: readonly Word[]): void {
    const [section] = OPTION_STATEMENTS[kind];
    const [first] = words;
    const name = first && !isPair(first) ? labelOf(first) : undefined;
    const hasSetId = name !== undefined && (first?.quoted || parseScore(name) === undefined);
    const parsedSet = readSet(hasSetId ? words.slice(1) : words, this.report);
    const set = toAttributeSet({ ...parsedSet, ...(hasSetId ? { id: name } : {}) }, this.report);
    const index = this.optionStatements[kind].add(set, parsedSet.score !== undefined || parsedSet.rule !== undefined);
    // Whether the options end up plain depends on later statements, so both paths are recorded.
    for (const { name: option, at } of parsedSet.pairs) {
      this.sourceMap.record([section, option], at);
      this.sourceMap.record([section, String(index), option], at);
    }
  }

  /** Reads a tag: `ID: OBJECT...`, also without the colon. */
  private readTag(keyword: Word, words: readonly Word[]): void {
    const [idWord, ...members] = words;
    if (!expectWord(idWord, keyword, "an id", this.report)) return;
    const id = idWord.text.replace(/:$/, "");
    if (!this.builder.reserveId(id, idWord.at)) return;
    this.sourceMap.recordList(["tags", id], idWord.at, members.map(positionOf));
    this.tags.set(id, { id, members: members.map(({ text }) => text) });
  }

  private readAlert(keyword: Word, words: readonly Word[]): void {
    const parsed = readAlert(keyword, words, this.report);
    if (!parsed || !this.builder.reserveId(parsed.alert.id, keyword.at)) return;
    this.sourceMap.recordObject(["alerts", parsed.alert.id], keyword.at, parsed.positions);
    this.alerts.set(parsed.alert.id, parsed.alert);
  }

  private addAclRole(parsed: ParsedRole | undefined, position: Position): void {
    if (!parsed || !this.builder.reserveId(parsed.role.id, position)) return;
    this.sourceMap.recordList(["acl_roles", parsed.role.id], position, parsed.positions);
    this.aclRoles.set(parsed.role.id, parsed.role);
  }

  /** Adds an ACL user without reserving its id. The id is a user name, so it may equal the id of another object. */
  private addAclTarget(target: AclTarget | undefined, position: Position, roleWords: readonly Word[]): void {
    if (!target) return;
    this.sourceMap.recordList(["acl_targets", target.id], position, roleWords.map(positionOf));
    this.aclTargets.set(target.id, target);
  }

  // ---- fencing topology ----

  /**
   * Reads the fencing topology: `DEV[,DEV] ...` for every node, or `NODE: DEV[,DEV] ...` for each; also `pattern:REGEX`
   * and `attr:NAME=VALUE`.
   */
  private readTopology(keyword: Word, words: readonly Word[]): void {
    const targets: { names: readonly string[]; at: Position; levels: Word[] }[] = [];
    for (const word of words) {
      const isTarget = word.text.endsWith(":") || /^(attr:[^=]+=|pattern:)/.test(word.text);
      if (isTarget) targets.push({ names: [word.text.replace(/:$/, "")], at: word.at, levels: [] });
      else {
        const clusterNodes = Object.keys(this.context.nodeIds);
        const allNodes = clusterNodes.length > 0 ? clusterNodes : [...this.nodes.keys()];
        if (targets.length === 0 && allNodes.length === 0)
          this.report(word.at, "fencing_topology: the nodes are not known; add a `node NAME` line for each above");
        if (targets.length === 0) targets.push({ names: allNodes, at: word.at, levels: [] });
        targets.at(-1)?.levels.push(word);
      }
    }
    if (words.length === 0) this.report(keyword.at, "fencing_topology: NODE: DEVICE... is missing");
    const byTarget = new Map<string, { at: Position; levels: Word[] }>();
    for (const { names, at, levels } of targets) {
      if (levels.length === 0) this.report(at, `${names.join(" ")} has no device`);
      for (const name of names) {
        // The levels of a repeated target continue its numbering.
        const allLevels = byTarget.get(name)?.levels ?? [];
        for (const level of levels) allLevels.push(level);
        byTarget.delete(name);
        byTarget.set(name, { at, levels: allLevels });
      }
    }
    for (const [name, { at, levels }] of byTarget) this.readFencingLevels(name, at, levels);
  }

  private readFencingLevels(target: string, at: Position, words: readonly Word[]): void {
    const path = ["fencing_topology", target];
    this.sourceMap.record(path, at);
    const levels = words.map((word, index) => {
      const devices = word.text.split(",");
      this.sourceMap.recordList([...path, String(index)], word.at, Array(devices.length).fill(word.at));
      return { ...parseFencingTarget(target), index: index + 1, devices };
    });
    this.levelLists.push(levels);
  }
}

/** Returns the levels of each target from the last list that has any. */
function latestLevels(lists: readonly (readonly FencingLevel[])[]): FencingLevel[] {
  const latest = new Map(lists.flatMap((list) => list.map((level) => [formatLevelTarget(level), list] as const)));
  return lists.flatMap((list) => list.filter((level) => latest.get(formatLevelTarget(level)) === list));
}
