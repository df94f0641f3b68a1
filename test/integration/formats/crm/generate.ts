/**
 * Generates configurations in the grammar of crmsh's manual (`man crm`, "configure"). They are valid for the CIB schema
 * but need not make sense to a scheduler. crmsh resolves references in one pass, so they only point backwards.
 */
import { Random } from "../../../../sim/random.js";

export const NODE_IDS = { n1: 1, n2: 2, n3: 3, n4: 4 };
const NODES = Object.keys(NODE_IDS);

const AGENTS = ["Dummy", "ocf:Dummy", "ocf:heartbeat:Dummy", "ocf:pacemaker:Stateful", "ping"];
const VALUES = [
  ...["1", "on", "/dev/sda1", "a=b", "a#b", "10.0.0.1,10.0.0.2", '""', '"two words"', "'say \"hi\"'", "one\\ two"],
  ...['"a\\"b"', '"c:\\\\dir"', '"a\\nb"', '"<&>"', '"$HOME"', '"it\'s"', '"first \\\n    second"', "glu\\\n  ed"],
];
const SCORES = ["0", "1", "-5", "100", "inf", "-inf", "+inf", "INFINITY", "-INFINITY"];
const NAMED_SCORES = [...SCORES, "mandatory", "advisory"];
const ROLES = ["Master", "Slave", "Started"];
const ACTIONS = ["start", "stop", "promote", "demote"];
const COMPARISONS = ["lt", "gt", "lte", "gte", "eq", "ne"];
const DATES = [
  ...["date lt 2030-01-01", 'date gt "2020-01-01 12:00:00"', "date in start=2020-01-01 end=2030-01-01"],
  ...["date in_range start=2020-01-01 months=3 hours=2", "date spec hours=9-16 weekdays=1-5", "date date_spec moon=4"],
];

type SetKeyword = "params" | "meta" | "utilization" | "attributes";

/**
 * Returns one statement for each object. `printable` avoids what crmsh loses when it prints a configuration: the ids
 * that references name, and the type `string:`.
 */
export function generateStatements(
  seed: number,
  primitiveCount: number,
  { printable = false } = {},
): readonly string[] {
  return new Generator(new Random(seed, "crm"), printable).statements(primitiveCount);
}

class Generator {
  private counter = 0;
  /** The ids that a reference may use, by kind. Those of the current statement are added when it ends. */
  private readonly targets = new Map<string, string[]>();
  private newTargets: [kind: string, id: string][] = [];
  private readonly resources: string[] = [];

  constructor(
    private readonly random: Random,
    private readonly isPrintable: boolean,
  ) {}

  statements(count: number): readonly string[] {
    const many = (length: number, generate: () => readonly string[]) =>
      Array.from({ length }, () => this.finish(generate()));
    const definitions = [
      ...NODES.map((name, index) => this.finish(this.node(name, index + 1))),
      ...many(3, () => this.primitive("rsc_template")),
      ...many(count, () => this.primitive("primitive")),
      ...["f1", "f2"].map((id) => `primitive ${id} stonith:fence_sbd`),
      `xml '<primitive id="raw" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="raw-m">` +
        `<nvpair id="raw-n" name="a" value="b &amp; c"/></meta_attributes></primitive>'`,
      `monitor raw${this.random.pick(["", ":Master"])} ${this.random.pick(["10", "60m:60s"])}`,
    ];
    const unused = [...this.resources];
    return [
      ...definitions,
      ...many(count / 5, () => this.container(unused)),
      ...many(2, () => ["tag", this.id("tag") + this.random.pick(["", ":"]), ...this.someOf(this.resources, 1, 3)]),
      ...many(count / 2, () => this.location()),
      ...many(count / 2, () => this.colocation()),
      ...many(count / 2, () => this.order()),
      ...many(2, () => ["rsc_ticket", this.id("ticket"), "site:", ...this.members(ROLES), "loss-policy=stop"]),
      `xml '<rsc_order id="any" first="raw" then="${this.resources[0]}" require-all="false"/>'`,
      this.finish(this.topology()),
      ...["property", "rsc_defaults", "op_defaults"].flatMap((keyword) => this.clusterOptions(keyword)),
      ...many(3, () => this.role()),
      ...many(2, () => ["acl_target", this.id("user"), ...this.someOf(this.targets.get("role") ?? [], 1, 2)]),
      ...many(4, () => this.alert()),
    ];
  }

  /** Joins the words with spaces and continuation lines, and sometimes adds a comment. */
  private finish(words: readonly string[]): string {
    for (const [kind, id] of this.newTargets) this.targets.set(kind, [...(this.targets.get(kind) ?? []), id]);
    this.newTargets = [];
    const text = words.reduce((joined, word) => {
      const separator = this.random.pick([" ", " ", " ", " ", "  ", "\t", " \\\n\t", " \\ \n"]);
      return joined + (word.startsWith("#") ? " " : separator) + word;
    });
    return this.random.chance(0.1) ? `\n# a comment\n${text}` : text;
  }

  private id(prefix: string): string {
    return `${prefix}${++this.counter}`;
  }

  private define(kind: string, id = this.id(kind)): string {
    this.newTargets.push([kind, id]);
    return id;
  }

  private reference(kind: string, probability: number): string | undefined {
    const ids = !this.isPrintable || kind === "template" ? this.targets.get(kind) : undefined;
    return ids && this.random.chance(probability) ? this.random.pick(ids) : undefined;
  }

  private maybe(probability: number, generate: () => readonly string[]): readonly string[] {
    return this.random.chance(probability) ? generate() : [];
  }

  private repeat(min: number, max: number, generate: (index: number) => readonly string[]): readonly string[] {
    return Array.from({ length: min + this.random.integer(max - min + 1) }, (_, index) => generate(index)).flat();
  }

  /** Distinct items in random order. */
  private someOf(items: readonly string[], min: number, max: number): readonly string[] {
    const remaining = [...items];
    return this.repeat(min, max, () => remaining.splice(this.random.integer(remaining.length), 1));
  }

  private keyword(text: string): string {
    return this.random.chance(0.05) ? text.toUpperCase() : text;
  }

  // ---- attribute sets and rules ----

  private pairs(): readonly string[] {
    return this.repeat(1, 3, () => [`${this.random.pick(["a", "b", "c-d", "e_f"])}=${this.random.pick(VALUES)}`]);
  }

  private specialValues(): readonly string[] {
    const value = this.reference("value", 0.15);
    return [
      ...(value ? [`@${value}${this.random.pick(["", ":renamed"])}`] : []),
      ...this.maybe(0.1, () => [`$${this.define("value")}${this.random.pick(["", ":named"])}=${this.counter}`]),
      ...this.maybe(0.05, () => ["valueless"]),
      ...this.maybe(0.05, () => ['"whole=quoted pair"']),
    ];
  }

  private sets(owner: string, keyword: SetKeyword, min: number): readonly string[] {
    const kind = keyword === "attributes" ? "params" : keyword;
    return this.repeat(min, this.random.chance(0.25) ? 3 : 1, (index) => {
      const target = this.reference(kind, 0.15);
      if (target) return [keyword, `$id-ref=${target}`];
      const id = this.maybe(0.2, () => [`$id=${this.define(kind)}`]);
      if (id.length === 0 && index === 0 && owner.startsWith("rsc")) this.define(kind, owner);
      const score = this.maybe(0.2, () => [`${this.random.integer(4)}:`]);
      const rule = this.maybe(0.2, () => this.rule("setRule", []));
      const values = keyword === "utilization" ? [`cpu=${index}`] : [...this.pairs(), ...this.specialValues()];
      return [this.keyword(keyword), ...id, ...score, ...rule, ...values];
    });
  }

  private rule(kind: string, header: readonly string[]): readonly string[] {
    const target = this.reference(kind, 0.15);
    if (target) return ["rule", `$id-ref=${target}`];
    const operator = this.random.pick(["and", "or"]);
    const expressions = this.repeat(1, 3, (index) => [...(index > 0 ? [operator] : []), ...this.expression()]);
    return [this.keyword("rule"), ...this.maybe(0.2, () => [`$id=${this.define(kind)}`]), ...header, ...expressions];
  }

  private expression(): readonly string[] {
    const attribute = this.random.pick(["#uname", "pingd", "site", "resource", "operation"]);
    if (this.random.chance(0.2)) return [this.random.pick(DATES)];
    if (this.random.chance(0.25)) return [this.random.pick(["defined", "not_defined"]), attribute];
    const type = this.random.pick(["", "", this.isPrintable ? "" : "string:", "number:", "version:", "integer:"]);
    const value = this.random.pick(["n1", "0", '"quoted"', "1.2", "param{ip}", "meta{site}"]);
    return [attribute, type + this.random.pick(COMPARISONS), value];
  }

  // ---- nodes and resources ----

  private node(name: string, id: number): readonly string[] {
    const prefix = this.random.pick([[], [`${id}:`], [`$id="${id}"`], [`$id=uuid-${id}`], [`uuid-${id}:`]]);
    const options = [...this.sets(name, "attributes", 0), ...this.sets(name, "utilization", 0)];
    return ["node", ...prefix, name + this.random.pick(["", ":member"]), ...options];
  }

  private description(): readonly string[] {
    return this.maybe(0.15, () => ['description="Some text"']);
  }

  private primitive(keyword: string): readonly string[] {
    const isTemplate = keyword === "rsc_template";
    const id = isTemplate ? this.define("template") : this.id("rsc");
    if (!isTemplate) this.resources.push(id);
    const template = isTemplate ? undefined : this.reference("template", 0.15);
    const head = [keyword, id, template ? `@${template}` : this.random.pick(AGENTS), ...this.description()];
    const params = this.random.chance(0.15) ? this.pairs() : this.sets(id, "params", 0);
    const clauses = [this.sets(id, "meta", 0), this.maybe(0.2, () => this.sets(id, "utilization", 1))];
    clauses.splice(this.random.integer(3), 0, this.operations());
    return [...head, ...params, ...clauses.flat()];
  }

  private operations(): readonly string[] {
    const target = this.reference("operations", 0.1);
    if (target) return ["operations", `$id-ref=${target}`];
    const names = this.someOf(["start", "stop", "promote", "monitor", "monitor"], 0, 3);
    const header = names.length === 0 ? [] : this.maybe(0.2, () => ["operations", `$id=${this.define("operations")}`]);
    return [...header, ...names.flatMap((name, index) => this.operation(name, index))];
  }

  private operation(name: string, index: number): readonly string[] {
    const interval = `interval=${index + 1}${this.random.pick(["", "s", "min", "h", "500ms"])}`;
    const options = ["timeout=20", 'timeout="2m"', "on-fail=block", "role=Master", "start-delay=5s", "enabled=false"];
    const parameters = this.maybe(0.2, () => this.someOf(["OCF_CHECK_LEVEL=10", "trace_ra=1"], 1, 2));
    // crmsh fails to add the default interval to an operation with parameters.
    const noInterval = this.maybe(parameters.length > 0 ? 1 : 0.5, () => ["interval=0"]);
    return [
      ...[this.keyword("op"), name, ...(name === "monitor" ? [interval] : noInterval)],
      ...this.someOf(options, 0, 3),
      ...parameters,
      ...this.maybe(0.15, () => ["op_params", ...this.someOf(["OCF_CHECK_LEVEL=20", "timeout=7", "x=1"], 1, 2)]),
      ...this.maybe(0.15, () => ["op_meta", ...this.someOf(["timeout=9", "on-fail=stop", "y=1"], 1, 2)]),
      ...this.maybe(0.05, () => ["op_meta", "2:", "rule", "#ra-version", "version:gt", "1.0", "timeout=120s"]),
    ];
  }

  /** Takes its members out of `unused`. */
  private container(unused: string[]): readonly string[] {
    const keyword = this.random.pick(["group", "group", "clone", "ms", "master"]);
    const id = this.id(keyword);
    const take = () => unused.splice(this.random.integer(unused.length), 1);
    const members = keyword === "group" ? this.repeat(1, 3, take) : take();
    this.resources.push(id);
    return [keyword, id, ...members, ...this.description(), ...this.sets(id, "meta", 0), ...this.sets(id, "params", 0)];
  }

  // ---- constraints ----

  private location(): readonly string[] {
    const id = this.id("location");
    const subject = this.random.pick([
      () => [this.random.pick(this.resources)],
      () => [this.random.pick(this.resources)],
      () => [this.random.pick(["/rsc.*/", "/^(a|b)[0-9]$/"])],
      () => ["{", ...this.resourceSets(ROLES), "}"],
    ])();
    const options = this.someOf(["resource-discovery=never", ...(subject.length > 1 ? [] : ["role=Started"])], 0, 2);
    if (this.random.chance(0.4)) {
      const preference = [`${this.random.pick(NAMED_SCORES)}:`, this.random.pick(NODES)];
      const isRoleLast = options.join() === "role=Started" && this.random.chance(0.5);
      return ["location", id, ...subject, ...(isRoleLast ? [...preference, ...options] : [...options, ...preference])];
    }
    const rules = this.repeat(1, 2, () => {
      const role = this.maybe(0.2, () => [`${this.random.pick(["$role", "role"])}=${this.random.pick(ROLES)}`]);
      return this.rule("rule", [
        ...role,
        ...this.maybe(0.8, () => [`${this.random.pick([...NAMED_SCORES, "pingd"])}:`]),
      ]);
    });
    if (!/^\$id/.test(rules[1] ?? "")) this.define("rule", id);
    return ["location", id, ...subject, ...options, ...rules];
  }

  private members(suffixes: readonly string[], min = 1, max = 3): readonly string[] {
    const withSuffix = (id: string) => (this.random.chance(0.35) ? `${id}:${this.random.pick(suffixes)}` : id);
    return this.someOf(this.resources, min, max).map(withSuffix);
  }

  private resourceSets(suffixes: readonly string[]): readonly string[] {
    return this.repeat(1, 3, () => {
      const [open, close] = this.random.pick([[], ["(", ")"], ["[", "]"]]);
      if (!open || !close) return this.members(suffixes, 2);
      const flags = ["sequential", "require-all"].map((name) => `${name}=${this.random.chance(0.5)}`);
      return [open, ...this.members(suffixes), ...this.maybe(0.4, () => this.someOf(flags, 1, 2)), close];
    });
  }

  private relatedResources(suffixes: readonly string[]): readonly string[] {
    if (this.random.chance(0.6)) return this.resourceSets(suffixes);
    const setOption = this.maybe(0.2, () => [this.random.pick(["sequential=false", "require-all=false"])]);
    return [...this.members(suffixes, 2, 2), ...setOption];
  }

  private colocation(): readonly string[] {
    const head = [
      this.random.pick(["colocation", "collocation"]),
      this.id("with"),
      `${this.random.pick(NAMED_SCORES)}:`,
    ];
    const resources = this.relatedResources(ROLES);
    return [...head, ...resources, ...this.maybe(resources.length === 2 ? 0.2 : 0, () => ["node-attribute=site"])];
  }

  private order(): readonly string[] {
    const kinds = [...SCORES, "Mandatory", "Optional", "Serialize", "mandatory", "optional"];
    const kind = this.maybe(0.8, () => [`${this.random.pick(kinds)}:`]);
    const symmetrical = this.maybe(0.3, () => [`symmetrical=${this.random.pick(["true", "false", "FALSE"])}`]);
    return ["order", this.id("order"), ...kind, ...this.relatedResources(ACTIONS), ...symmetrical];
  }

  // ---- everything else ----

  private topology(): readonly string[] {
    const levels = () => this.someOf(["f1", "f2", "f1,f2"], 1, 2);
    if (this.random.chance(0.25)) return ["fencing_topology", ...levels()];
    const targets = this.someOf(["n1:", "n1:", "n2:", "attr:rack=1", "pattern:n.*"], 2, 5);
    return ["fencing_topology", ...targets.flatMap((target) => [target, ...levels()])];
  }

  private clusterOptions(keyword: string): readonly string[] {
    const values = () => this.someOf(["a=1", "b=2", 'c="two words"', "d=4"], 1, 3);
    const namedSet = () => [
      this.random.pick([`${this.id("set")}:`, `$id="${this.id("set")}"`]),
      ...this.maybe(0.5, () => ["rule", this.random.pick(DATES)]),
    ];
    return [[], namedSet(), namedSet()].map((head) => this.finish([keyword, ...head, ...values()]));
  }

  /** Most short forms expand to another XPath than in crmsh; see docs/reference/crm-syntax.md. */
  private role(): readonly string[] {
    const subjects = [
      ...["cib", "status", "nodeattr:standby", "node:n1", "ref:raw", "reference:raw", "tag:primitive", "type:node"],
      ...["type:node attribute:uname", "attr:uname type:node", "tag:primitive ref:raw", `xpath:"//nvpair[@name='a']"`],
    ];
    const permissions = this.repeat(1, 4, () => [
      this.random.pick(["read", "write", "deny"]),
      this.random.pick(subjects),
    ]);
    return ["role", this.define("role"), ...this.description(), ...permissions];
  }

  private alert(): readonly string[] {
    const attributes = () => this.maybe(0.4, () => ["attributes", ...this.pairs()]);
    const meta = () => this.maybe(0.4, () => ["meta", "timeout=10s"]);
    const subjects = ["nodes", "fencing", "resources", "attributes { a b }"];
    const selection = this.maybe(0.5, () => ["select", ...this.someOf(subjects, 1, 3)]);
    const recipient = () => [this.random.pick(["/var/log/alerts", '"a@example.com"']), ...attributes(), ...meta()];
    const head = ["alert", this.id("alert"), "/usr/bin/true", ...this.description(), ...attributes()];
    if (this.random.chance(0.3)) return [...head, ...selection, "to", "{", ...recipient(), "}", ...meta()];
    return [...head, ...meta(), ...selection, ...this.repeat(0, 2, () => ["to", ...recipient()])];
  }
}
