/**
 * Translates tracked scripts, processes and interfaces to clones and constraints. All addresses that track a check
 * share one clone.
 *
 * A known service becomes a clone of that service (programs.ts). Any other check becomes an ocf:quorate:check clone,
 * which sets a node attribute for location rules.
 */
import type { AttributeCondition, Constraint, Primitive, Rule } from "../../core/cib/configuration.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import type { Detail, Draft } from "./builder.js";
import { checkDetails, monitor, type Program, programPrimitive, type ReadScript } from "./programs.js";
import { stops } from "./script-analysis.js";
import type { Check, Tracked } from "./settings.js";
import type { Statement } from "./statements.js";

const CHECK = { class: "ocf", provider: "quorate", type: "check" } as const;
/** The monitor interval of the check that implements `preempt_delay`. */
const PATIENCE = 10;

export class Checks {
  private readonly made = new Map<string, string>();

  constructor(
    private readonly draft: Draft,
    private readonly readScript: ReadScript,
  ) {}

  /** Colocates the address with the program. */
  followProgram(address: ResourceId, program: Program, { check, from }: Tracked, score: Score): void {
    const { draft } = this;
    const clone = this.once(`program ${program.name}`, () =>
      this.everywhere(
        { ...programPrimitive(program, check), id: draft.id(program.name) },
        check.from,
        checkDetails(check),
      ),
    );
    const id = draft.id(`${address}-with-${program.name}`);
    draft.constraint({ kind: "colocation", id, resource: address, with: clone, score }, from);
  }

  /** Makes the address prefer nodes where the check passes. A score of INFINITY bans all other nodes. */
  followAttribute(address: ResourceId, { check, reverse, from }: Tracked, score: Score): void {
    const attribute = this.once(`check ${check.name}`, () => this.ask(check));
    const [well, ill] = reverse ? ["0", "1"] : ["1", "0"];
    const rule =
      score === INFINITY
        ? anyOf(-INFINITY, [equals(attribute, ill), { ...about(attribute), operation: "not_defined" }])
        : allOf(score, [equals(attribute, well)]);
    this.draft.constraint(ruled(this.draft.id(`${address}-${check.name}`), address, rule), from);
  }

  /** Makes the address prefer `node` once that node has been up for `seconds`. */
  followReturn(address: ResourceId, node: NodeName, seconds: number, score: Score, from: Statement): void {
    const { draft } = this;
    const attribute = this.once(`back ${seconds}`, () => {
      const id = draft.id(`back-for-${seconds}s`);
      const params = { command: "true", rise: String(Math.max(1, Math.ceil(seconds / PATIENCE))), init_fail: "true" };
      this.everywhere(
        { kind: "primitive", id, agent: CHECK, params, meta: {}, operations: [monitor(String(PATIENCE))] },
        from,
      );
      return id;
    });
    const rule = allOf(score, [equals(attribute, "1"), equals("#uname", node)]);
    draft.constraint(ruled(draft.id(`${address}-back-to-${node}`), address, rule), from);
  }

  private once(what: string, make: () => string): string {
    const name = this.made.get(what) ?? make();
    this.made.set(what, name);
    return name;
  }

  /** Clones the primitive and returns the clone's id. */
  private everywhere(child: Primitive, from: Statement, details: readonly Detail[] = []): ResourceId {
    const id = this.draft.id(`${child.id}-clone`);
    this.draft.resource({ kind: "clone", id, child, meta: {} }, from);
    this.draft.details(["resources", id, child.id], details);
    return id;
  }

  /** Adds the check as a clone. Returns the name of its node attribute, which is the primitive's id. */
  private ask(check: Check): string {
    const { asks, rise, fall, initFail, interval, timeout } = check;
    const script = this.readScript(asks.what, asks.from.at.file);
    if (script !== undefined && stops(script, "keepalived")) {
      const instead = "let it end with `exit 1` instead";
      this.draft.remark(
        "mistake",
        asks.from,
        `stops keepalived when something is wrong, which helps nobody here: ${instead}`,
      );
    }
    if (script === undefined && /^\S*\//.test(asks.what) && asks.kind === "command") {
      this.draft.remark(
        "assumed",
        asks.from,
        "is not here to be read: its exit code is taken to say whether all is well",
      );
    }
    const params = {
      command: commandOf(asks),
      ...(rise > 1 ? { rise: String(rise) } : {}),
      ...(fall > 1 ? { fall: String(fall) } : {}),
      ...(initFail ? { init_fail: "true" } : {}),
      ...(timeout === undefined ? {} : { patience: timeout }),
    };
    const id = this.draft.id(check.name);
    const child: Primitive = { kind: "primitive", id, agent: CHECK, params, meta: {}, operations: [monitor(interval)] };
    this.everywhere(child, check.from, checkDetails(check));
    return id;
  }
}

// ---- rules ----

function ruled(id: string, address: ResourceId, rule: Rule): Constraint {
  return { kind: "location-rule", id, of: { kind: "resource", id: address }, rules: [rule] };
}

function allOf(score: Score, conditions: readonly AttributeCondition[]): Rule {
  return { kind: "rule", id: "", boolean: "and", score, conditions };
}

function anyOf(score: Score, conditions: readonly AttributeCondition[]): Rule {
  return { kind: "rule", id: "", boolean: "or", score, conditions };
}

function about(attribute: string) {
  return { kind: "attribute", id: "", attribute } as const;
}

function equals(attribute: string, value: string | undefined): AttributeCondition {
  return { ...about(attribute), operation: "eq", value: value ?? "" };
}

/** A location constraint that gives `score` to every node except `node`. */
export function elsewhere(id: string, address: ResourceId, node: NodeName, score: Score): Constraint {
  return ruled(id, address, allOf(score, [{ ...about("#uname"), operation: "ne", value: node }]));
}

// ---- commands ----

/** Wraps commands with bash syntax in `bash -c`, because many were written on systems where sh is bash. */
function commandOf({ kind, what }: Check["asks"]): string {
  if (kind === "interface") return `grep -qx 1 /sys/class/net/${oneWord(what)}/carrier`;
  if (kind === "program") return `pidof ${oneWord(what)}`;
  return /\[\[|\/dev\/tcp\//.test(what) && !/^\s*(\S*\/)?bash\s/.test(what) ? `bash -c ${oneWord(what)}` : what;
}

function oneWord(text: string): string {
  return /^[\w./:@%+-]+$/.test(text) ? text : `'${text.replace(/'/g, `'\\''`)}'`;
}
