/**
 * A fake daemon for command tests. It serves a given cluster state, records requests and returns canned responses.
 */

import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { narrowState } from "../../../src/core/client/state-scope.js";
import { plannedActivity } from "../../../src/core/protocol/activity.js";
import type { ClusterState, Request, Response } from "../../../src/core/protocol/client-api.js";
import type { ClientFrame } from "../../../src/wire/frames.js";
import { FrameReader, frame } from "../../../src/wire/framing.js";
import { clientFrameCodec, serverFrameCodec } from "../../../src/wire/message-codecs.js";

export type Responder = (request: Request) => Response;

export interface CannedDaemon {
  readonly socket: string;
  /** The requests, without their random ids. Reading, refreshing and confirming the state is not recorded. */
  readonly requests: readonly Request[];
  /** Replaces the state, and sends it to the clients that watch it. */
  publish(state: ClusterState): void;
  close(): Promise<void>;
}

export async function cannedDaemon(
  initial: ClusterState,
  responder: Responder = () => doneResponse(""),
): Promise<CannedDaemon> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-cli-"));
  const socket = join(directory, "quorated.sock");
  const requests: Request[] = [];
  const connections = new Set<Socket>();
  const watches: (() => void)[] = [];
  let state = initial;
  const server = createServer((connection) => {
    connections.add(connection);
    serve(connection, (received) => {
      if (received.kind === "watch")
        watches.push(() => connection.write(frame(serverFrameCodec.encode({ kind: "state", id: received.id, state }))));
      return respond(received, state, responder, requests);
    });
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  const close = async () => {
    for (const connection of connections) connection.destroy();
    await new Promise((resolve) => server.close(resolve));
    await rm(directory, { recursive: true, force: true });
  };
  const publish = (next: ClusterState) => {
    state = next;
    for (const send of watches) send();
  };
  return { socket, requests, publish, close };
}

export function doneResponse(message: string): Response {
  return { kind: "done", message };
}

function serve(connection: Socket, respond: (frame: ClientFrame) => Uint8Array | undefined): void {
  const reader = new FrameReader();
  connection.on("error", () => connection.destroy());
  connection.on("data", (chunk: Buffer) => {
    reader.push(chunk);
    for (let bytes = reader.next(); bytes; bytes = reader.next()) {
      const decoded = clientFrameCodec.decode(bytes);
      const reply = decoded.ok ? respond(decoded.value) : undefined;
      if (reply) connection.write(frame(reply));
    }
  });
}

function respond(
  frame: ClientFrame,
  state: ClusterState,
  responder: Responder,
  requests: Request[],
): Uint8Array | undefined {
  switch (frame.kind) {
    case "hello":
      return undefined;
    case "watch":
      return serverFrameCodec.encode({ kind: "state", id: frame.id, state });
    case "generate-token":
      return serverFrameCodec.encode({ kind: "response", id: frame.id, response: doneResponse("a-token") });
    case "request": {
      const { attempt: _, ...request } = frame.request;
      if (request.kind === "get-activity") {
        const response = {
          kind: "activity",
          ...plannedActivity(state.status, state.activity || undefined, []),
        } as const;
        return serverFrameCodec.encode({ kind: "response", id: frame.id, response });
      }
      if (request.kind === "check-resource") {
        const response = { kind: "operation", timedOut: false, rc: 0, reason: "" } as const;
        return serverFrameCodec.encode({ kind: "response", id: frame.id, response });
      }
      if (["check-readiness", "compare-standbys", "read-node-file"].includes(request.kind) || request.validateOnly)
        return serverFrameCodec.encode({ kind: "response", id: frame.id, response: doneResponse("") });
      if (request.kind !== "get-state" && request.kind !== "confirm-configuration") requests.push(request);
      const shown = frame.scope ? narrowState(state, frame.scope) : state;
      const response =
        frame.request.kind === "get-state" ? { kind: "state" as const, state: shown } : responder(frame.request);
      return serverFrameCodec.encode({ kind: "response", id: frame.id, response });
    }
  }
}
