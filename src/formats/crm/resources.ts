/** Parses resources in crm syntax: primitive, rsc_template, group, clone and ms. */
import {
  type Clone,
  type OperationConfig,
  type Primitive,
  parseAgent,
  type Resource,
  type Template,
  type Values,
} from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { parseDuration } from "../../core/model/duration.js";
import { defined } from "../common/defined.js";
import { INVALID_AGENT, invalidAgentMessage } from "../common/invalid-agent.js";
import { quoted, type ReportProblem } from "../common/problem.js";
import type { SourceMap } from "../common/source-map.js";
import type { CrmBuilder, MemberReference, RelativePosition } from "./builder.js";
import type { Word } from "./lexer.js";
import { pairPositions, readOptions, readUtilization } from "./options.js";
import { expectWord, findSections, isKeyword, readPairs, readSections, readValues } from "./pairs.js";

const SECTION_KEYWORDS = ["params", "meta", "utilization"];

export class CrmResourceReader {
  private readonly templatesById: Map<string, Template>;

  constructor(
    private readonly builder: CrmBuilder,
    private readonly sourceMap: SourceMap,
    private readonly report: ReportProblem,
    templates: readonly Template[],
  ) {
    this.templatesById = new Map(templates.map((template) => [template.id, template]));
  }

  /** Undefined if there are no templates. */
  get templates(): readonly Template[] | undefined {
    return this.templatesById.size > 0 ? [...this.templatesById.values()] : undefined;
  }

  withTemplateAgents(resource: Resource): Resource {
    return withTemplateAgents(resource, this.templatesById);
  }

  private recordPositions(parentPath: Path, positions: readonly RelativePosition[]): void {
    for (const { path, key, value } of positions) this.sourceMap.record([...parentPath, ...path], key, value);
  }

  readPrimitive(keyword: Word, words: readonly Word[]): void {
    const parsed = this.readPrimitiveFields(keyword, words);
    if (!parsed) return;
    const { id, positions, parts: fields, template } = parsed;
    this.builder.addResource({ kind: "primitive", ...fields, ...defined({ template }) }, id.at, positions);
  }

  readTemplate(keyword: Word, words: readonly Word[]): void {
    const parsed = this.readPrimitiveFields(keyword, words);
    if (!parsed) return;
    const { id, positions, parts: fields, template } = parsed;
    if (template !== undefined) this.report(id.at, "a template cannot be based on another template");
    if (!this.builder.reserveId(id.text, id.at)) return;
    this.sourceMap.record(["templates", id.text], id.at);
    this.recordPositions(["templates", id.text], positions);
    this.templatesById.set(id.text, { kind: "template", ...fields });
  }

  /** `ID AGENT|@TEMPLATE [description=T] [params ...] [meta ...] [utilization ...] [op ...]` */
  private readPrimitiveFields(keyword: Word, words: readonly Word[]) {
    const [id, agentWord, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report) || !expectWord(agentWord, keyword, "an agent", this.report))
      return undefined;
    const template = !agentWord.quoted && agentWord.text.startsWith("@") ? agentWord.text.slice(1) : undefined;
    const agent = template === undefined ? parseAgent(agentWord.text) : undefined;
    if (!agent && template === undefined) this.report(agentWord.at, invalidAgentMessage(agentWord.text));
    const { description, others: remainingWords } = this.readDescription(rest);
    const { plain: primitiveWords, operations } = this.splitOperations(remainingWords);
    const sections = readSections(primitiveWords, "params", SECTION_KEYWORDS);
    const params = readOptions(findSections(sections, "params"), ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const utilization = readUtilization(sections, this.report);
    const positions = [
      { path: [template === undefined ? "agent" : "template"], key: agentWord.at, value: agentWord.at },
      ...[params, meta, utilization].flatMap((options) => options.positions),
      ...operations.flatMap((operation) => operation.positions),
    ];
    const fields = {
      id: id.text,
      agent: agent ?? INVALID_AGENT,
      params: params.plain,
      meta: meta.plain,
      operations: operations.map(({ config }) => config),
      ...defined({ paramSets: params.sets, metaSets: meta.sets, ...utilization.parts }),
      ...description,
    };
    return { id, positions, parts: fields, template };
  }

  /** Extracts `description=`. After the first keyword, `description` is an ordinary parameter name. */
  private readDescription(words: readonly Word[]): { description: { description?: string }; others: readonly Word[] } {
    const end = words.findIndex((word) => isKeyword(word));
    const index = words.findIndex(
      (word, at) => (end < 0 || at < end) && word.equals > 0 && word.text.slice(0, word.equals) === "description",
    );
    const descriptionWord = words[index];
    if (!descriptionWord) return { description: {}, others: words };
    return {
      description: { description: descriptionWord.text.slice(descriptionWord.equals + 1) },
      others: words.filter((word) => word !== descriptionWord),
    };
  }

  /**
   * Separates the `op NAME NAME=VALUE... [op_params ...] [op_meta ...]` clauses from the other words of a primitive.
   */
  private splitOperations(words: readonly Word[]) {
    const primitiveWords: Word[] = [];
    const operations: { name: Word; words: Word[] }[] = [];
    let currentClause = primitiveWords;
    for (let index = 0; index < words.length; index++) {
      const word = words[index];
      if (!word) continue;
      const keyword = isKeyword(word) ? word.text : "";
      if (keyword === "op") {
        const name = words[++index];
        const operation = { name: name ?? word, words: [] };
        if (!name || name.equals > 0) this.report(word.at, "op: the name of an operation is missing");
        else operations.push(operation);
        currentClause = operation.words;
      } else if (keyword === "operations") currentClause = [];
      else {
        if ((keyword === "op_params" || keyword === "op_meta") && operations.length === 0)
          this.report(word.at, `${keyword} must follow an op`);
        if (SECTION_KEYWORDS.includes(keyword)) currentClause = primitiveWords;
        currentClause.push(word);
      }
    }
    return { plain: primitiveWords, operations: this.readOperations(operations) };
  }

  private readOperations(clauses: readonly { name: Word; words: readonly Word[] }[]) {
    return clauses.map(({ name, words }, index): { config: OperationConfig; positions: RelativePosition[] } => {
      const sameName = clauses.filter((other) => other.name.text === name.text);
      const occurrence = clauses.slice(0, index).filter((other) => other.name.text === name.text).length;
      const path = ["op", name.text, ...(sameName.length > 1 ? [String(occurrence)] : [])];
      const sections = readSections(words, "op", ["op_params", "op_meta"]);
      const params = readOptions(findSections(sections, "op_params"), [...path, "params"], this.report);
      const meta = readOptions(findSections(sections, "op_meta"), [...path, "meta"], this.report);
      const pairs = findSections(sections, "op").flatMap((section) => readPairs(section.words, this.report));
      const { interval, ...options } = readValues(pairs, this.report);
      const intervalMs = parseDuration(interval ?? "0");
      if (intervalMs === undefined) {
        const at = pairs.find((pair) => pair.name === "interval")?.at ?? name.at;
        this.report(at, `interval is ${quoted(interval ?? "")}, but must be a duration such as 10s or 500ms`);
      }
      const config = {
        name: name.text,
        interval: intervalMs ?? 0,
        options: { ...options, ...params.plain, ...meta.plain },
        ...defined({ paramSets: params.sets, metaSets: meta.sets }),
      };
      const positions = [
        { path, key: name.at, value: name.at },
        ...pairPositions(path, pairs),
        ...params.positions,
        ...meta.positions,
      ];
      return { config, positions };
    });
  }

  readGroup(keyword: Word, words: readonly Word[]): void {
    const [id, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report)) return;
    const end = rest.findIndex((word) => word.equals > 0 || (isKeyword(word) && /^(meta|params)$/.test(word.text)));
    const members = end < 0 ? rest : rest.slice(0, end);
    if (members.length === 0) this.report(id.at, `group ${id.text} has no members`);
    const { parts: fields, positions } = this.readGroupOrCloneOptions(end < 0 ? [] : rest.slice(end));
    this.builder.addResource(
      { kind: "group", id: id.text, members: members.map(toMemberReference), ...fields },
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
    const { parts: fields, positions } = this.readGroupOrCloneOptions(rest);
    const meta = fields.metaSets ? {} : { ...defaultMeta, ...fields.meta };
    this.builder.addResource(
      { kind: "clone", id: id.text, child: toMemberReference(child), ...fields, meta },
      id.at,
      positions,
    );
  }

  /** Parses the options of a group or clone. */
  private readGroupOrCloneOptions(words: readonly Word[]) {
    const { description, others: remainingWords } = this.readDescription(words);
    const sections = readSections(remainingWords, "params", ["params", "meta"]);
    const paramSections = findSections(sections, "params");
    const params = readOptions(paramSections, ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const fields = {
      meta: meta.plain,
      ...defined({
        params: paramSections.length > 0 && !params.sets ? params.plain : undefined,
        paramSets: params.sets,
        metaSets: meta.sets,
      }),
      ...description,
    };
    return { parts: fields, positions: [...params.positions, ...meta.positions] };
  }
}

function toMemberReference(word: Word): MemberReference {
  return { id: word.text, at: word.at };
}

/** Gives each primitive the agent of its template. An unknown template is reported later, by validation. */
function withTemplateAgents(resource: Resource, templates: ReadonlyMap<string, Template>): Resource {
  const resolvePrimitive = (original: Primitive): Primitive => {
    if (original.template === undefined) return original;
    return {
      ...original,
      agent: templates.get(original.template)?.agent ?? { class: "ocf", provider: "heartbeat", type: "unknown" },
    };
  };
  const resolvePrimitiveOrGroup = (original: Clone["child"]): Clone["child"] =>
    original.kind === "primitive"
      ? resolvePrimitive(original)
      : { ...original, members: original.members.map(resolvePrimitive) };
  switch (resource.kind) {
    case "primitive":
    case "group":
      return resolvePrimitiveOrGroup(resource);
    case "clone":
      return { ...resource, child: resolvePrimitiveOrGroup(resource.child) };
  }
}
