/** Draws administrators' requests, as the `crm` commands of scenario/commands.ts. */

import type { NodeName } from "../../src/core/model/names.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import type { Random, Weighted } from "../random.js";
import type { DrawnCluster } from "./cluster.js";
import {
  type DrawnPrimitive,
  type DrawnService,
  drawConstraint,
  drawPrimitive,
  NO_QUORUM_POLICIES,
  REQUIRES,
} from "./configuration.js";

export interface RequestContext {
  readonly random: Random;
  readonly cluster: DrawnCluster;
  readonly services: readonly DrawnService[];
  /** The subjects of the request. `resource` is the primitive or its service. */
  readonly node: NodeName;
  readonly primitive: DrawnPrimitive;
  readonly resource: string;
  /** Unique in the seed. */
  readonly number: number;
}

/** Returns a command, and optionally a second one that undoes it some time later. */
export type RequestGenerator = (context: RequestContext) => readonly [command: string, undo?: string];

const changeQuorumPolicy: RequestGenerator = ({ random }) => [
  `configure property no-quorum-policy=${random.pick(NO_QUORUM_POLICIES)}`,
];
const disableFencing: RequestGenerator = () => toggle("configure property stonith-enabled=", "false", "true");

/** The requests that may weaken protection. */
export const PROTECTION_CHANGES: readonly Weighted<RequestGenerator>[] = [
  [5, changeRequires],
  [1, changeQuorumPolicy],
  [1, disableFencing],
];

export const REQUEST_GENERATORS: readonly Weighted<RequestGenerator>[] = [
  [4, () => toggle("configure property maintenance-mode=", "true", "false")],
  [3, ({ node }) => [`node maintenance ${node}`, `node ready ${node}`]],
  [2, ({ resource }) => toggle(`resource meta ${resource} set maintenance `, "true", "false")],
  [3, ({ resource }) => toggle(`resource meta ${resource} set is-managed `, "false", "true")],
  [3, ({ node }) => [`node standby ${node}`, `node online ${node}`]],
  [2, ({ resource }) => [`resource stop ${resource}`, `resource start ${resource}`]],
  [1, ({ resource }) => [`resource demote ${resource}`, `resource start ${resource}`]],
  [3, ({ random, resource, cluster }) => [`resource move ${resource} ${random.pick(cluster.nodes)}`]],
  [2, ({ resource, node }) => [`resource ban ${resource} ${node}`, `resource clear ${resource}`]],
  [2, ({ random, resource }) => [`resource ${random.pick(["restart", "restart", "reload", "check"])} ${resource}`]],
  [2, (context) => [`resource cleanup${drawScope(context)}`]],
  [2, (context) => [`resource refresh${drawScope(context)}`]],
  [1, ({ primitive, node }) => [`resource fail ${primitive.id} ${node}`]],
  ...PROTECTION_CHANGES,
  [2, disableDevice],
  [
    1,
    ({ random, primitive, number }) => [
      `resource param ${primitive.id} set ${random.pick(primitive.isProxy ? ["conf", "url"] : ["file", "level"])} ${number}`,
    ],
  ],
  [1, ({ primitive, number }) => [`resource secret ${primitive.id} set password ${number}`]],
  [1, () => toggle("configure property stop-all-resources=", "true", "false")],
  [2, changeToken],
  [2, addConstraint],
  [2, addPrimitive],
  [2, pushFiles],
  [1, ({ node }) => [`node fence ${node}`]],
  [1, ({ random }) => [random.pick(["cluster rotate-key", "cluster health", "fence tidy"])]],
  [1, ({ random, node }) => [`node votes ${node} ${random.integer(4)}`]],
  [2, (context) => [`cluster quorum set ${drawQuorumOptions(context)}`]],
];

function toggle(prefix: string, on: string, off: string): readonly [string, string] {
  return [`${prefix}${on}`, `${prefix}${off}`];
}

function disableDevice({ random, cluster: { devices } }: RequestContext): readonly [string, string?] {
  if (devices.length === 0) return ["cluster health"];
  const device = random.pick(devices);
  return [`resource stop ${device}`, `resource start ${device}`];
}

function drawScope({ random, resource, node }: RequestContext): string {
  return random.pick(["", ` ${resource}`, ` ${resource} ${node}`]);
}

function changeRequires({ random, primitive }: RequestContext): readonly [string, string] {
  const prefix = `resource meta ${primitive.id} set requires `;
  if (primitive.kind !== "address") return toggle(prefix, random.pick(REQUIRES), "fencing");
  const other = random.pick(["fencing", ...REQUIRES]);
  return random.chance(0.7) ? toggle(prefix, other, "lease") : toggle(prefix, "lease", other);
}

function changeToken({ random, cluster: { tokenMs } }: RequestContext): readonly [string, string] {
  const changedMs = Math.max(TIMING_PROFILES.fast, Math.round(random.pick([0.15, 0.5, 1.5, 3]) * tokenMs));
  return toggle("configure property timing=", `${changedMs}ms`, `${tokenMs}ms`);
}

function addConstraint({ random, cluster, services, number }: RequestContext): readonly [string, string] {
  const id = `added${number}`;
  return [`configure ${drawConstraint(random, cluster, services, id)}`, `configure delete ${id}`];
}

function addPrimitive({ random, cluster, number }: RequestContext): readonly [string, string] {
  const { primitive, line } = drawPrimitive(random, cluster, "primitive", `x${number}`);
  return [`configure ${line}`, `configure delete ${primitive.id}`];
}

/** Returns a command that changes two files together. world/files.ts gives the meaning of the words in their text. */
function pushFiles({ random, primitive: { id }, number }: RequestContext): readonly [string] {
  const quality = random.pick(["invalid", "unloadable-once", "deaf", "good"]);
  return [`file push r${number} ${id} /${id}.crt=r${number}-${quality} /${id}.key=r${number}`];
}

function drawQuorumOptions({ random, cluster: { nodes, quorum } }: RequestContext): string {
  if (quorum.some((option) => option.startsWith("witness=")) && random.chance(0.7)) {
    return random.pick([
      `witness_algorithm=${random.pick(["ffsplit", "lms"])}`,
      `witness_tie_breaker=${random.pick(["lowest", "highest"])}`,
      `witness_port=${random.pick([5403, 5404])}`,
    ]);
  }
  return random.pick([
    `wait_for_all=${random.chance(0.5)}`,
    "auto_tie_breaker=false",
    `auto_tie_breaker=true auto_tie_breaker_node=${random.pick(["lowest", "highest", 1 + random.integer(nodes.length)])}`,
    `last_man_standing=${random.chance(0.7)} last_man_standing_window=2s`,
    `expected_votes=${nodes.length + random.integer(2)}`,
    ...(nodes.length === 2 ? [`two_node=${random.chance(0.5)}`] : []),
  ]);
}
