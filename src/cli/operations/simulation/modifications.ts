/** Applies the events that `crm_simulate` is asked to assume before it runs the scheduler. */
import { NEW_NODE_STATUS } from "../../../core/cib/status.js";
import type { TicketState } from "../../../core/cib/tickets.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { type NodeName, primitiveId } from "../../../core/model/names.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { type SimulatedOperation, StatusEditor } from "../../../core/resources/planner/status-editor.js";
import { clusterNodes, type ScheduleInput, ticketState, withStatus } from "../../../core/resources/scheduler/input.js";
import { resolve } from "../../../core/resources/scheduler/resolve/resolve.js";
import type { OperationSettings } from "../../../core/resources/scheduler/resolve/settings.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import type { InjectedResult, Modifications } from "./options.js";

export interface ModifiedInput {
  readonly input: ScheduleInput;
  /** One sentence per modification. */
  readonly lines: readonly string[];
}

type InputModifier = (input: ScheduleInput, value: string) => ScheduleInput;

/** The option, its description with `%` for the value, and its effect, in the order of application. */
const MODIFIERS: readonly (readonly [Exclude<keyof Modifications, "inject">, string, InputModifier])[] = [
  ["quorum", "Setting quorum: %", (input, value) => ({ ...input, quorate: readBoolean("quorum", value) })],
  ["watchdog", "Setting watchdog: %", (input, value) => ({ ...input, assumeWatchdog: readBoolean("watchdog", value) })],
  ["up", "Bringing node % online", (input, node) => withState(withNode(input, node), node, "member")],
  ["down", "Taking node % offline", (input, node) => withState(input, node, "left")],
  ["fail", "Failing node %", (input, node) => withState(input, node, "lost")],
  [
    "grant",
    "Granting ticket %",
    (input, id) => withTicket(input, id, { granted: true, lastGranted: Math.floor(input.now / 1000) }),
  ],
  ["revoke", "Revoking ticket %", (input, id) => withTicket(input, id, { granted: false })],
  ["standby", "Making ticket % standby", (input, id) => withTicket(input, id, { standby: true })],
  ["activate", "Activating ticket %", (input, id) => withTicket(input, id, { standby: false })],
];

/** Throws CommandError for an unknown node or resource, or a malformed value. */
export function applyModifications(original: ScheduleInput, modifications: Partial<Modifications>): ModifiedInput {
  let input = original;
  const lines: string[] = [];
  for (const [option, description, change] of MODIFIERS) {
    for (const value of [modifications[option] ?? []].flat()) {
      input = change(input, value);
      lines.push(description.replace("%", () => value));
    }
  }
  for (const injected of modifications.inject ?? []) {
    const status = new StatusEditor(input);
    status.record(resolveInjectedResult(input, injected));
    input = status.result();
    lines.push(`Injecting ${injected.text} into the status`);
  }
  return { input, lines };
}

/** Resolves an argument of `--op-inject` or `--op-fail`. Throws CommandError for an unknown node or resource. */
export function resolveInjectedResult(
  input: ScheduleInput,
  { text, resource, ...injected }: InjectedResult,
): SimulatedOperation {
  checkNode(input, injected.node);
  const primitive = resolve(input).resourcesById.get(primitiveId(resource));
  if (primitive?.kind !== "primitive") throw noSuchObject(`${text}: there is no primitive resource '${resource}'`);
  const unique = primitive.clone?.unique;
  if (unique && resource === primitive.id)
    throw usageError(`${text}: ${resource} is in a unique clone; name an instance, such as ${resource}:0`);
  const expectedRc = expectedExitCode(primitive.operation(injected.operation, injected.interval));
  return { ...injected, resource: unique ? resource : primitive.id, agent: primitive.agent, expectedRc };
}

function expectedExitCode({ name, interval, role }: OperationSettings): number {
  if (name !== "monitor") return OcfRc.ok;
  if (interval === 0 || role === "Stopped") return OcfRc.notRunning;
  return role === "Promoted" ? OcfRc.promoted : OcfRc.ok;
}

function readBoolean(option: string, text: string): boolean {
  const value = parseBoolean(text);
  if (value === undefined) throw usageError(`--${option}: '${text}' is not a boolean; use 0 or 1`);
  return value;
}

function checkNode(input: ScheduleInput, node: NodeName): void {
  const names = clusterNodes(input).map(({ name }) => name);
  if (!names.includes(node)) throw noSuchObject(`there is no node '${node}'; the nodes are: ${names.join(", ")}`);
}

function withNode(input: ScheduleInput, name: NodeName): ScheduleInput {
  if (clusterNodes(input).some((node) => node.name === name)) return input;
  const { nodes, imported } = input.status;
  return withStatus(input, {
    nodes: { [name]: NEW_NODE_STATUS, ...nodes },
    ...(imported && { imported: { ...imported, nodes: [...imported.nodes, { name, id: name }] } }),
  });
}

function withState(input: ScheduleInput, node: NodeName, state: "member" | "left" | "lost"): ScheduleInput {
  checkNode(input, node);
  const status = new StatusEditor(input);
  status.setState(node, state);
  return status.result();
}

function withTicket(input: ScheduleInput, id: string, change: Partial<TicketState>): ScheduleInput {
  const ticket = { granted: false, standby: false, attributes: {}, ...ticketState(input, id), ...change };
  return withStatus(input, { tickets: { ...input.status.tickets, [id]: ticket } });
}
