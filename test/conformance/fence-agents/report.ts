/** Compares the recorded calls of both clusters with each other, and with the table of the fast test. */
import { isDeepStrictEqual } from "node:util";
import type { AgentMetadata } from "../../../src/agents/metadata.js";
import type { FenceAgentProfile } from "../../../src/core/cib/health/fence-agents.js";
import {
  AGENT_KINDS,
  type AgentKind,
  agentsOf,
  deviceParams,
  expectedMeaning,
  type Form,
  type Stack,
} from "../../unit/core/resources/fencing/agent-kinds.js";
import { type Meaning, meaningOf } from "../../unit/core/resources/fencing/call-meaning.js";
import { actionOf, declaredProfile, type RecordedCall } from "./recorders.js";

const STACKS: readonly Stack[] = ["pacemaker", "quorate"];
const ASPECTS: readonly (keyof Meaning)[] = ["action", "machine", "limits"];

export type Recording = Readonly<Record<Stack, readonly RecordedCall[]>>;

export interface Report {
  readonly lines: readonly string[];
  /** What the table does not expect. */
  readonly surprises: readonly string[];
}

/** One purpose of one device, with the distinct meanings of each cluster's calls. */
interface Case {
  readonly agent: string;
  readonly kind: AgentKind;
  readonly purpose: "fencing" | "unfencing";
  readonly meanings: Readonly<Record<Stack, readonly Meaning[]>>;
}

/** Returns the agents whose metadata is not as the table says. */
export function checkProfiles(agents: ReadonlyMap<string, AgentMetadata>): readonly string[] {
  const parameters = new Set(AGENT_KINDS.flatMap(({ profile }) => profile.parameters));
  const facts = (profile: FenceAgentProfile): readonly unknown[] => [
    [...parameters].filter((name) => profile.parameters.includes(name)),
    ["on", "off", "reboot"].filter((action) => profile.actions.includes(action)),
    [profile.replacements.port, profile.onTarget, profile.unfences],
  ];
  return [...agents].flatMap(([agent, metadata]) => {
    const kind = kindOf(agent);
    const found = facts(declaredProfile(metadata));
    return kind && isDeepStrictEqual(found, facts(kind.profile)) ? [] : `${agent} declares ${JSON.stringify(found)}`;
  });
}

export function compare(form: Form, agents: ReadonlyMap<string, AgentMetadata>, recording: Recording): Report {
  const cases = [...agents].flatMap(([agent, metadata]) => casesOf(agent, declaredProfile(metadata), form, recording));
  const agentsByDifference = new Map<string, readonly string[]>();
  for (const each of cases) {
    for (const text of differences(each))
      agentsByDifference.set(text, [...(agentsByDifference.get(text) ?? []), each.agent]);
  }
  const counts = ["fencing", "unfencing"].map((purpose) => {
    const own = cases.filter((each) => each.purpose === purpose);
    return `${purpose} means the same for ${own.filter((each) => differences(each).length === 0).length} of ${own.length}`;
  });
  const details = [...agentsByDifference].map(([text, names]) => `  ${text}: ${listAgents(names)}`);
  return {
    lines: [`${form}: ${counts.join(", ")}`, ...details],
    surprises: cases.flatMap((each) => surprisesOf(each, form)),
  };
}

/** Describes what does not change a call's meaning: who runs it, its arguments, and what only one cluster passes. */
export function describeContext(recordings: readonly Recording[]): readonly string[] {
  const distinct = (stack: Stack, read: (call: RecordedCall) => readonly string[]): readonly string[] =>
    [...new Set(recordings.flatMap((recording) => recording[stack].flatMap(read)))].sort();
  const inputNames = ({ input }: RecordedCall): readonly string[] => input.map(([name]) => name);
  return STACKS.flatMap((stack) => {
    const common = distinct(stack === "quorate" ? "pacemaker" : "quorate", inputNames);
    const facts: Readonly<Record<string, readonly string[]>> = {
      arguments: distinct(stack, ({ args }) => (args === "" ? [] : [args])),
      "input of its own": distinct(stack, inputNames).filter((name) => !common.includes(name)),
      // Pacemaker also hands on the environment in which it was started.
      environment: distinct(stack, ({ environment }) =>
        Object.keys(environment).filter((name) => stack === "quorate" || /^(PCMK|HA|OCF)_|^(PATH|LC_ALL)$/.test(name)),
      ),
      "nodes that unfence": distinct(stack, (call) => (actionOf(call) === "on" ? [call.node] : [])),
      "switches on without declared unfencing": [
        listAgents(
          distinct(stack, (call) =>
            actionOf(call) === "on" && !kindOf(call.agent)?.profile.unfences ? [call.agent] : [],
          ),
        ),
      ],
    };
    return [`${stack}:`, ...Object.entries(facts).map(([title, names]) => `  ${title}: ${names.join(" ") || "none"}`)];
  });
}

function casesOf(agent: string, profile: FenceAgentProfile, form: Form, recording: Recording): readonly Case[] {
  const kind = kindOf(agent);
  if (!kind || !deviceParams(profile, form)) return [];
  const purposes: readonly Case["purpose"][] = profile.unfences ? ["fencing", "unfencing"] : ["fencing"];
  return purposes.map((purpose) => {
    const actions = purpose === "fencing" ? ["reboot", "off"] : ["on"];
    const meaningsIn = (stack: Stack): readonly Meaning[] => {
      const calls = recording[stack].filter((call) => call.agent === agent && actions.includes(actionOf(call) ?? ""));
      const meanings = calls.map((call) => meaningOf(call, profile));
      return [...new Map(meanings.map((meaning) => [JSON.stringify(meaning), meaning])).values()];
    };
    const meanings = { pacemaker: meaningsIn("pacemaker"), quorate: meaningsIn("quorate") };
    return { agent, kind, purpose, meanings };
  });
}

function differences({ purpose, meanings }: Case): readonly string[] {
  return ASPECTS.flatMap((aspect) => {
    const [theirs, ours] = STACKS.map(
      (stack) => meanings[stack].map((each) => each[aspect]).join(" and ") || "no call",
    );
    return theirs === ours ? [] : `${purpose}, ${aspect}: ${theirs} under Pacemaker, ${ours} under Quorate`;
  });
}

function surprisesOf({ agent, kind, purpose, meanings }: Case, form: Form): readonly string[] {
  return STACKS.flatMap((stack) => {
    const fencing = expectedMeaning(stack, kind, form);
    const expected = [purpose === "fencing" ? fencing : { ...fencing, action: "on" }];
    if (isDeepStrictEqual(meanings[stack], expected)) return [];
    return `${stack}, ${agent}, ${form}: ${JSON.stringify(meanings[stack])} instead of ${JSON.stringify(expected)}`;
  });
}

function kindOf(agent: string): AgentKind | undefined {
  return AGENT_KINDS.find((kind) => agentsOf(kind).includes(agent));
}

function listAgents(names: readonly string[]): string {
  return names.length > 8 ? `${names.length} agents` : names.join(" ");
}
