/** The options of `crm_resource`, each with its letters, and what is said of them by `--help`. */
import type { ToolOptions } from "../common/command-line.js";

/** What it can be asked to do, one at a time. */
export const TASK_NAMES = [
  "list",
  "list-raw",
  "list-operations",
  "list-all-operations",
  "list-standards",
  "list-ocf-providers",
  "list-agents",
  "list-ocf-alternatives",
  "show-metadata",
  "query-xml",
  "query-xml-raw",
  "get-parameter",
  "locate",
  "constraints",
  "stack",
  "why",
  "cleanup",
  "refresh",
  "set-parameter",
  "delete-parameter",
  "move",
  "ban",
  "clear",
  "restart",
  "wait",
  "fail",
  "delete",
  "validate",
  "force-check",
  "force-start",
  "force-stop",
  "force-promote",
  "force-demote",
] as const;

export type TaskName = (typeof TASK_NAMES)[number];

export const OPTIONS: ToolOptions = {
  list: { type: "boolean", short: "L" },
  "list-raw": { type: "boolean", short: "l" },
  "list-operations": { type: "boolean", short: "O" },
  "list-all-operations": { type: "boolean", short: "o" },
  "list-standards": { type: "boolean" },
  "list-ocf-providers": { type: "boolean" },
  "list-agents": { type: "string" },
  "list-ocf-alternatives": { type: "string" },
  "show-metadata": { type: "string" },
  "query-xml": { type: "boolean", short: "q" },
  "query-xml-raw": { type: "boolean", short: "w" },
  "get-parameter": { type: "string", short: "g" },
  locate: { type: "boolean", short: "W" },
  constraints: { type: "boolean", short: "a" },
  stack: { type: "boolean", short: "A" },
  why: { type: "boolean", short: "Y" },
  cleanup: { type: "boolean", short: "C" },
  refresh: { type: "boolean", short: "R", aliases: ["reprobe", "P"] },
  "set-parameter": { type: "string", short: "p" },
  "delete-parameter": { type: "string", short: "d" },
  move: { type: "boolean", short: "M", aliases: ["migrate"] },
  ban: { type: "boolean", short: "B" },
  clear: { type: "boolean", short: "U", aliases: ["un-move", "un-migrate"] },
  restart: { type: "boolean" },
  wait: { type: "boolean" },
  fail: { type: "boolean", short: "F" },
  delete: { type: "boolean", short: "D" },
  validate: { type: "string", optional: true },
  "force-check": { type: "string", optional: true },
  "force-start": { type: "boolean" },
  "force-stop": { type: "boolean" },
  "force-promote": { type: "boolean" },
  "force-demote": { type: "boolean" },

  resource: { type: "string", short: "r" },
  node: { type: "string", short: "N", aliases: ["H", "host-uname"] },
  "parameter-value": { type: "string", short: "v", aliases: ["property-value"] },
  meta: { type: "boolean", short: "m" },
  utilization: { type: "boolean", short: "z" },
  operation: { type: "string", short: "n" },
  interval: { type: "string", short: "I" },
  lifetime: { type: "string", short: "u" },
  expired: { type: "boolean", short: "e" },
  promoted: { type: "boolean", aliases: ["master"] },
  recursive: { type: "boolean" },
  "resource-type": { type: "string", short: "t" },
  timeout: { type: "string", short: "T" },
  class: { type: "string" },
  provider: { type: "string" },
  agent: { type: "string" },
  option: { type: "string", repeated: true },
  digests: { type: "boolean" },
  "set-name": { type: "string", short: "s" },
  nvpair: { type: "string", short: "i" },
  force: { type: "boolean", short: "f" },
  quiet: { type: "boolean", short: "Q" },
};

const VALUES: readonly TaskName[] = ["get-parameter", "set-parameter", "delete-parameter"];
const BY_HAND: readonly TaskName[] = ["force-check", "force-start", "force-stop", "force-promote", "force-demote"];

/** What means something to some tasks only: with others it is refused, not ignored. */
export const ONLY_WITH: Readonly<Record<string, readonly TaskName[]>> = {
  node: ["list-operations", "list-all-operations", "why", "cleanup", "refresh", "move", "ban", "clear", "fail"],
  "parameter-value": ["set-parameter"],
  meta: VALUES,
  utilization: VALUES,
  operation: ["cleanup"],
  interval: ["cleanup"],
  lifetime: ["move", "ban"],
  promoted: ["move", "ban"],
  expired: ["clear"],
  recursive: ["constraints", "stack"],
  "resource-type": ["delete"],
  timeout: BY_HAND,
  class: ["validate"],
  provider: ["validate"],
  agent: ["validate"],
  option: ["validate"],
};

/** Known, and done otherwise here. */
export const INSTEAD: Readonly<Record<string, string>> = {
  digests: "`crm explain RSC` says why it is restarted",
  "set-name": "the set that has the parameter is changed",
  nvpair: "the set that has the parameter is changed",
};

export const USAGE = `usage: crm_resource WHAT [-r RSC] [-N NODE] [OPTIONS]
what runs
  -L, --list                     all resources (the default); -l, --list-raw: their ids alone
  -W, --locate                   where it runs; with -Q only the nodes
  -O, --list-operations          starts and monitors in force; -o, --list-all-operations: also what is over
  -a, --constraints              where it is said to run, and beside what; -A, --stack: and those in turn
  -Y, --why                      why it is where it is, or not running
  -q, --query-xml                its configuration as in a CIB
what it is told
  -g, --get-parameter NAME       a parameter; with -m a meta-attribute, with -z a capacity that it needs
  -p, --set-parameter NAME       set it: -v, --parameter-value VALUE
  -d, --delete-parameter NAME    take it away
what is done
  -M, --move                     to -N NODE, and keep it there; without a node: away from where it is
  -B, --ban                      keep it off -N NODE; -u, --lifetime PT1H: that long only
  -U, --clear                    forget moves and bans
  -C, --cleanup                  forget failures; -n, --operation NAME and -I, --interval TIME: those of one operation
  -R, --refresh                  forget all history, and look again
  --restart                      stop, start, and wait until it is done
  --wait                         return when the cluster has settled
  -F, --fail                     it counts as failed on -N NODE, and is recovered
  -D, --delete                   take it out of the configuration; -t, --resource-type primitive, group or clone
past the cluster, on this node, and only told: -T, --timeout TIME
  --force-check [LEVEL], --force-start, --force-stop, --force-promote, --force-demote
  --validate [LEVEL]             ask the agent whether it could run so; or of --agent SPEC with --option NAME=VALUE...
agents
  --list-standards, --list-ocf-providers, --list-agents STANDARD[:PROVIDER], --list-ocf-alternatives AGENT, --show-metadata SPEC
and
  -Q, --quiet; -f, --force; --output-as text|xml; --output-to FILE`;
