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
import type { CrmBuilder, Reference, RelativePosition } from "./builder.js";
import type { Word } from "./lexer.js";
import { pairPositions, readOptions, readUtilization } from "./options.js";
import { expectWord, findSections, isKeyword, readPairs, readSections, readValues } from "./pairs.js";

const BODY_KEYWORDS = ["params", "meta", "utilization"];

export class CrmResources {
  private readonly byId: Map<string, Template>;

  constructor(
    private readonly builder: CrmBuilder,
    private readonly sourceMap: SourceMap,
    private readonly report: ReportProblem,
    templates: readonly Template[],
  ) {
    this.byId = new Map(templates.map((template) => [template.id, template]));
  }

  /** Undefined if there are no templates. */
  get templates(): readonly Template[] | undefined {
    return this.byId.size > 0 ? [...this.byId.values()] : undefined;
  }

  withAgents(resource: Resource): Resource {
    return withAgents(resource, this.byId);
  }

  private recordPositions(parentPath: Path, positions: readonly RelativePosition[]): void {
    for (const { path, key, value } of positions) this.sourceMap.record([...parentPath, ...path], key, value);
  }

  readPrimitive(first: Word, words: readonly Word[]): void {
    const body = this.readBody(first, words);
    if (!body) return;
    const { id, positions, parts, template } = body;
    this.builder.addResource({ kind: "primitive", ...parts, ...defined({ template }) }, id.at, positions);
  }

  readTemplate(first: Word, words: readonly Word[]): void {
    const body = this.readBody(first, words);
    if (!body) return;
    const { id, positions, parts, template } = body;
    if (template !== undefined) this.report(id.at, "a template cannot be based on another template");
    if (!this.builder.reserveId(id.text, id.at)) return;
    this.sourceMap.record(["templates", id.text], id.at);
    this.recordPositions(["templates", id.text], positions);
    this.byId.set(id.text, { kind: "template", ...parts });
  }

  /** `ID AGENT|@TEMPLATE [description=T] [params ...] [meta ...] [utilization ...] [op ...]` */
  private readBody(first: Word, words: readonly Word[]) {
    const [id, agentWord, ...rest] = words;
    if (!expectWord(id, first, "an id", this.report) || !expectWord(agentWord, first, "an agent", this.report))
      return undefined;
    const template = !agentWord.quoted && agentWord.text.startsWith("@") ? agentWord.text.slice(1) : undefined;
    const agent = template === undefined ? parseAgent(agentWord.text) : undefined;
    if (!agent && template === undefined) this.report(agentWord.at, invalidAgentMessage(agentWord.text));
    const { description, others } = this.readDescription(rest);
    const { plain, operations } = this.splitOperations(others);
    const sections = readSections(plain, "params", BODY_KEYWORDS);
    const params = readOptions(findSections(sections, "params"), ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const utilization = readUtilization(sections, this.report);
    const positions = [
      { path: [template === undefined ? "agent" : "template"], key: agentWord.at, value: agentWord.at },
      ...[params, meta, utilization].flatMap((options) => options.positions),
      ...operations.flatMap((operation) => operation.positions),
    ];
    const parts = {
      id: id.text,
      agent: agent ?? INVALID_AGENT,
      params: params.plain,
      meta: meta.plain,
      operations: operations.map(({ config }) => config),
      ...defined({ paramSets: params.sets, metaSets: meta.sets, ...utilization.parts }),
      ...description,
    };
    return { id, positions, parts, template };
  }

  /** Extracts `description=`. After the first keyword, `description` is an ordinary parameter name. */
  private readDescription(words: readonly Word[]): { description: { description?: string }; others: readonly Word[] } {
    const end = words.findIndex((word) => isKeyword(word));
    const index = words.findIndex(
      (word, at) => (end < 0 || at < end) && word.equals > 0 && word.text.slice(0, word.equals) === "description",
    );
    const found = words[index];
    if (!found) return { description: {}, others: words };
    return {
      description: { description: found.text.slice(found.equals + 1) },
      others: words.filter((word) => word !== found),
    };
  }

  /**
   * Separates the `op NAME NAME=VALUE... [op_params ...] [op_meta ...]` clauses from the other words of a primitive.
   */
  private splitOperations(words: readonly Word[]) {
    const plain: Word[] = [];
    const operations: { name: Word; words: Word[] }[] = [];
    let into = plain;
    for (let index = 0; index < words.length; index++) {
      const word = words[index];
      if (!word) continue;
      const keyword = isKeyword(word) ? word.text : "";
      if (keyword === "op") {
        const name = words[++index];
        const operation = { name: name ?? word, words: [] };
        if (!name || name.equals > 0) this.report(word.at, "op: the name of an operation is missing");
        else operations.push(operation);
        into = operation.words;
      } else if (keyword === "operations") into = [];
      else {
        if ((keyword === "op_params" || keyword === "op_meta") && operations.length === 0)
          this.report(word.at, `${keyword} must follow an op`);
        if (BODY_KEYWORDS.includes(keyword)) into = plain;
        into.push(word);
      }
    }
    return { plain, operations: this.readOperations(operations) };
  }

  private readOperations(found: readonly { name: Word; words: readonly Word[] }[]) {
    return found.map(({ name, words }, index): { config: OperationConfig; positions: RelativePosition[] } => {
      const same = found.filter((other) => other.name.text === name.text);
      const number = found.slice(0, index).filter((other) => other.name.text === name.text).length;
      const path = ["op", name.text, ...(same.length > 1 ? [String(number)] : [])];
      const sections = readSections(words, "op", ["op_params", "op_meta"]);
      const params = readOptions(findSections(sections, "op_params"), [...path, "params"], this.report);
      const meta = readOptions(findSections(sections, "op_meta"), [...path, "meta"], this.report);
      const pairs = findSections(sections, "op").flatMap((section) => readPairs(section.words, this.report));
      const { interval, ...options } = readValues(pairs, this.report);
      const ms = parseDuration(interval ?? "0");
      if (ms === undefined) {
        const at = pairs.find((pair) => pair.name === "interval")?.at ?? name.at;
        this.report(at, `interval is ${quoted(interval ?? "")}, but must be a duration such as 10s or 500ms`);
      }
      const config = {
        name: name.text,
        interval: ms ?? 0,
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

  readGroup(first: Word, words: readonly Word[]): void {
    const [id, ...rest] = words;
    if (!expectWord(id, first, "an id", this.report)) return;
    const end = rest.findIndex((word) => word.equals > 0 || (isKeyword(word) && /^(meta|params)$/.test(word.text)));
    const members = end < 0 ? rest : rest.slice(0, end);
    if (members.length === 0) this.report(id.at, `group ${id.text} has no members`);
    const { parts, positions } = this.readCollectiveOptions(end < 0 ? [] : rest.slice(end));
    this.builder.addResource(
      { kind: "group", id: id.text, members: members.map(reference), ...parts },
      id.at,
      positions,
    );
  }

  readClone(first: Word, words: readonly Word[], extra: Values): void {
    const [id, child, ...rest] = words;
    if (!expectWord(id, first, "an id", this.report) || !expectWord(child, first, "the resource to clone", this.report))
      return;
    const { parts, positions } = this.readCollectiveOptions(rest);
    const meta = parts.metaSets ? {} : { ...extra, ...parts.meta };
    this.builder.addResource({ kind: "clone", id: id.text, child: reference(child), ...parts, meta }, id.at, positions);
  }

  /** Parses the options of a group or clone. */
  private readCollectiveOptions(words: readonly Word[]) {
    const { description, others } = this.readDescription(words);
    const sections = readSections(others, "params", ["params", "meta"]);
    const paramSections = findSections(sections, "params");
    const params = readOptions(paramSections, ["params"], this.report);
    const meta = readOptions(findSections(sections, "meta"), ["meta"], this.report);
    const parts = {
      meta: meta.plain,
      ...defined({
        params: paramSections.length > 0 && !params.sets ? params.plain : undefined,
        paramSets: params.sets,
        metaSets: meta.sets,
      }),
      ...description,
    };
    return { parts, positions: [...params.positions, ...meta.positions] };
  }
}

function reference(word: Word): Reference {
  return { id: word.text, at: word.at };
}

/** Gives each primitive the agent of its template. An unknown template is reported later, by validation. */
function withAgents(resource: Resource, templates: ReadonlyMap<string, Template>): Resource {
  const primitive = (from: Primitive): Primitive => {
    if (from.template === undefined) return from;
    return {
      ...from,
      agent: templates.get(from.template)?.agent ?? { class: "ocf", provider: "heartbeat", type: "unknown" },
    };
  };
  const child = (from: Clone["child"]): Clone["child"] =>
    from.kind === "primitive" ? primitive(from) : { ...from, members: from.members.map(primitive) };
  switch (resource.kind) {
    case "primitive":
    case "group":
      return child(resource);
    case "clone":
      return { ...resource, child: child(resource.child) };
  }
}
