/**
 * Replaces the legacy options of a configuration (options.ts), whichever format or command it came from. It runs before
 * validation, so the cluster stores and interprets only current options. Each replacement produces a warning.
 */
import { parseBoolean } from "../../model/boolean.js";
import { formatDuration } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type {
  Configuration,
  Constraint,
  OperationConfig,
  Options,
  Primitive,
  Resource,
  Template,
  Values,
} from "../configuration.js";
import { mapSets } from "../options/attribute-sets.js";
import { applyValueChanges, changeUnconditionalSets } from "../options/changes.js";
import { type Path, setPath } from "../path.js";
import { type Issue, Issues } from "../validation/issue.js";
import { operationPaths } from "../validation/resource-paths.js";
import type { OptionScope } from "../validation/unsupported.js";
import { type Destination, type Replacement, translateOption } from "./options.js";

export interface LegacyContext {
  /** The members of the cluster, if known. */
  readonly nodes: readonly NodeName[];
  /**
   * Returns whether the input itself sets the option at `path`. If so, it wins over a legacy name for the same option.
   * If not, the option comes from the existing configuration, and the legacy name changes it.
   */
  readonly isInInput: (path: Path) => boolean;
  /** The input is a CIB of Pacemaker 2 or later. Obsolete names had no effect there, and must not gain one here. */
  readonly ignoreObsoleteNames?: boolean;
}

export interface Translated {
  readonly configuration: Configuration;
  /** One warning for each replacement, with its path in the original configuration. */
  readonly notes: readonly Issue[];
}

/** Returns the same configuration object if there is nothing to translate. */
function translateLegacy(configuration: Configuration, context: LegacyContext): Translated {
  const translator = new Translator(context);
  const translated = translator.configuration(configuration);
  const notes = translator.issues.list;
  return { configuration: notes.length > 0 ? translated : configuration, notes };
}

/**
 * Returns the result of `translateLegacy` if the change from `before` adds a legacy option, and otherwise `after`
 * unchanged.
 */
export function translateChange(before: Configuration, after: Configuration, context: LegacyContext): Translated {
  const translated = translateLegacy(after, context);
  if (translated.notes.length === 0) return translated;
  const key = ({ path, message }: Issue) => JSON.stringify([path, message]);
  const existing = new Set(translateLegacy(before, context).notes.map(key));
  return translated.notes.every((note) => existing.has(key(note))) ? { configuration: after, notes: [] } : translated;
}

/** An option on its way to another section. `from` is the path of `original`. */
interface Move extends Replacement {
  readonly from: Path;
  readonly original: string;
}

class Translator {
  readonly issues = new Issues();
  private moves: Move[] = [];

  constructor(private readonly context: LegacyContext) {}

  configuration(input: Configuration): Configuration {
    const properties = this.options("property", ["properties"], input.properties);
    const ownOpDefaults = this.options("operation", ["op_defaults"], input.opDefaults);
    const opDefaults = this.receive(["op_defaults"], ownOpDefaults, "op_defaults");
    const path = ["rsc_defaults"];
    const ownRscDefaults = this.options("resource-meta", path, input.rscDefaults);
    // The defaults of operations pass their `requires` to the defaults of resources.
    const rscDefaults = this.receive(path, this.receive(path, ownRscDefaults, "rsc_defaults"), "meta");
    return {
      ...input,
      properties,
      rscDefaults,
      opDefaults,
      ...(input.templates && {
        templates: input.templates.map((each) => this.definition(["templates", each.id], each)),
      }),
      resources: input.resources.map((resource) => this.resource(["resources"], resource)),
      constraints: input.constraints.map((constraint) => this.constraint(constraint)),
    };
  }

  private resource<R extends Resource>(parentPath: Path, resource: R): R {
    const path = [...parentPath, resource.id];
    if (resource.kind === "primitive") return this.definition(path, resource as R & Primitive);
    const contents =
      resource.kind === "group"
        ? { members: resource.members.map((member) => this.resource(path, member)) }
        : { child: this.resource(path, resource.child) };
    return { ...resource, ...contents, meta: this.meta([...path, "meta"], resource.meta) };
  }

  private definition<D extends Primitive | Template>(path: Path, definition: D): D {
    const paths = operationPaths(path, definition.operations);
    const enabled = new Set<string>();
    const operations = definition.operations.flatMap((each, index) => {
      const operationPath = paths[index] ?? path;
      const key = `${each.interval} ${each.name}`;
      // A command that adds such an operation gets an error from validation instead.
      const reason = this.context.isInInput(operationPath) && whyIgnored(each, enabled.has(key));
      if (parseBoolean(each.options.enabled ?? "") !== false) enabled.add(key);
      if (!reason) return [this.operation(operationPath, each)];
      this.issues.warning(operationPath, `op ${each.name} of ${definition.id} was removed: ${reason}`);
      return [];
    });
    const isDevice = definition.agent.class === "stonith";
    const params = isDevice ? this.options("fence-device", [...path, "params"], definition.params) : definition.params;
    return { ...definition, operations, params, meta: this.meta([...path, "meta"], definition.meta) };
  }

  private meta(path: Path, meta: Options): Options {
    return this.receive(path, this.options("resource-meta", path, meta), "meta");
  }

  private operation(path: Path, operation: OperationConfig): OperationConfig {
    const metaSets = operation.metaSets && this.options("operation", [...path, "meta"], operation.metaSets);
    const options = this.values("operation", path, operation.options);
    // Pacemaker 1 took a resource's requirement from its start operation.
    if (operation.name !== "start") {
      for (const { from, original } of this.moves.filter((move) => path.every((key, at) => move.from[at] === key))) {
        this.issues.warning(from, `${original} was removed: it has no effect on a ${operation.name} operation`);
        this.moves = this.moves.filter((move) => move.from !== from);
      }
    }
    return { ...operation, options, ...(metaSets && { metaSets }) };
  }

  private constraint(constraint: Constraint): Constraint {
    if ("node" in constraint && constraint.node !== undefined)
      return { ...constraint, node: this.nodeName(["constraints", constraint.id, "node"], constraint.node) };
    if (!("orderKind" in constraint) || constraint.orderKind !== "Serialize" || !constraint.symmetrical)
      return constraint;
    const message = "symmetrical=true was removed: it has no effect on an ordering of kind Serialize";
    this.issues.warning(["constraints", constraint.id, "symmetrical"], message);
    return { ...constraint, symmetrical: false };
  }

  /**
   * Returns the name of the only node that matches `name` apart from case, or else `name`. Pacemaker ignores the case
   * of a location's node name (observed with `crm_simulate`).
   */
  private nodeName(path: Path, name: NodeName): NodeName {
    const [member, ...others] = this.context.nodes.filter((node) => node.toLowerCase() === name.toLowerCase());
    if (member === undefined || member === name || others.length > 0) return name;
    this.issues.warning(path, `node ${name} was translated to ${member}`);
    return member;
  }

  private options(scope: OptionScope, path: Path, options: Options): Options {
    return mapSets(options, (values, index) =>
      this.values(scope, setPath(path, options, index), values, options[index]?.rule !== undefined),
    );
  }

  /**
   * Returns the values with legacy options translated or removed, and queues those that move to another section. An
   * option under a rule stays in its section, because it would lose the rule.
   */
  private values(scope: OptionScope, path: Path, values: Values, hasRule = false): Values {
    let result = values;
    for (const [name, value] of Object.entries(values)) {
      const translation = translateOption(scope, name, value);
      if (!translation) continue;
      const from = [...path, name];
      if (hasRule && "destination" in translation) {
        this.issues.warning(from, `${name} is obsolete and has no effect: set ${describe(translation)} instead`);
        continue;
      }
      const original = `${name}=${value}`;
      const set: Record<string, string> = {};
      if ("removedBecause" in translation)
        this.issues.warning(from, `${original} was removed: ${translation.removedBecause}`);
      else if (translation.obsolete && this.context.ignoreObsoleteNames) {
        const advice = `to apply it, set ${describe(translation)}`;
        this.issues.warning(from, `${original} was removed: Pacemaker ignores it in a CIB of this version; ${advice}`);
      } else if (translation.destination) this.moves.push({ ...translation, from, original });
      else if (this.accept({ ...translation, from, original }, translation.name === name ? [] : [[path, values]]))
        set[translation.name] = translation.value;
      result = applyValueChanges(result, { set, remove: [name] });
    }
    return result;
  }

  /** Adds the options that were moved to `destination`. */
  private receive(path: Path, options: Options, destination: Destination): Options {
    const arrivals = this.moves.filter((move) => move.destination === destination);
    if (arrivals.length === 0) return options;
    this.moves = this.moves.filter((move) => move.destination !== destination);
    const unconditional = options.flatMap(({ rule, values }, index) =>
      rule ? [] : [[setPath(path, options, index), values] as const],
    );
    const accepted = arrivals.filter((move) => this.accept(move, unconditional));
    const set = Object.fromEntries(accepted.map(({ name, value }) => [name, value]));
    return changeUnconditionalSets(options, { set, remove: [] });
  }

  /** Notes a replacement. Returns false if the input also sets the current name in one of `rivals`. */
  private accept(move: Move, rivals: readonly (readonly [Path, Values])[]): boolean {
    const { name, from, original } = move;
    const isOverridden = rivals.some(
      ([path, values]) => Object.hasOwn(values, name) && this.context.isInInput([...path, name]),
    );
    if (isOverridden) this.issues.warning(from, `${original} was removed: its successor ${name} is also set`);
    else this.issues.warning(from, `${original} was translated to ${describe(move)}`);
    return !isOverridden;
  }
}

/**
 * Returns why Pacemaker ignores the operation (observed with `crm_simulate`), or undefined if it does not. crmsh stores
 * such operations with a warning.
 */
function whyIgnored({ name, interval }: OperationConfig, isDuplicate: boolean): string | undefined {
  if (interval > 0 && ["start", "stop", "promote", "demote"].includes(name))
    return "Pacemaker ignores it because it has an interval; to apply it, set interval=0";
  if (!isDuplicate) return undefined;
  const advice = name === "monitor" ? "; give each monitor a different interval" : "";
  return `only the first ${name} with an interval of ${formatDuration(interval)} is used${advice}`;
}

function describe({ name, value, destination }: Replacement): string {
  return `${destination === undefined ? "" : `${destination} `}${name}=${value}`;
}
