/**
 * Translates tracked scripts, processes and interfaces to clones of ocf:quorate:check, each of which sets a node
 * attribute for location rules. Checks with the same name and definition share one clone.
 *
 * `init_fail` needs no translation. In keepalived 2.2.7 the first result decides, whatever `rise` and `fall` are, and
 * here a check without a result does not count as passed.
 */
import type { Primitive, Values } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { defined } from "../common/defined.js";
import type { ImportBuilder } from "./builder.js";
import { noteCommandDifferences } from "./commands.js";
import { monitorOperation } from "./rules.js";
import { type ReadScript, shellCommand } from "./script-analysis.js";
import { type Check, DEFAULT_SCRIPT_USER, DEFAULT_SCRIPT_USERS, lastStatement } from "./settings.js";
import type { Statement } from "./statements.js";

const CHECK_AGENT = { class: "ocf", provider: "quorate", type: "check" } as const;
/** The longest monitor interval of the check that implements `preempt_delay`. */
const UPTIME_CHECK_SECONDS = 5;
/** The time that an operation needs besides the command, and the default operation timeout. */
const AGENT_OVERHEAD_SECONDS = 10;
const DEFAULT_TIMEOUT_SECONDS = 20;

interface CheckClone {
  readonly attribute: string;
  readonly id: string;
  readonly from: Statement;
  readonly nodes: Set<NodeName>;
}

export class CheckResources {
  private readonly clones = new Map<string, CheckClone>();

  constructor(
    private readonly builder: ImportBuilder,
    private readonly readScript: ReadScript,
    private readonly chooseId: (name: string, index: number) => string,
  ) {}

  /** Runs the check on `node`, and returns the name of its attribute. */
  attributeOf(check: Check, node: NodeName): string {
    const params = checkParams(check);
    const key = JSON.stringify([check.name, params, check.interval]);
    const clone =
      this.clones.get(key) ??
      this.addClone(key, { ...check, name: this.chooseId(check.name, this.clones.size) }, params);
    if (!clone.nodes.has(node)) this.noteDifferences(check);
    clone.nodes.add(node);
    return clone.attribute;
  }

  cloneOf(attribute: string): string {
    return [...this.clones.values()].find((clone) => clone.attribute === attribute)?.id ?? attribute;
  }

  /** Returns the name of an attribute that becomes 1 once the cluster has run on `node` for `seconds`. */
  uptimeAttribute(seconds: number, node: NodeName, from: Statement): string {
    const name = `back-for-${seconds}s`;
    const interval = seconds % UPTIME_CHECK_SECONDS === 0 ? UPTIME_CHECK_SECONDS : 1;
    // The start counts as the first success.
    const params = { command: "true", rise: String(seconds / interval + 1), timer: "true" };
    const clone = this.clones.get(name) ?? this.addClone(name, { name, from, interval: String(interval) }, params);
    clone.nodes.add(node);
    return clone.attribute;
  }

  /** Keeps each check off the nodes that do not track it, since a script may have side effects. Call this last. */
  restrictToTrackingNodes(): void {
    for (const { id, nodes, from } of this.clones.values()) this.builder.restrictToNodes(id, [...nodes], from);
  }

  private addClone(
    key: string,
    { name, from, interval, intervalFrom, probe }: Pick<Check, "name" | "from" | "interval"> & Partial<Check>,
    params: Values,
  ): CheckClone {
    const attribute = this.builder.uniqueId(name);
    const seconds = Number(params.command_timeout ?? 0) + AGENT_OVERHEAD_SECONDS;
    const options = seconds > DEFAULT_TIMEOUT_SECONDS ? { timeout: `${seconds}s` } : undefined;
    const child: Primitive = {
      kind: "primitive",
      id: attribute,
      agent: CHECK_AGENT,
      params: optionsOf(params),
      meta: optionsOf({ requires: "quorum" }),
      operations: [monitorOperation(interval, options), ...(options ? [{ name: "start", interval: 0, options }] : [])],
    };
    const sources = [[["params"], probe?.from] as const, [["op"], intervalFrom] as const];
    const clone = { attribute, id: this.builder.addClone(child, {}, from, sources), from, nodes: new Set<NodeName>() };
    this.clones.set(key, clone);
    return clone;
  }

  private noteDifferences(check: Check): void {
    const { probe, from, isSecure } = check;
    if (probe.kind === "command") noteCommandDifferences(probe.target, probe.from, this.builder, this.readScript);
    if (probe.kind === "command" && isSecure) {
      const message = "if another user can replace the program, keepalived ignores the check, and Quorate fails it";
      this.builder.addNote("unneeded", probe.from, message);
    }
    if (isSecure && check.user === DEFAULT_SCRIPT_USERS) {
      const message = `assuming that the user ${DEFAULT_SCRIPT_USER} exists: with enable_script_security, keepalived otherwise ignores the check, and Quorate runs it as root`;
      this.builder.addNote("assumed", probe.from, message);
    }
    if (probe.kind === "program") {
      const message = "assuming that root or a system account runs the program: other users' processes do not count";
      this.builder.addNote("assumed", probe.from, message);
    }
    if (probe.kind === "program" && (probe.from.values.length > 1 || lastStatement(from.block ?? [], "param_match")))
      this.builder.addDifference(probe.from, "compares each argument", "matches the command line with `pgrep -f`");
    if (
      probe.kind === "program" &&
      probe.from.keyword === "process" &&
      !usesCommandLine(probe.from.values, from.block ?? []) &&
      !isProcessName(probe.target)
    ) {
      const reason = `a process name has no directory and at most ${MAX_PROCESS_NAME} characters`;
      const subject = isPlainProcess(check) ? "unlike Quorate, keepalived" : "this check";
      this.builder.addNote("assumed", probe.from, `${subject} will find no process, because ${reason}: shorten it`);
    }
  }
}

function checkParams(check: Check): Values {
  const { probe, rise, fall, interval, timeout, user, isSecure } = check;
  return defined({
    ...checkSubject(check),
    rise: rise > 1 ? String(rise) : undefined,
    fall: fall > 1 ? String(fall) : undefined,
    // Without `timeout`, keepalived terminates a script after its interval.
    command_timeout: probe.kind === "command" ? (timeout ?? interval) : undefined,
    // keepalived itself tracks processes, as root. Only root may read the executables of other users' processes.
    user: probe.kind === "program" && !isPlainProcess(check) ? "root" : user,
    secure: isSecure ? "true" : undefined,
  });
}

/**
 * Returns the parameter that says what a check tests: `target` if a built-in kind of check covers it, or else
 * `command`.
 */
function checkSubject(check: Check): Values {
  const { kind, target } = check.probe;
  if (isPlainProcess(check)) return { target: `process:${target}` };
  if (kind === "interface" && /^[^/\s:]{1,15}$/.test(target)) return { target: `interface:${target}` };
  return { command: checkCommand(check) };
}

function checkCommand({ probe: { kind, target, from }, from: { block = [] } }: Check): string {
  if (kind === "interface") return `ip -o link show dev ${shellQuote(target)} | grep -q LOWER_UP`;
  return kind === "program" ? processCommand(from.values, block) : shellCommand(target);
}

/** The kernel truncates /proc/PID/comm to this length. */
const MAX_PROCESS_NAME = 15;

function isProcessName(name: string): boolean {
  return name.length <= MAX_PROCESS_NAME && !name.includes("/");
}

function usesCommandLine(words: readonly string[], block: readonly Statement[]): boolean {
  return words.length > 1 || ["param_match", "full_command"].some((keyword) => lastStatement(block, keyword));
}

/** Returns whether the check asks only that a program runs, so that it needs no command. */
function isPlainProcess({ probe: { kind, target, from }, from: { block = [] } }: Check): boolean {
  const isCounted = ["quorum", "quorum_max"].some((keyword) => lastStatement(block, keyword));
  return (
    kind === "program" && /^([^/\s]+|(\/[^/]+)+)$/.test(target) && !isCounted && !usesCommandLine(from.values, block)
  );
}

/**
 * Returns a shell command that succeeds if the required number of matching processes run. `words` are the program and
 * its arguments. See keepalived.conf(5), "VRRP track processes". Any user can choose those, so the command counts only
 * processes of system accounts, and not a set-user-ID program that has made itself root.
 */
function processCommand(words: readonly string[], block: readonly Statement[]): string {
  const pattern = words.join(" ").replace(/[\\.*+?^$()[\]{}|]/g, "\\$&");
  const match = lastStatement(block, "param_match");
  const isExact = words.length > 1 ? match?.values[0] === undefined : match !== undefined;
  const end = match?.values[0] === "initial" ? "" : isExact ? "$" : "( |$)";
  const selection = usesCommandLine(words, block)
    ? `-f ${shellQuote(`^${pattern}${end}`)}`
    : `-x ${shellQuote(pattern)}`;
  const [min, max] = ["quorum", "quorum_max"].map(
    (keyword) => /^\d+/.exec(lastStatement(block, keyword)?.values[0] ?? "")?.[0],
  );
  const isGenuine = "[ ! -u /proc/$p/exe ] && [ -e /proc/$p/exe ]";
  const count = `n=0; for p in $(pgrep -U $(seq -s, 0 999) ${selection}); do ${isGenuine} && n=$((n+1)); done`;
  return `${count}; [ $n -ge ${min ?? (max === "0" ? 0 : 1)} ]${max === undefined ? "" : ` && [ $n -le ${max} ]`}`;
}
