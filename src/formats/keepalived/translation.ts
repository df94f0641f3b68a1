/**
 * Translates the keepalived.conf files of all nodes to one equivalent cluster configuration.
 *
 * Each instance or sync group becomes a group of addresses. Priorities become scores (election.ts), tracked checks
 * become resources and rules (checks.ts), and notifications become alerts (notifications.ts). Every statement that is
 * not imported gets a note.
 */
import type { Configuration, Values } from "../../core/cib/configuration.js";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../core/cib/membership-config.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import { defined } from "../common/defined.js";
import type { Remark } from "../common/import-notes.js";
import type { Problem } from "../common/problem.js";
import type { Sources } from "../common/source-comments.js";
import { membersOf } from "./addresses.js";
import { Draft, type Member } from "./builder.js";
import { Checks, elsewhere } from "./checks.js";
import { type Candidate, type Election, elect } from "./election.js";
import { trackedOn, type Unit, unitsOf } from "./failover-units.js";
import { remarksOn } from "./keywords.js";
import { addAlerts, type Notifying } from "./notifications.js";
import { checkDetails, isStartedWith, type Program, programOf, programPrimitive } from "./programs.js";
import { type Instance, readSettings, type Settings, type Tracked } from "./settings.js";
import { type ReadingContext, readStatements, type Statement, type TextFile } from "./statements.js";

export interface MachineFile extends TextFile {
  readonly node: NodeName;
}

export interface ImportContext extends Notifying {
  readonly include: ReadingContext["include"];
}

export interface ImportedCluster {
  readonly configuration: Configuration;
  /** Present if every file names its node's address. */
  readonly layout?: MembershipConfig;
  readonly sources: Sources;
  readonly remarks: readonly Remark[];
  /** Syntax errors. If there are any, the configuration is incomplete. */
  readonly problems: readonly Problem[];
}

export function importKeepalived(files: readonly MachineFile[], context: ImportContext): ImportedCluster {
  const problems: Problem[] = [];
  const draft = new Draft(new Map(files.map(({ file, node }) => [file, files.length > 1 ? node : nameOf(file)])));
  const machines = files.map((file) => {
    const statements = readStatements(file, {
      node: file.node,
      include: context.include,
      complain: (at, message, hint) => problems.push({ ...at, message, ...defined({ hint }) }),
    });
    draft.remarks.push(...remarksOn(statements));
    return readSettings(statements, file.node, (remark) => draft.remarks.push(remark));
  });
  const translation = new Translation(machines, draft, context);
  for (const unit of unitsOf(machines)) translation.unit(unit);
  const configuration = draft.configuration(translation.isLeased);
  return {
    configuration,
    sources: draft.sources,
    remarks: draft.remarks,
    problems,
    ...defined({ layout: layoutOf(machines) }),
  };
}

/** Returns undefined unless there are several nodes and the addresses of all are known. */
function layoutOf(machines: readonly Settings[]): MembershipConfig | undefined {
  const nodes = machines.flatMap(({ node, address }, index) =>
    address === undefined ? [] : [[node, { id: index + 1, addresses: [address], votes: 1 }] as const],
  );
  const twoNode = nodes.length === 2;
  const quorum = { ...DEFAULT_QUORUM, twoNode, waitForAll: twoNode };
  return nodes.length > 1 && nodes.length === machines.length
    ? { nodes: Object.fromEntries(nodes), quorum }
    : undefined;
}

function nameOf(file: string): string {
  return file.replace(/^.*\//, "");
}

interface Watched {
  readonly tracked: Tracked;
  readonly program?: Program;
  /** The program runs only where the address is. */
  readonly isWithIt: boolean;
  readonly score: Score;
}

class Translation {
  /** Leases need a third vote. */
  readonly isLeased: boolean;
  private readonly checks: Checks;

  constructor(
    private readonly machines: readonly Settings[],
    private readonly draft: Draft,
    private readonly context: ImportContext,
  ) {
    this.isLeased = machines.length > 2;
    this.checks = new Checks(draft, context.readScript);
  }

  unit(unit: Unit): void {
    const { draft } = this;
    const election = elect(this.candidates(unit));
    const watched = this.watched(unit, election);
    const members = this.members(unit, watched);
    if (members.length === 0) return;
    const without = this.machines.filter((machine) => !unit.parts.some((part) => part.machine === machine));
    if (without.length > 0)
      draft.remark(
        "assumed",
        unit.from,
        `${without.map(({ node }) => node).join(", ")} may have it, too: their files do not know it`,
      );
    const pulling = watched.filter(({ isWithIt, score }) => isWithIt && score !== INFINITY);
    const staying = pulling.reduce((sum, { score }) => sum + score, election.staying);
    const meta: Values = staying > 0 ? { "resource-stickiness": String(staying) } : {};
    const [id, address] = draft.together(unit.name, members, meta, unit.from);
    draft.details(["resources", id], [[["meta"], stayingFrom(unit) ?? pulling[0]?.tracked.from]]);
    this.locations(id, unit, election);
    for (const each of watched) if (!each.isWithIt) this.follow(id, each, election);
    const programs = watched.flatMap(({ program }) => program ?? []);
    addAlerts(unit, address, programs, draft, this.context);
  }

  // ---- priorities ----

  private candidates(unit: Unit): readonly Candidate[] {
    const all = this.machines.flatMap((machine): readonly Candidate[] => {
      const part = unit.parts.find((one) => one.machine === machine);
      if (!part) return [];
      const { priority, nopreempt, preemptDelay } = part.instance;
      const weights = new Map(trackedOn(unit, machine).map(({ check, weight }) => [check.name, weight]));
      const stays = { nopreempt: nopreempt !== undefined, returnsLater: preemptDelay !== undefined };
      return [{ node: machine.node, priority, ...stays, weights }];
    });
    const [only] = all;
    return only && this.machines.length === 1 ? [only, this.another(only, unit)] : all;
  }

  /** With only one file, the other nodes are assumed to have a priority that is lower by 1, or higher for a BACKUP. */
  private another(only: Candidate, { parts }: Unit): Candidate {
    const [part] = parts;
    const isBackup = part?.instance.isBackup === true && !only.nopreempt;
    const priority = only.priority + (isBackup ? 1 : -1);
    if (part) {
      const how = `want ${part.instance.name} a little ${isBackup ? "more" : "less"}`;
      const peers = part.machine.peers.map(({ keyword }) => keyword).join(", ");
      const others = peers === "" ? "the other nodes" : `the nodes at ${peers}`;
      this.draft.remark(
        "assumed",
        part.instance.priorityFrom,
        `${others} ${how}: their files would say it (NODE=FILE for each)`,
      );
    }
    return { ...only, node: ANOTHER, priority, nopreempt: false, returnsLater: false };
  }

  private locations(id: ResourceId, { parts }: Unit, { locations, returning }: Election): void {
    const { draft } = this;
    for (const [node, score] of locations) {
      const instance = instanceOn(node, parts);
      if (instance) {
        const constraint = { kind: "location", id: draft.id(`${id}-on-${node}`), resource: id, node, score } as const;
        draft.constraint(constraint, instance.priorityFrom);
      } else {
        const [only] = parts;
        if (only)
          draft.constraint(
            elsewhere(draft.id(`${id}-elsewhere`), id, only.machine.node, score),
            only.instance.priorityFrom,
          );
      }
    }
    const delay = returning && instanceOn(returning.node, parts)?.preemptDelay;
    if (delay) this.checks.followReturn(id, returning.node, delay.seconds, returning.score, delay.from);
  }

  // ---- checks ----

  private watched(unit: Unit, { checks }: Election): readonly Watched[] {
    const { readScript } = this.context;
    const all = this.machines.flatMap((machine) => trackedOn(unit, machine));
    return all.flatMap((tracked, index): readonly Watched[] => {
      const { check, reverse } = tracked;
      if (all.findIndex((other) => other.check.name === check.name) < index) return [];
      const program = reverse ? undefined : programOf(check, readScript);
      const isWithIt = program !== undefined && isStartedWith(unit, program, readScript);
      return [{ tracked, isWithIt, score: checks.get(check.name) ?? INFINITY, ...defined({ program }) }];
    });
  }

  private follow(id: ResourceId, { tracked, program, score }: Watched, { idle }: Election): void {
    if (program) this.checks.followProgram(id, program, tracked, score);
    else this.checks.followAttribute(id, tracked, score);
    if (!idle.has(tracked.check.name)) return;
    const constraint = program ? `with-${program.name}` : tracked.check.name;
    const why =
      "does not move the address when it fails: its weight is too small, or nopreempt keeps the others from taking it";
    this.draft.remark(
      "mistake",
      tracked.from,
      `${why}. It is the same here; a larger score of ${id}-${constraint} changes it`,
    );
  }

  // ---- group members ----

  private members({ parts }: Unit, watched: readonly Watched[]): readonly Member[] {
    const [first] = parts;
    const instances = parts.flatMap(({ machine, instance }) => (machine === first?.machine ? [instance] : []));
    const addresses = instances.flatMap((instance) => membersOf(instance, this.isLeased, this.draft));
    const programs = watched.flatMap(({ isWithIt, program, tracked: { check } }): readonly Member[] =>
      isWithIt && program
        ? [
            {
              name: program.name,
              primitive: programPrimitive(program, check),
              from: check.from,
              details: checkDetails(check),
            },
          ]
        : [],
    );
    return addresses.length === 0 ? [] : [...addresses, ...programs];
  }
}

/** The name of the candidate that represents the nodes without a file. */
const ANOTHER = "";

/** The statement that causes the address to be sticky. */
function stayingFrom({ parts }: Unit): Statement | undefined {
  const [first] = parts.flatMap(({ instance: { nopreempt, preemptDelay } }) => nopreempt ?? preemptDelay?.from ?? []);
  return first;
}

function instanceOn(node: NodeName, parts: Unit["parts"]): Instance | undefined {
  return parts.find(({ machine }) => machine.node === node)?.instance;
}
