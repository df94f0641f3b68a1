/** The commands of `stonith_admin`. */

import { setTimeout } from "node:timers/promises";
import { checkAgainstAgents, lookUpAgents } from "../../agents/agent-checks.js";
import { installedAgents } from "../../agents/agent-files.js";
import { readMetadataText } from "../../agents/metadata-run.js";
import { EMPTY_CONFIGURATION, type Primitive } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { sortedKeys } from "../../core/model/names.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { fenceDevices } from "../../core/resources/fencing/device.js";
import { lastConfirmedFencing } from "../../core/resources/fencing/summary.js";
import { checkTarget, type DeviceAnswers, withAnswer } from "../../core/resources/fencing/targets.js";
import { element } from "../../formats/xml/element.js";
import { DEFAULT_DISPLAY, withFencingLevel } from "../../status/display-options.js";
import { buildStatusModel } from "../../status/model.js";
import { formatDate } from "../../status/text/date.js";
import { fencingLines } from "../../status/text/fencing-lines.js";
import { plainText, pluralize } from "../../status/text/lines.js";
import { commandXml, resultXml } from "../../status/xml/envelope.js";
import { fencingXml } from "../../status/xml/history-xml.js";
import { commandFailed, ignoring } from "../common/command-error.js";
import { ExitCode, exitCodeText } from "../common/exit-codes.js";
import { packageVersion } from "../common/installation.js";
import { multiLine } from "../common/output.js";
import { fenceNode } from "../operations/fence.js";
import { requireDevice, requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import type { AdminOptions, AdminTask } from "./options.js";
import { changeLevel, deregister, register } from "./registration.js";

export async function runTask(session: Session, options: AdminOptions): Promise<number> {
  return (await run(session, options)) ?? ExitCode.ok;
}

async function run(session: Session, { task, timeoutMs, quiet }: AdminOptions) {
  switch (task.kind) {
    case "version":
      return session.print([`stonith_admin ${await packageVersion()}`]);
    case "help":
      return session.print(task.text.split("\n"));
    case "installed":
      return printCountedList(session, agentNames(), "fence device", quiet);
    case "registered":
      return printCountedList(session, deviceIds(await session.state()), "fence device", quiet);
    case "devices-for":
      return printDevicesForNode(session, task.node, quiet);
    case "targets-of":
      return printCountedList(session, await listDeviceTargets(session, task.device), "fence target", quiet);
    case "metadata":
      return printMetadata(session, task.agent);
    case "query":
      await session.request({ kind: "query-device", device: task.device, query: "monitor" });
      return;
    case "history":
      session.refuseFile();
      return printHistory(session, task, quiet);
    case "last":
      session.refuseFile();
      return printLastFencing(session, task.node, quiet);
    case "validate":
      return validate(session, task, quiet);
    case "fence":
      return fence(session, task, timeoutMs);
    case "clear-history": {
      const node = task.node === "*" ? undefined : requireNode(await session.state(), task.node);
      return session.info(
        await session.request({ kind: "clear-fencing-history", ...(node === undefined ? {} : { node }) }),
      );
    }
    case "register":
      return register(session, task.device, task.agent, task.params);
    case "deregister":
      return deregister(session, task.device);
    case "level":
      return changeLevel(session, task);
    case "confirm": {
      const node = requireNode(await session.state(), task.node);
      return session.info(await session.request({ kind: "confirm-fenced", node }));
    }
  }
}

// ---- lists ----

function printCountedList(session: Session, names: readonly string[], noun: string, quiet: boolean): void {
  session.print(names);
  if (!quiet) session.print([`${pluralize(names.length, noun)} found`]);
}

function agentNames(): string[] {
  return installedAgents()
    .filter((agent) => agent.class === "stonith")
    .map(({ type }) => type);
}

function deviceIds({ revision }: ClusterState): string[] {
  return fenceDevices(revision.configuration).map(({ id }) => id);
}

async function printDevicesForNode(session: Session, name: string, quiet: boolean): Promise<void> {
  const state = await session.state();
  const node = requireNode(state, name);
  const devices: string[] = [];
  for (const { id } of fenceDevices(state.revision.configuration))
    if (await canFence(session, state, id, node)) devices.push(id);
  return printCountedList(session, devices, "fence device", quiet);
}

async function listDeviceTargets(session: Session, device: string): Promise<string[]> {
  const state = await session.state();
  const targets: string[] = [];
  for (const node of sortedKeys(state.membership.nodes))
    if (await canFence(session, state, device, node)) targets.push(node);
  return targets;
}

/**
 * Returns whether the device can fence the node, according to its parameters or its agent. If the agent fails, the
 * result is false.
 */
async function canFence(session: Session, state: ClusterState, id: string, node: string): Promise<boolean> {
  const device = requireDevice(state, id);
  const targetCheck = checkTarget(device, node);
  if (targetCheck.kind !== "ask") return targetCheck.kind === "yes";
  const request = { kind: "query-device", device: id, query: targetCheck.action, node } as const;
  const output = await session.request(request).catch(ignoring(ExitCode.error));
  if (output === undefined) return false;
  const result = { kind: "exited", rc: 0, output, exitReason: "", execMs: 0 } as const;
  const answers: DeviceAnswers = withAnswer(undefined, targetCheck.action, node, result);
  return checkTarget(device, node, answers).kind === "yes";
}

// ---- agents ----

async function printMetadata(session: Session, agent: string): Promise<void> {
  const text = await readMetadataText({ class: "stonith", type: agent });
  if (typeof text !== "string") throw commandFailed(`${agent}: ${text.reason}`);
  session.print([multiLine(text)]);
}

/** Validates the parameters against the agent's metadata. */
async function validate(
  session: Session,
  { agent: type, params, asXml }: Extract<AdminTask, { kind: "validate" }>,
  quiet: boolean,
): Promise<number> {
  const device: Primitive = {
    kind: "primitive",
    id: type,
    agent: { class: "stonith", type },
    params: optionsOf(params),
    meta: [],
    operations: [],
  };
  const configuration = { ...EMPTY_CONFIGURATION, resources: [device] };
  const issues = checkAgainstAgents(configuration, await lookUpAgents(configuration));
  const valid = issues.every(({ severity }) => severity !== "error");
  const code = valid ? ExitCode.ok : ExitCode.error;
  const messages = issues.map(({ message }) => message);
  if (asXml) {
    const result = element("validate", { agent: type, valid }, [commandXml(code, "", messages.join("\n"))]);
    session.print([
      multiLine(resultXml(`stonith_admin --validate --agent ${type}`, [result], { code, message: exitCodeText(code) })),
    ]);
  } else if (!quiet) session.print([...messages, `Validation of ${type} ${valid ? "succeeded" : "failed"}`]);
  return code;
}

// ---- history ----

async function printHistory(
  session: Session,
  { node: name, all, asXml }: Extract<AdminTask, { kind: "history" }>,
  quiet: boolean,
): Promise<void> {
  const state = await session.state();
  const onlyNode = name === "*" ? undefined : requireNode(state, name);
  if (asXml) {
    const { children } = fencingXml(buildStatusModel(state, Date.now()), { ...DEFAULT_DISPLAY, onlyNode });
    const list = element("list", { name: "fencing history", count: children.length }, children);
    session.print([
      multiLine(resultXml(`stonith_admin --history ${name}`, [list], { code: ExitCode.ok, message: "OK" })),
    ]);
    return;
  }
  if (quiet) {
    const records = state.status.fencing.filter(({ target }) => onlyNode === undefined || target === onlyNode);
    session.print(records.map(({ time }) => String(Math.floor(time / 1000))));
    return;
  }
  const options = { ...withFencingLevel(DEFAULT_DISPLAY, all ? 3 : 2), ...(onlyNode && { onlyNode }) };
  const [, ...lines] = fencingLines(buildStatusModel(state, Date.now()), options).map(plainText);
  return printCountedList(session, lines, "event", false);
}

async function printLastFencing(session: Session, name: string, quiet: boolean): Promise<void> {
  const state = await session.state();
  const node = requireNode(state, name);
  const record = lastConfirmedFencing(state.status.fencing, node);
  if (quiet) session.print([record ? String(Math.floor(record.time / 1000)) : "0"]);
  else session.print([`Node ${node} last fenced at: ${record ? formatDate(record.time) : "never"}`]);
}

// ---- fencing ----

type FenceTask = Extract<AdminTask, { kind: "fence" }>;

/** Fences without asking for confirmation, as Pacemaker's stonith_admin does. */
async function fence(session: Session, task: FenceTask, timeoutMs: number): Promise<void> {
  const state = await session.state();
  const node = requireNode(state, task.node);
  const lastFencing = lastConfirmedFencing(state.status.fencing, node);
  const { toleranceMs, delayMs, tag } = task.fencing;
  if (task.action !== "on" && lastFencing && Date.now() - lastFencing.time < toleranceMs) return;
  await setTimeout(timerDelay(delayMs));
  const record = await fenceNode(session, { node, action: task.action, timeoutMs, tag });
  if (record.state !== "succeeded") throw commandFailed(`${task.action} of ${node} failed: ${record.reason}`);
}
