/** Parses resources in crm syntax: primitive, rsc_template, group, clone and ms. */

import type { Options, Template, Values } from "../../core/cib/configuration.js";
import { mapSets, optionsOf, unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { INVALID_AGENT, invalidAgentMessage } from "../common/invalid-agent.js";
import { type Position, quoted } from "../common/problem.js";
import type { SourceMap } from "../common/source-map.js";
import { withSpelling } from "../common/spelling.js";
import { readAgent } from "./agent-names.js";
import type { CrmBuilder, MemberReference } from "./builder.js";
import type { Word } from "./lexer.js";
import { readInterval, readOperations } from "./operations.js";
import { readOptions } from "./options.js";
import { expectWord, findSections, keywordOf, type Reporter, readDescription, readSections } from "./pairs.js";

const SECTION_KEYWORDS = ["params", "meta", "utilization", "operations", "op", "op_params", "op_meta"];

export class CrmResourceReader {
  readonly templatesById: Map<string, Template>;

  constructor(
    private readonly builder: CrmBuilder,
    private readonly sourceMap: SourceMap,
    private readonly report: Reporter,
    templates: readonly Template[],
  ) {
    this.templatesById = new Map(templates.map((template) => [template.id, template]));
  }

  readPrimitive(keyword: Word, words: readonly Word[]): void {
    const parsed = this.readPrimitiveFields(keyword, words);
    if (!parsed) return;
    const { id, positions, fields, template } = parsed;
    this.builder.addResource({ kind: "primitive", ...fields, ...defined({ template }) }, id.at, positions);
  }

  readTemplate(keyword: Word, words: readonly Word[]): void {
    const parsed = this.readPrimitiveFields(keyword, words);
    if (!parsed) return;
    const { id, positions, fields, template } = parsed;
    if (template !== undefined) this.report(id.at, "a template cannot be based on another template");
    this.addTemplate({ kind: "template", ...fields }, id.at);
    for (const { path, at } of positions) this.sourceMap.record(["templates", id.text, ...path], at);
  }

  addTemplate(template: Template, at: Position): void {
    if (!this.builder.reserveId(template.id, at)) return;
    this.sourceMap.record(["templates", template.id], at);
    this.templatesById.set(template.id, template);
  }

  /** Reads a `monitor` statement, and adds the operation to its primitive: `RSC[:ROLE] INTERVAL[:TIMEOUT]` */
  readMonitor(keyword: Word, words: readonly Word[]): void {
    const [target, timing, extraWord] = words;
    if (
      !expectWord(target, keyword, "a resource", this.report) ||
      !expectWord(timing, target, "an interval", this.report)
    )
      return;
    const [id = "", role] = target.text.split(":");
    const [intervalText = "", timeout] = timing.text.split(":");
    const interval = readInterval(intervalText, timing.at, this.report);
    if (extraWord) this.report(extraWord.at, `unexpected ${quoted(extraWord.text)} after the interval`);
    const isAdded = this.builder.addMonitor(
      id,
      withSpelling({ name: "monitor", interval, options: defined({ role, timeout }) }, { interval: intervalText }),
    );
    if (!isAdded) this.report(target.at, `monitor: no primitive ${quoted(id)} is defined before this line`);
  }

  /**
   * Returns the fields of a primitive or template, or undefined if its id or agent is missing. The syntax is `ID
   * AGENT|@TEMPLATE [description=T] [params ...] [meta ...] [utilization ...] [op ...]`
   */
  private readPrimitiveFields(keyword: Word, words: readonly Word[]) {
    const [id, agentWord, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report) || !expectWord(agentWord, keyword, "an agent", this.report))
      return undefined;
    const template = !agentWord.quoted && agentWord.text.startsWith("@") ? agentWord.text.slice(1) : undefined;
    const agent = template === undefined ? readAgent(agentWord.text) : undefined;
    if (!agent && template === undefined) this.report(agentWord.at, invalidAgentMessage(agentWord.text));
    const { description, others } = readDescription(rest);
    const sections = readSections(others, "params", SECTION_KEYWORDS);
    const operations = readOperations(sections, this.report);
    const params = readOptions(findSections(sections, "params"), ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const utilization = readOptions(findSections(sections, "utilization"), ["utilization"], this.report);
    const positions = [
      { path: [template === undefined ? "agent" : "template"], at: agentWord.at },
      ...[params, meta, utilization].flatMap((options) => options.positions),
      ...operations.flatMap((operation) => operation.positions),
    ];
    const fields = {
      id: id.text,
      agent: agent ?? INVALID_AGENT,
      params: params.options,
      meta: meta.options,
      operations: operations.map(({ config }) => config),
      ...defined({ utilization: unlessEmpty(utilization.options), description }),
    };
    return { id, positions, fields, template };
  }

  readGroup(keyword: Word, words: readonly Word[]): void {
    const [id, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report)) return;
    const end = rest.findIndex((word) => word.equals > 0 || /^(meta|params)$/.test(keywordOf(word)));
    const members = end < 0 ? rest : rest.slice(0, end);
    if (members.length === 0) this.report(id.at, `group ${id.text} has no members`);
    const { fields, positions } = this.readGroupOrCloneOptions(end < 0 ? [] : rest.slice(end));
    this.builder.addResource(
      { kind: "group", id: id.text, members: members.map(toReference), ...fields },
      id.at,
      positions,
    );
  }

  readClone(keyword: Word, words: readonly Word[], defaultMeta: Values): void {
    const [id, child, ...rest] = words;
    if (
      !expectWord(id, keyword, "an id", this.report) ||
      !expectWord(child, keyword, "the resource to clone", this.report)
    )
      return;
    const { fields, positions } = this.readGroupOrCloneOptions(rest);
    const meta = withDefaultMeta(fields.meta, defaultMeta);
    this.builder.addResource(
      { kind: "clone", id: id.text, child: toReference(child), ...fields, meta },
      id.at,
      positions,
    );
  }

  /** Parses the options of a group or clone. */
  private readGroupOrCloneOptions(words: readonly Word[]) {
    const { description, others: remainingWords } = readDescription(words);
    const sections = readSections(remainingWords, "params", ["params", "meta"]);
    const params = readOptions(findSections(sections, "params"), ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const fields = { meta: meta.options, ...defined({ params: unlessEmpty(params.options), description }) };
    return { fields, positions: [...params.positions, ...meta.positions] };
  }
}

/**
 * Returns the meta-attributes with `defaults` added. The defaults go into the first set without a rule, or else into a
 * new one.
 */
function withDefaultMeta(meta: Options, defaults: Values): Options {
  const target = meta.findIndex(({ rule }) => !rule);
  if (target < 0) return [...meta, ...optionsOf(defaults)];
  return mapSets(meta, (values, index) => (index === target ? { ...defaults, ...values } : values));
}

function toReference(word: Word): MemberReference {
  return { id: word.text, at: word.at };
}
