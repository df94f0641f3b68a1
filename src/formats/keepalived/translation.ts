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
import type { ImportNote } from "../common/import-notes.js";
import type { Problem } from "../common/problem.js";
import type { ImportSources } from "../common/source-comments.js";
import { instanceMembers } from "./addresses.js";
import { type GroupMember, ImportBuilder } from "./builder.js";
import { CheckResources, otherNodesConstraint } from "./checks.js";
import { type Candidate, computeScores, type ElectionScores } from "./election.js";
import { type FailoverUnit, findFailoverUnits, trackedChecks } from "./failover-units.js";
import { checkKeywords } from "./keywords.js";
import { type AlertContext, addAlerts } from "./notifications.js";
import { checkSources, detectProgram, isStartedByNotify, type Program, programPrimitive } from "./programs.js";
import { type Instance, type NodeSettings, readSettings, type TrackedCheck } from "./settings.js";
import { type ReadingContext, readStatements, type Statement, type TextFile } from "./statements.js";

export interface NodeFile extends TextFile {
  readonly node: NodeName;
}

export interface ImportContext extends AlertContext {
  readonly include: ReadingContext["include"];
}

export interface ImportedCluster {
  readonly configuration: Configuration;
  /** Present if every file names its node's address. */
  readonly membership?: MembershipConfig;
  readonly sources: ImportSources;
  readonly notes: readonly ImportNote[];
  /** Syntax errors. If there are any, the configuration is incomplete. */
  readonly problems: readonly Problem[];
}

export function importKeepalived(files: readonly NodeFile[], context: ImportContext): ImportedCluster {
  const problems: Problem[] = [];
  const builder = new ImportBuilder(
    new Map(files.map(({ file, node }) => [file, files.length > 1 ? node : baseName(file)])),
  );
  const nodes = files.map((file) => {
    const statements = readStatements(file, {
      node: file.node,
      include: context.include,
      reportError: (at, message, hint) => problems.push({ ...at, message, ...defined({ hint }) }),
    });
    builder.notes.push(...checkKeywords(statements));
    return readSettings(statements, file.node, (note) => builder.notes.push(note));
  });
  const translator = new KeepalivedTranslator(nodes, builder, context);
  for (const unit of findFailoverUnits(nodes)) translator.addUnit(unit);
  const configuration = builder.build(nodes.length);
  return {
    configuration,
    sources: builder.sources,
    notes: builder.notes,
    problems,
    ...defined({ membership: inferMembership(nodes) }),
  };
}

/** Returns undefined unless there are several nodes and the addresses of all are known. */
function inferMembership(allSettings: readonly NodeSettings[]): MembershipConfig | undefined {
  const nodes = allSettings.flatMap(({ node, address }, index) =>
    address === undefined ? [] : [[node, { id: index + 1, addresses: [address], votes: 1 }] as const],
  );
  const twoNode = nodes.length === 2;
  const quorum = { ...DEFAULT_QUORUM, twoNode, waitForAll: twoNode };
  return nodes.length > 1 && nodes.length === allSettings.length
    ? { nodes: Object.fromEntries(nodes), quorum }
    : undefined;
}

function baseName(file: string): string {
  return file.replace(/^.*\//, "");
}

interface PlannedCheck {
  readonly tracked: TrackedCheck;
  readonly program?: Program;
  /** The program runs only where the address is. */
  readonly isGroupMember: boolean;
  readonly score: Score;
}

class KeepalivedTranslator {
  private readonly checks: CheckResources;

  constructor(
    private readonly nodes: readonly NodeSettings[],
    private readonly builder: ImportBuilder,
    private readonly context: ImportContext,
  ) {
    this.checks = new CheckResources(builder, context.readScript);
  }

  addUnit(unit: FailoverUnit): void {
    const { builder } = this;
    const election = computeScores(this.listCandidates(unit));
    const plannedChecks = this.planChecks(unit, election);
    const members = this.listMembers(unit, plannedChecks);
    if (members.length === 0) return;
    const nodesWithoutInstance = this.nodes.filter(
      (settings) => !unit.definitions.some((definition) => definition.settings === settings),
    );
    if (nodesWithoutInstance.length > 0)
      builder.addNote(
        "assumed",
        unit.from,
        `${nodesWithoutInstance.map(({ node }) => node).join(", ")} may also hold this address, although it is missing from their files`,
      );
    const weightedMembers = plannedChecks.filter(({ isGroupMember, score }) => isGroupMember && score !== INFINITY);
    const stickiness = weightedMembers.reduce((sum, { score }) => sum + score, election.stickiness);
    const meta: Values = stickiness > 0 ? { "resource-stickiness": String(stickiness) } : {};
    const [id, address] = builder.addGroup(unit.name, members, meta, unit.from);
    builder.recordSources(["resources", id], [[["meta"], stickinessSource(unit) ?? weightedMembers[0]?.tracked.from]]);
    this.addLocations(id, unit, election);
    for (const plannedCheck of plannedChecks)
      if (!plannedCheck.isGroupMember) this.addCheckConstraint(id, plannedCheck, election);
    const programs = plannedChecks.flatMap(({ program }) => program ?? []);
    addAlerts(unit, address, programs, builder, this.context);
  }

  // ---- priorities ----

  private listCandidates(unit: FailoverUnit): readonly Candidate[] {
    const candidates = this.nodes.flatMap((settings): readonly Candidate[] => {
      const definition = unit.definitions.find((other) => other.settings === settings);
      if (!definition) return [];
      const { priority, nopreempt, preemptDelay } = definition.instance;
      const weights = new Map(trackedChecks(unit, settings).map(({ check, weight }) => [check.name, weight]));
      const preemption = { nopreempt: nopreempt !== undefined, hasPreemptDelay: preemptDelay !== undefined };
      return [{ node: settings.node, priority, ...preemption, weights }];
    });
    const [firstCandidate] = candidates;
    return firstCandidate && this.nodes.length === 1
      ? [firstCandidate, this.assumePeer(firstCandidate, unit)]
      : candidates;
  }

  /** With only one file, the other nodes are assumed to have a priority that is lower by 1, or higher for a BACKUP. */
  private assumePeer(candidate: Candidate, { definitions }: FailoverUnit): Candidate {
    const [definition] = definitions;
    const isBackup = definition?.instance.isBackup === true && !candidate.nopreempt;
    const priority = candidate.priority + (isBackup ? 1 : -1);
    if (definition) {
      const assumption = `have a ${isBackup ? "higher" : "lower"} priority for ${definition.instance.name}`;
      const peers = definition.settings.peers.map(({ keyword }) => keyword).join(", ");
      const peerDescription = peers === "" ? "the other nodes" : `the nodes at ${peers}`;
      this.builder.addNote(
        "assumed",
        definition.instance.priorityFrom,
        `assuming that ${peerDescription} ${assumption}; pass NODE=FILE for each node to import the real priorities`,
      );
    }
    return { ...candidate, node: OTHER_NODES, priority, nopreempt: false, hasPreemptDelay: false };
  }

  private addLocations(id: ResourceId, { definitions }: FailoverUnit, { locations, preemption }: ElectionScores): void {
    const { builder } = this;
    for (const [node, score] of locations) {
      const instance = instanceOn(node, definitions);
      if (instance) {
        const constraint = {
          kind: "location",
          id: builder.uniqueId(`${id}-on-${node}`),
          resource: id,
          node,
          score,
        } as const;
        builder.addConstraint(constraint, instance.priorityFrom);
      } else {
        const [definition] = definitions;
        if (definition)
          builder.addConstraint(
            otherNodesConstraint(builder.uniqueId(`${id}-elsewhere`), id, definition.settings.node, score),
            definition.instance.priorityFrom,
          );
      }
    }
    const delay = preemption && instanceOn(preemption.node, definitions)?.preemptDelay;
    if (delay) this.checks.addPreemptDelay(id, preemption.node, delay.seconds, preemption.score, delay.from);
  }

  // ---- checks ----

  private planChecks(unit: FailoverUnit, { checks }: ElectionScores): readonly PlannedCheck[] {
    const { readScript } = this.context;
    const allChecks = this.nodes.flatMap((settings) => trackedChecks(unit, settings));
    return allChecks.flatMap((tracked, index): readonly PlannedCheck[] => {
      const { check, reverse } = tracked;
      if (allChecks.findIndex((other) => other.check.name === check.name) < index) return [];
      const program = reverse ? undefined : detectProgram(check, readScript);
      const isGroupMember = program !== undefined && isStartedByNotify(unit, program, readScript);
      return [{ tracked, isGroupMember, score: checks.get(check.name) ?? INFINITY, ...defined({ program }) }];
    });
  }

  private addCheckConstraint(
    id: ResourceId,
    { tracked, program, score }: PlannedCheck,
    { ineffectiveChecks }: ElectionScores,
  ): void {
    if (program) this.checks.colocateWithProgram(id, program, tracked, score);
    else this.checks.addCheckRule(id, tracked, score);
    if (!ineffectiveChecks.has(tracked.check.name)) return;
    const constraint = program ? `with-${program.name}` : tracked.check.name;
    const reason =
      "a failure of this check does not move the address, because its weight is too small or nopreempt is set";
    this.builder.addNote(
      "ineffective",
      tracked.from,
      `${reason}; to change that, raise the score of ${id}-${constraint}`,
    );
  }

  // ---- group members ----

  private listMembers({ definitions }: FailoverUnit, plannedChecks: readonly PlannedCheck[]): readonly GroupMember[] {
    const [first] = definitions;
    const instances = definitions.flatMap(({ settings, instance }) => (settings === first?.settings ? [instance] : []));
    const addresses = instances.flatMap((instance) => instanceMembers(instance, this.builder));
    const programs = plannedChecks.flatMap(({ isGroupMember, program, tracked: { check } }): readonly GroupMember[] =>
      isGroupMember && program
        ? [
            {
              name: program.name,
              primitive: programPrimitive(program, check),
              from: check.from,
              sources: checkSources(check),
            },
          ]
        : [],
    );
    return addresses.length === 0 ? [] : [...addresses, ...programs];
  }
}

/** The name of the candidate that represents the nodes without a file. */
const OTHER_NODES = "";

/** The statement that causes the address to be sticky. */
function stickinessSource({ definitions }: FailoverUnit): Statement | undefined {
  const [first] = definitions.flatMap(
    ({ instance: { nopreempt, preemptDelay } }) => nopreempt ?? preemptDelay?.from ?? [],
  );
  return first;
}

function instanceOn(node: NodeName, definitions: FailoverUnit["definitions"]): Instance | undefined {
  return definitions.find(({ settings }) => settings.node === node)?.instance;
}
