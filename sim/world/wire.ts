/** The production codec inside the simulator: a receiver gets what it would decode from the sender's bytes. */

import type { WitnessRequest, WitnessResponse } from "../../src/core/cluster/witness/messages.js";
import type { Request, Response } from "../../src/core/protocol/client-api.js";
import {
  clientFrameCodec,
  type MessageCodec,
  serverFrameCodec,
  witnessFrameCodec,
} from "../../src/wire/message-codecs.js";
import { Violation } from "../checks/violation.js";

/** Encodes and decodes a value. Throws a Violation if the receiver would reject it. */
export function transmit<T>(codec: MessageCodec<T>, value: T): T {
  const decoded = codec.decode(codec.encode(value));
  if (!decoded.ok) throw new Violation("a message could not be decoded", { reason: decoded.reason, value });
  return decoded.value;
}

export function transmitRequest(request: Request): Request {
  const frame = { kind: "request", id: 1, request } as const;
  return (transmit(clientFrameCodec, frame) as typeof frame).request;
}

export function transmitResponse(response: Response): Response {
  const frame = { kind: "response", id: 1, response } as const;
  return (transmit(serverFrameCodec, frame) as typeof frame).response;
}

export function transmitWitnessRequest(request: WitnessRequest): WitnessRequest {
  return transmit(witnessFrameCodec, { kind: "request", ...request }) as WitnessRequest;
}

export function transmitWitnessResponse(response: WitnessResponse): WitnessResponse {
  return transmit(witnessFrameCodec, { kind: "response", ...response }) as WitnessResponse;
}
