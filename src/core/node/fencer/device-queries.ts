/**
 * Runs a fence agent's monitor, list or status action on this node for a local client. No node is fenced. The result of
 * a monitor goes to the status, among the machine's facts.
 */
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import type { ResourceId } from "../../model/names.js";
import type { RequestOf, Response } from "../../protocol/client-api.js";
import type { FenceAgentResult } from "../../resources/fencing/agent-call.js";
import { buildAgentSpec } from "../../resources/fencing/agent-spec.js";
import { fenceDevices } from "../../resources/fencing/device.js";
import { deviceProblemCause, enabledDevicesOf } from "../../resources/fencing/plan.js";
import { selectTarget } from "../../resources/fencing/target-parameters.js";
import { isValidAnswer } from "../../resources/fencing/targets.js";
import { newestRevision } from "../context/queries.js";
import { observeMachineFacts } from "./machine-facts.js";
import type { StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

type DeviceQueryRequest = RequestOf<"query-device">;

export function queryDevice(context: StepContext, id: number, { device: name, query, node }: DeviceQueryRequest): void {
  const configuration = withSecretValues(newestRevision(context.state));
  const device = fenceDevices(configuration, context.state.status).find((each) => each.id === name);
  if (!device) {
    context.reply(id, {
      kind: "refused",
      code: "no-such-object",
      message: `fence device '${name}' not found; list the devices with: stonith_admin --list-registered`,
    });
    return;
  }
  if (query === "status" && node === undefined) {
    context.reply(id, { kind: "refused", code: "invalid", message: "a status query needs a node name" });
    return;
  }
  if (query === "status" && node !== undefined && selectTarget(device, node).kind === "ambiguous") {
    const message = deviceProblemCause(name, node, "ambiguous-target").text;
    context.reply(id, { kind: "refused", code: "failed", message });
    return;
  }
  const correlationId = context.allocateCorrelationId();
  setFencerState(context, {
    deviceQueries: { ...context.state.fencer.deviceQueries, [correlationId]: { id, device: name, query } },
  });
  context.emit({
    kind: "run-fence-agent",
    correlationId,
    run: buildAgentSpec(device, query, configuration, node),
  });
}

/** Replies to the client. Does nothing if the finished agent run was not a device query. */
export function handleDeviceQueryResult(context: StepContext, correlationId: number, result: FenceAgentResult): void {
  const { [correlationId]: pending, ...others } = context.state.fencer.deviceQueries;
  if (!pending) return;
  setFencerState(context, { deviceQueries: others });
  if (pending.query === "monitor") recordResponse(context, pending.device, !isValidAnswer("list", result));
  context.reply(pending.id, buildResponse(pending.query, result));
}

function recordResponse(context: StepContext, device: ResourceId, hasFailed: boolean): void {
  const { settings, fencer, membershipConfig } = context.state;
  const { configuration } = newestRevision(context.state);
  const others = Object.keys(membershipConfig.nodes).filter((node) => node !== settings.self);
  const devices = others.flatMap((node) => enabledDevicesOf(configuration, node));
  // A server often cannot reach its own BMC, and never uses it.
  if (!devices.includes(device)) return;
  const { facts } = fencer.machine;
  const kept = (facts.deviceResponses ?? []).filter((each) => each.device !== device && devices.includes(each.device));
  observeMachineFacts(context, { ...facts, deviceResponses: [...kept, { device, hasFailed, time: context.now.wall }] });
}

function buildResponse(query: DeviceQueryRequest["query"], result: FenceAgentResult): Response {
  if (!isValidAnswer(query === "status" ? "status" : "list", result))
    return { kind: "refused", code: "failed", message: result.exitReason || `exit code ${result.rc}` };
  const power = result.rc === 0 ? "on" : "off";
  const messages = { monitor: "", list: result.output.trim(), status: power };
  return { kind: "done", message: messages[query] };
}
