/** Runs the etcd quorum device (core/cluster/witness/etcd) on this node's connection to etcd. */
import type { EtcdOptions } from "../../cib/membership/membership-config.js";
import { quorumDirectory } from "../../cluster/etcd/keys.js";
import type { EtcdResult } from "../../cluster/etcd/messages.js";
import type { WitnessClientInput } from "../../cluster/witness/client.js";
import { type EtcdDeviceInput, stepEtcdDevice } from "../../cluster/witness/etcd/device.js";
import type { WitnessRequest } from "../../cluster/witness/messages.js";
import { findEtcdObstacle, isAwaitingRegistration, sendEtcdRequest } from "../etcd/connection.js";
import type { StepContext } from "./state.js";
import { setQuorumState } from "./writer.js";

/** Returns the outcome if the request fails at once. */
export function askEtcdDevice(context: StepContext, request: WitnessRequest): WitnessClientInput | undefined {
  const { options } = context.state.etcd;
  const reason = findEtcdObstacle(context.state);
  const withheld = isAwaitingRegistration(context.state) ? request : undefined;
  setQuorumState(context, { etcdDevice: { ...context.state.quorum.etcdDevice, withheld } });
  if (withheld) return undefined;
  if (reason !== undefined) return { kind: "failed", number: request.number, reason };
  return options && driveDevice(context, options, { kind: "request", request });
}

/** Returns the outcome of a witness request if the result completes one. */
export function continueEtcdDevice(
  context: StepContext,
  correlationId: number,
  result: EtcdResult,
): WitnessClientInput | undefined {
  const { etcd } = context.state;
  const { etcdDevice, witness } = context.state.quorum;
  const { votes, presence } = etcdDevice.awaited;
  if (etcdDevice.withheld && correlationId !== presence) return askEtcdDevice(context, etcdDevice.withheld);
  if (!etcd.options || (correlationId !== votes && correlationId !== presence)) return undefined;
  if (correlationId === presence)
    return driveDevice(context, etcd.options, { kind: "finished", channel: "presence", result });
  // A later request may have failed without reaching the device.
  if (etcdDevice.state.query?.request.number !== witness.inFlight?.number) return undefined;
  return driveDevice(context, etcd.options, { kind: "finished", channel: "votes", result });
}

function driveDevice(
  context: StepContext,
  options: EtcdOptions,
  input: EtcdDeviceInput,
): WitnessClientInput | undefined {
  const { etcdDevice } = context.state.quorum;
  const { settings, timing } = context.state;
  const environment = {
    self: context.self,
    directory: quorumDirectory(settings.cluster, options.clusterId),
    minTokenMs: timing.minMs,
    maxTokenMs: timing.maxMs,
    peers: context.state.leases.acks.peers,
  };
  const { state, effects } = stepEtcdDevice(etcdDevice.state, input, environment, context.now.mono);
  const awaited = { ...etcdDevice.awaited };
  let outcome: WitnessClientInput | undefined;
  for (const effect of effects) {
    if (effect.kind === "outcome") outcome = effect.outcome;
    else awaited[effect.channel] = sendEtcdRequest(context, effect.request, effect.timeoutMs);
  }
  setQuorumState(context, { etcdDevice: { ...etcdDevice, state, awaited } });
  return outcome;
}
