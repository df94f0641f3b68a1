/**
 * The client side of the join protocol. daemon/links/join-server.ts describes the protocol and its security.
 *
 * A join is idempotent: after an interruption, the same request gets the same response.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, type TLSSocket } from "node:tls";
import { type JoiningNode, NEW_TOKEN_HINT } from "../core/cluster/joining/admission.js";
import type { JoinFrame, JoinToken } from "../wire/codecs/join.js";
import { readFirstFrame } from "../wire/first-frame.js";
import { PROTOCOL } from "../wire/frames.js";
import { frame } from "../wire/framing.js";
import { joinFrameCodec } from "../wire/message-codecs.js";
import { JOINING_NODE_NAME, pskClientAs } from "../wire/psk.js";

export type { JoinToken, JoinWelcome } from "../wire/codecs/join.js";
export { parseJoinToken } from "../wire/join-token.js";
export { keyId } from "../wire/psk.js";

const CONNECT_TIMEOUT_MS = 3000;
/** The timeout is long because the member responds only after all members have stored the new node. */
const RESPONSE_LIMITS = { maxBytes: 1024 * 1024, timeoutMs: 30_000 };

export type JoinResponse = Extract<JoinFrame, { kind: "welcome" | "refused" }>;

/** No connection to the member that issued the token could be established. */
export class MemberUnreachable extends Error {}

/**
 * Tries each address of the member that issued the token, and returns the first response, which may be a refusal.
 * Throws MemberUnreachable if no connection can be made.
 */
export async function requestJoin(token: JoinToken, joiningNode: JoiningNode): Promise<JoinResponse> {
  const errors: string[] = [];
  for (const [link, address] of token.addresses.entries()) {
    const localAddress = joiningNode.addresses[link];
    const socket =
      localAddress === undefined
        ? undefined
        : await connectToMember(token, address, localAddress).catch((error: Error) => {
            errors.push(`${address}: ${error.message}`);
          });
    if (socket) return sendJoinRequest(socket, joiningNode);
  }
  throw new MemberUnreachable(`cannot join ${token.cluster}: ${errors.join("; ")}`);
}

/** Returns the source address that the kernel would use for each of the member's addresses. Sends no packets. */
export function findSourceAddresses({ addresses, port }: Pick<JoinToken, "addresses" | "port">): Promise<string[]> {
  return Promise.all(addresses.map((address) => findSourceAddress(address, port)));
}

async function findSourceAddress(address: string, port: number): Promise<string> {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  try {
    socket.connect(port, address);
    await once(socket, "connect");
    return socket.address().address;
  } catch (error) {
    throw new MemberUnreachable(`no route to ${address}: ${(error as Error).message}`);
  } finally {
    socket.close();
  }
}

export function connectToMember(token: JoinToken, host: string, localAddress: string): Promise<TLSSocket> {
  const options = {
    ...pskClientAs(token.cluster, JOINING_NODE_NAME, token.secret),
    host,
    port: token.port,
    localAddress,
  };
  return new Promise((resolve, reject) => {
    const socket = connect(options);
    const timeout = setTimeout(() => socket.destroy(new Error("connection timed out")), CONNECT_TIMEOUT_MS);
    socket.once("secureConnect", () => {
      clearTimeout(timeout);
      resolve(socket);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      clearTimeout(timeout);
      const rejectionMessage = `the join token is unknown, expired or revoked (${NEW_TOKEN_HINT})`;
      reject(
        error.code?.startsWith("ERR_SSL_")
          ? new Error(rejectionMessage)
          : new Error(
              `${error.message}; check that quorated runs there, and that the firewalls allow TCP port ${token.port}`,
            ),
      );
    });
  });
}

/** Sends one frame and returns the answer. Rejects if none arrives or it is malformed. */
export async function exchangeFrames(socket: TLSSocket, request: JoinFrame): Promise<JoinFrame> {
  socket.write(frame(joinFrameCodec.encode(request)));
  const response = joinFrameCodec.decode(await readFirstFrame(socket, RESPONSE_LIMITS));
  if (!response.ok) throw new Error(response.reason);
  return response.value;
}

async function sendJoinRequest(socket: TLSSocket, joiningNode: JoiningNode): Promise<JoinResponse> {
  try {
    const response = await exchangeFrames(socket, { kind: "request", ...PROTOCOL, ...joiningNode });
    if (response.kind !== "welcome" && response.kind !== "refused")
      throw new Error(`unexpected ${response.kind} frame`);
    return response;
  } catch (error) {
    const message = `the member at ${socket.remoteAddress} did not respond: ${(error as Error).message}`;
    return { kind: "refused", code: "outcome-unknown", message };
  } finally {
    socket.destroy();
  }
}
