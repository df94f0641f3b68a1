/**
 * Runs a fence agent's monitor, list or status action on this node for a local client. No node is fenced, and the DC is
 * not involved.
 */
import { withSecretValues } from "../../cib/secret-values.js";
import type { FenceAgentResult } from "../../fencing/agent-call.js";
import { buildAgentSpec, fenceDevices } from "../../fencing/device.js";
import { devicePort, isValidAnswer } from "../../fencing/targets.js";
import type { Request, Response } from "../../protocol/client-api.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { setFencerState } from "./writer.js";

type Asked = Extract<Request, { kind: "query-device" }>;

export function askDevice(context: StepContext, id: number, { device: name, query: question, node }: Asked): void {
  const configuration = withSecretValues(newestRevision(context.state));
  const device = fenceDevices(configuration).find((each) => each.id === name);
  if (!device) {
    context.reply(id, { kind: "refused", code: "no-such-object", message: `there is no fence device '${name}'` });
    return;
  }
  if (question === "status" && node === undefined) {
    context.reply(id, { kind: "refused", code: "invalid", message: "status of which node?" });
    return;
  }
  const ticket = context.allocateCorrelationId();
  setFencerState(context, { deviceQueries: { ...context.state.deviceQueries, [ticket]: { id, question } } });
  const about = node === undefined ? undefined : { node, port: devicePort(device, node) };
  context.emit({
    kind: "run-fence-agent",
    correlationId: ticket,
    run: buildAgentSpec(device, question, configuration, about),
  });
}

/** Replies to the client. Returns false if the finished agent run was not a device query. */
export function deviceAnswered(context: StepContext, ticket: number, result: FenceAgentResult): boolean {
  const { [ticket]: asked, ...others } = context.state.deviceQueries;
  if (!asked) return false;
  setFencerState(context, { deviceQueries: others });
  context.reply(asked.id, responseTo(asked.question, result));
  return true;
}

function responseTo(question: Asked["query"], result: FenceAgentResult): Response {
  if (!isValidAnswer(question === "status" ? "status" : "list", result)) {
    return { kind: "refused", code: "failed", message: result.exitReason || `exit code ${result.rc}` };
  }
  const power = result.rc === 0 ? "on" : "off";
  const messages = { monitor: "", list: result.output.trim(), status: power };
  return { kind: "done", message: messages[question] };
}
