/**
 * Judges the new mounts of a set-up by the facts of all nodes, for a command and for the first start alike.
 *
 * Never: a node or a device that was not tested counts as passed.
 */

import { at } from "../model/collections.js";
import { type NodeName, sortedNames } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { shellLine } from "../model/shell.js";
import { judgeAccounts } from "./accounts.js";
import { judgeDevice } from "./devices.js";
import { judgeDirectory } from "./directories.js";
import type { DiskTrial } from "./disk-trials.js";
import { judgeDrbd } from "./drbd-refusals.js";
import type { DiskFacts } from "./facts.js";
import type { DiskFinding } from "./findings.js";
import { findSecondMounts } from "./second-mounts.js";

/** The facts of each node that was asked, or why it has sent none. */
export type DiskAnswers = Readonly<Record<NodeName, DiskFacts | { readonly error: string }>>;

const FENCING_REMEDIES: Readonly<Record<string, string>> = {
  requires: "Remove that meta-attribute",
  "fencing-disabled": "Run `crm configure property stonith-enabled=true`, and add fence devices if there are none",
};

/** Returns the findings. Nodes with the same finding share one. */
export function judgeDisks(trial: DiskTrial, answers: DiskAnswers): DiskFinding[] {
  const facts = new Map<NodeName, DiskFacts>();
  const silent: DiskFinding[] = [];
  for (const node of trial.nodes) {
    const answer = getOwn(answers, node);
    if (answer && !("error" in answer)) facts.set(node, answer);
    else silent.push(describeSilence(node, trial.offline.includes(node) ? undefined : (answer?.error ?? "no answer")));
  }
  // A mount that lies below another has to be moved away first.
  const deepestFirst = trial.mounts.toSorted((a, b) => b.directory.length - a.directory.length);
  return mergeNodes([
    ...judgeFencing(trial),
    ...silent,
    ...judgeDrbd(trial, facts),
    ...trial.mounts.flatMap((mount) => findSecondMounts(trial, mount, facts)),
    ...trial.mounts.flatMap((mount) => judgeDevice(trial, mount, facts)),
    ...findMissingPackages(trial, facts),
    ...judgeAccounts(trial, facts),
    ...deepestFirst.flatMap((mount) => judgeDirectory(trial, mount, facts)),
  ]);
}

function judgeFencing({ unfenced, runners }: DiskTrial): DiskFinding[] {
  const onlyVoters = unfenced.every(({ node }) => !runners.includes(node));
  return unfenced.map(({ node, cause, gap }): DiskFinding => {
    if (onlyVoters)
      return {
        kind: "no-fencing",
        nodes: [node],
        problem: `${cause}, and the service starts nowhere while a lost node waits for fencing`,
        remedy: "Run `crm fence add` for that node too, or replace it with a witness",
      };
    return {
      kind: "no-fencing",
      nodes: [node],
      problem: `the disk needs fencing, because two mounts destroy its file system, but ${cause}`,
      remedy:
        getOwn(FENCING_REMEDIES, gap) ??
        "Set up fencing first, with `crm fence add` or a watchdog: see docs/how-to/fencing.md",
    };
  });
}

/** `error` is undefined for an offline node. */
function describeSilence(node: NodeName, error: string | undefined): DiskFinding {
  return {
    kind: "not-inspected",
    nodes: [node],
    problem: `the disk was not tested, and may be mounted: ${error ?? "the node is offline"}`,
    ...(error === undefined && { remedy: "Start the node first" }),
  };
}

function findMissingPackages({ mounts }: DiskTrial, facts: ReadonlyMap<NodeName, DiskFacts>): DiskFinding[] {
  return [...facts]
    .filter(
      ([node, { missingPackages }]) => missingPackages.length > 0 && mounts.some(({ newOn }) => newOn.includes(node)),
    )
    .map(([node, { missingPackages }]) => ({
      kind: "missing-package",
      nodes: [node],
      problem: `a mount needs the package ${missingPackages.join(" and the package ")}`,
      remedy: `Run \`apt install ${shellLine(missingPackages)}\`, or the like on another distribution`,
    }));
}

function mergeNodes(findings: readonly DiskFinding[]): DiskFinding[] {
  const groups = Map.groupBy(findings, ({ kind, problem, remedy }) => `${kind} ${problem} ${remedy}`);
  return [...groups.values()].map((alike) => ({
    ...at(alike, 0),
    nodes: sortedNames(new Set(alike.flatMap(({ nodes }) => nodes))),
  }));
}
