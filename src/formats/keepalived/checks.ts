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
import type { ImportBuilder, PathSource } from "./builder.js";
import { checkSources, monitorOperation, type Program, programPrimitive, type ReadScript } from "./programs.js";
import { stopsProgram } from "./script-analysis.js";
import type { Check, TrackedCheck } from "./settings.js";
import type { Statement } from "./statements.js";

const CHECK_AGENT = { class: "ocf", provider: "quorate", type: "check" } as const;
/** The monitor interval of the check that implements `preempt_delay`. */
const UPTIME_CHECK_SECONDS = 10;

export class CheckResources {
  private readonly idsByKey = new Map<string, string>();

  constructor(
    private readonly builder: ImportBuilder,
    private readonly readScript: ReadScript,
  ) {}

  /** Colocates the address with the program. */
  colocateWithProgram(
    address: ResourceId,
    program: Program,
    { check, from: statement }: TrackedCheck,
    score: Score,
  ): void {
    const { builder } = this;
    const clone = this.getOrCreate(`program ${program.name}`, () =>
      this.addClone(
        { ...programPrimitive(program, check), id: builder.uniqueId(program.name) },
        check.from,
        checkSources(check),
      ),
    );
    const id = builder.uniqueId(`${address}-with-${program.name}`);
    builder.addConstraint({ kind: "colocation", id, resource: address, with: clone, score }, statement);
  }

  /** Makes the address prefer nodes where the check passes. A score of INFINITY bans all other nodes. */
  addCheckRule(address: ResourceId, { check, reverse, from: statement }: TrackedCheck, score: Score): void {
    const attribute = this.getOrCreate(`check ${check.name}`, () => this.addCheck(check));
    const [passing, failing] = reverse ? ["0", "1"] : ["1", "0"];
    const rule =
      score === INFINITY
        ? anyOf(-INFINITY, [
            equalsCondition(attribute, failing),
            { ...attributeCondition(attribute), operation: "not_defined" },
          ])
        : allOf(score, [equalsCondition(attribute, passing)]);
    this.builder.addConstraint(
      ruleConstraint(this.builder.uniqueId(`${address}-${check.name}`), address, rule),
      statement,
    );
  }

  /** Makes the address prefer `node` once that node has been up for `seconds`. */
  addPreemptDelay(address: ResourceId, node: NodeName, seconds: number, score: Score, statement: Statement): void {
    const { builder } = this;
    const attribute = this.getOrCreate(`back ${seconds}`, () => {
      const id = builder.uniqueId(`back-for-${seconds}s`);
      const params = {
        command: "true",
        rise: String(Math.max(1, Math.ceil(seconds / UPTIME_CHECK_SECONDS))),
        init_fail: "true",
      };
      this.addClone(
        {
          kind: "primitive",
          id,
          agent: CHECK_AGENT,
          params,
          meta: { requires: "quorum" },
          operations: [monitorOperation(String(UPTIME_CHECK_SECONDS))],
        },
        statement,
      );
      return id;
    });
    const rule = allOf(score, [equalsCondition(attribute, "1"), equalsCondition("#uname", node)]);
    builder.addConstraint(ruleConstraint(builder.uniqueId(`${address}-back-to-${node}`), address, rule), statement);
  }

  private getOrCreate(key: string, create: () => string): string {
    const id = this.idsByKey.get(key) ?? create();
    this.idsByKey.set(key, id);
    return id;
  }

  /** Clones the primitive and returns the clone's id. */
  private addClone(child: Primitive, statement: Statement, sources: readonly PathSource[] = []): ResourceId {
    const id = this.builder.uniqueId(`${child.id}-clone`);
    this.builder.addResource({ kind: "clone", id, child, meta: {} }, statement);
    this.builder.recordSources(["resources", id, child.id], sources);
    return id;
  }

  /** Adds the check as a clone. Returns the name of its node attribute, which is the primitive's id. */
  private addCheck(check: Check): string {
    const { probe, rise, fall, initFail, interval, timeout } = check;
    const script = this.readScript(probe.target, probe.from.at.file);
    if (script !== undefined && stopsProgram(script, "keepalived")) {
      const advice = "make it `exit 1` instead";
      this.builder.addNote(
        "ineffective",
        probe.from,
        `the script stops keepalived on failure, which no longer moves the address: ${advice}`,
      );
    }
    if (script === undefined && /^\S*\//.test(probe.target) && probe.kind === "command") {
      this.builder.addNote(
        "assumed",
        probe.from,
        "cannot read the script; assuming that its exit code reports the service's health",
      );
    }
    const params = {
      command: checkCommand(probe),
      ...(rise > 1 ? { rise: String(rise) } : {}),
      ...(fall > 1 ? { fall: String(fall) } : {}),
      ...(initFail ? { init_fail: "true" } : {}),
      ...(timeout === undefined ? {} : { patience: timeout }),
    };
    const id = this.builder.uniqueId(check.name);
    const child: Primitive = {
      kind: "primitive",
      id,
      agent: CHECK_AGENT,
      params,
      meta: { requires: "quorum" },
      operations: [monitorOperation(interval)],
    };
    this.addClone(child, check.from, checkSources(check));
    return id;
  }
}

// ---- rules ----

function ruleConstraint(id: string, address: ResourceId, rule: Rule): Constraint {
  return { kind: "location-rule", id, of: { kind: "resource", id: address }, rules: [rule] };
}

function allOf(score: Score, conditions: readonly AttributeCondition[]): Rule {
  return { kind: "rule", id: "", boolean: "and", score, conditions };
}

function anyOf(score: Score, conditions: readonly AttributeCondition[]): Rule {
  return { kind: "rule", id: "", boolean: "or", score, conditions };
}

function attributeCondition(attribute: string) {
  return { kind: "attribute", id: "", attribute } as const;
}

function equalsCondition(attribute: string, value: string | undefined): AttributeCondition {
  return { ...attributeCondition(attribute), operation: "eq", value: value ?? "" };
}

/** A location constraint that gives `score` to every node except `node`. */
export function otherNodesConstraint(id: string, address: ResourceId, node: NodeName, score: Score): Constraint {
  return ruleConstraint(id, address, allOf(score, [{ ...attributeCondition("#uname"), operation: "ne", value: node }]));
}

// ---- commands ----

/** Wraps commands with bash syntax in `bash -c`, because many were written on systems where sh is bash. */
function checkCommand({ kind, target }: Check["probe"]): string {
  if (kind === "interface") return `grep -qx 1 /sys/class/net/${shellQuote(target)}/carrier`;
  if (kind === "program") return `pidof ${shellQuote(target)}`;
  return /\[\[|\/dev\/tcp\//.test(target) && !/^\s*(\S*\/)?bash\s/.test(target)
    ? `bash -c ${shellQuote(target)}`
    : target;
}

function shellQuote(text: string): string {
  return /^[\w./:@%+-]+$/.test(text) ? text : `'${text.replace(/'/g, `'\\''`)}'`;
}
