/**
 * Keeps the LVS part of the nodes' files as one managed file, which a clone of the lvs agent runs. Includes and
 * parameters are expanded. Where the nodes differ, each one's lines begin with `@NODE`.
 */
import type { AgentName } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY } from "../../core/model/score.js";
import type { ImportBuilder } from "./builder.js";
import { LVS_GLOBALS, selectImported } from "./keywords.js";
import { monitorOperation } from "./rules.js";
import type { Statement } from "./statements.js";

/** The default of the agent's parameter `conf`. */
export const LVS_FILE = "/etc/keepalived/lvs.conf";
/** After a takeover, keepalived's own files must still work, and they may include `lvs.conf` or `*.conf`. */
export const TAKEOVER_LVS_FILE = "/etc/keepalived/quorate-lvs.cfg";

/** A file that must be on the nodes before its resource starts. */
export interface ImportedFile {
  readonly path: string;
  readonly text: string;
  readonly secret: boolean;
  readonly resource: ResourceId;
  readonly agent: AgentName;
  /** The nodes that may run the resource. Undefined if all may. */
  readonly nodes: readonly NodeName[] | undefined;
}

export interface NodeStatements {
  readonly node: NodeName;
  readonly statements: readonly Statement[];
}

const AGENT = { class: "ocf", provider: "quorate", type: "lvs" } as const;
/** The health checker shares these with VRRP. */
const SHARED_GLOBALS =
  /^(script_user|enable_script_security|umask|notification_email(_from)?|smtp_(server|helo_name|connect_timeout|alert))$/;
const SYNC_OPTION = /^(id|maxlen|port|ttl|group)$/;

/**
 * Adds a clone that runs the virtual servers, and returns its managed file. `units` are the ids of the resources that
 * hold addresses. Returns no file if there is no virtual server.
 */
export function addLvs(
  all: readonly NodeStatements[],
  units: readonly ResourceId[],
  builder: ImportBuilder,
  path: string,
): ImportedFile[] {
  const directors = all.filter(({ statements }) => find(statements, "virtual_server"));
  for (const { statements } of all.filter((each) => !directors.includes(each)))
    for (const setting of globalsOf(statements).filter(({ keyword }) => LVS_GLOBALS.includes(keyword)))
      builder.addDifference(setting, "applies this even without a virtual_server", "does not run LVS without one");
  const from = find(directors[0]?.statements ?? [], "virtual_server");
  if (!from) return [];
  const resource = builder.uniqueId("lvs");
  const clone = builder.addClone(
    {
      kind: "primitive",
      id: resource,
      agent: AGENT,
      params: path === LVS_FILE ? [] : optionsOf({ conf: path }),
      meta: optionsOf({ requires: "quorum", "failure-timeout": "30s" }),
      operations: [monitorOperation("5")],
    },
    {},
    from,
  );
  const nodes = all.length > 1 || path === TAKEOVER_LVS_FILE ? directors.map(({ node }) => node) : undefined;
  if (nodes) builder.restrictToNodes(clone, nodes, from);
  if (directors.length === all.length) for (const unit of units) requireLvs(unit, clone, from, builder);
  const parts = directors.map(({ node, statements }) => ({ node, statements: lvsPart(statements) }));
  const text = `${mergeNodes(parts).join("\n")}\n`;
  builder.addNote("unneeded", from, `LVS is kept in the managed file ${path}, which the resource ${resource} runs`);
  if (!text.includes("lvs_sync_daemon"))
    builder.addNote(
      "unneeded",
      from,
      `as in keepalived, a failover breaks established connections; to keep them, add lvs_sync_daemon to ${path}`,
    );
  return [{ path, text, secret: /^(@\S+)?\s*password /m.test(text), resource, agent: AGENT, nodes }];
}

/**
 * Adds the constraints by which `unit` runs only where LVS does. All addresses leave a node whose keepalived dies. With
 * NAT, one of them is the gateway of the real servers.
 */
function requireLvs(unit: ResourceId, clone: ResourceId, from: Statement, builder: ImportBuilder): void {
  const id = (relation: string) => builder.uniqueId(`${unit}-${relation}-lvs`);
  builder.addConstraint({ kind: "colocation", id: id("with"), resource: unit, with: clone, score: INFINITY }, from);
  const actions = { first: clone, firstAction: "start", then: unit, thenAction: "start" } as const;
  builder.addConstraint(
    { kind: "order", id: id("after"), orderKind: "Mandatory", ...actions, symmetrical: true },
    from,
  );
}

function lvsPart(statements: readonly Statement[]): Statement[] {
  // The agent refuses a file with lines that keepalived would skip.
  const blocks = selectImported(statements)
    .filter(({ keyword }) => /^(virtual_server(_group)?|SSL)$/.test(keyword))
    .map(withoutZeroPersistence);
  const trackedFiles = statements.filter(
    ({ keyword, values }) => keyword === "track_file" && blocks.some((block) => tracksFile(block, values[0])),
  );
  const globals = [
    ...globalsOf(statements).filter(
      ({ keyword }) => keyword !== "lvs_sync_daemon" && (LVS_GLOBALS.includes(keyword) || SHARED_GLOBALS.test(keyword)),
    ),
    ...syncDaemon(statements),
  ];
  const header = globals[0] ? [{ keyword: "global_defs", values: [], at: globals[0].at, block: globals }] : [];
  return [...header, ...trackedFiles, ...blocks];
}

/**
 * Returns the statement without `persistence_timeout 0` in its block. Many files turn persistence off with a timeout of
 * 0, which keepalived 2.2.7 reports as invalid.
 */
function withoutZeroPersistence(statement: Statement): Statement {
  const block = statement.block?.filter((each) => formatLine(each) !== "persistence_timeout 0");
  return block ? { ...statement, block } : statement;
}

function tracksFile({ keyword, values, block = [] }: Statement, name: string | undefined): boolean {
  return (keyword === "track_file" && values[0] === name) || block.some((each) => tracksFile(each, name));
}

/**
 * Returns the `lvs_sync_daemon` statement without its VRRP instance, or nothing if there is none. A sync daemon that
 * follows a VRRP instance would never start. Without an instance, every node both sends and receives. The id stays the
 * same, so that these nodes exchange connections with one that still runs VRRP.
 */
function syncDaemon(statements: readonly Statement[]): Statement[] {
  const instances = statements.filter(({ keyword }) => keyword === "vrrp_instance");
  const legacyOwner = instances.find(({ block = [] }) => find(block, "lvs_sync_daemon_interface"));
  const setting =
    find(globalsOf(statements), "lvs_sync_daemon") ?? find(legacyOwner?.block ?? [], "lvs_sync_daemon_interface");
  if (!setting) return [];
  const [device = "", ...words] = setting.values;
  const options: string[] = [];
  let owner = legacyOwner;
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (SYNC_OPTION.test(word)) options.push(word, ...words.splice(0, 1));
    else if (/^\d+$/.test(word) && owner) options.push("id", word);
    else if (word !== "inst") owner = instances.find(({ values }) => values[0] === word);
  }
  const routerId = find(owner?.block ?? [], "virtual_router_id")?.values[0];
  if (routerId !== undefined && !options.includes("id")) options.unshift("id", routerId);
  return [{ keyword: "lvs_sync_daemon", values: [device, ...options], at: setting.at }];
}

function globalsOf(statements: readonly Statement[]): Statement[] {
  return statements.flatMap(({ keyword, block = [] }) => (keyword === "global_defs" ? block : []));
}

function find(statements: readonly Statement[], keyword: string): Statement | undefined {
  return statements.find((statement) => statement.keyword === keyword);
}

/** Prints the statements once if the nodes agree, and otherwise descends as long as their structure is the same. */
function mergeNodes(parts: readonly NodeStatements[], indent = ""): string[] {
  const [first] = parts;
  const shape = ({ statements }: NodeStatements) =>
    statements.map((statement) => (statement.block ? formatLine(statement) : statement.keyword)).join("\n");
  if (!first) return [];
  const separately = (each: readonly NodeStatements[]) =>
    each.flatMap((part) => mergeNodes([part], indent).map((line) => `@${part.node} ${line}`));
  if (parts.some((part) => shape(part) !== shape(first))) return separately(parts);
  return first.statements.flatMap((statement, index) => {
    const column = parts.map(({ node, statements }) => ({ node, statements: statements.slice(index, index + 1) }));
    const line = formatLine(statement);
    if (!statement.block)
      return column.every(({ statements }) => statements.map(formatLine)[0] === line)
        ? [indent + line]
        : separately(column);
    const blocks = column.map(({ node, statements }) => ({ node, statements: statements[0]?.block ?? [] }));
    return [`${indent}${line} {`, ...mergeNodes(blocks, `${indent}    `), `${indent}}`];
  });
}

function formatLine({ keyword, values, quotedValues }: Statement): string {
  return [keyword, ...(quotedValues ?? values)].join(" ");
}
