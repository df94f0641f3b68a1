/**
 * The client side of the join protocol. daemon/links/join-server.ts describes the protocol and its security.
 *
 * A join is idempotent: after an interruption, the same request gets the same response.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, type TLSSocket } from "node:tls";
import type { JoiningNode } from "../core/joining/admission.js";
import { NEW_TOKEN_HINT } from "../core/joining/tokens.js";
import type { JoinFrame, JoinToken } from "../wire/codecs/join.js";
import { firstFrame } from "../wire/first-frame.js";
import { PROTOCOL } from "../wire/frames.js";
import { frame } from "../wire/framing.js";
import { joinFrameCodec } from "../wire/message-codecs.js";
import { GUEST, pskClientAs } from "../wire/psk.js";

export type { JoinToken, Welcome } from "../wire/codecs/join.js";
export { readJoinToken } from "../wire/join-token.js";
export { keyId } from "../wire/psk.js";

const CONNECT_MS = 3000;
/** The timeout is long because the member responds only after all members have stored the new node. */
const ANSWER = { sizeBytes: 1024 * 1024, withinMs: 30_000 };

export type JoinAnswer = Exclude<JoinFrame, { kind: "request" }>;

export class NoMember extends Error {}

/**
 * Tries each address of the member that issued the token, and returns the first response, which may be a refusal.
 * Throws MemberUnreachable if no connection can be made.
 */
export async function askToJoin(token: JoinToken, guest: JoiningNode): Promise<JoinAnswer> {
  const troubles: string[] = [];
  for (const [link, address] of token.addresses.entries()) {
    const from = guest.addresses[link];
    const socket =
      from === undefined
        ? undefined
        : await call(token, address, from).catch((error: Error) => {
            troubles.push(`${address}: ${error.message}`);
          });
    if (socket) return ask(socket, guest);
  }
  throw new NoMember(`cannot join ${token.cluster}: ${troubles.join("; ")}`);
}

/** Returns the source address that the kernel would use for each of the member's addresses. Sends no packets. */
export function ownAddressesTowards({ addresses, port }: Pick<JoinToken, "addresses" | "port">): Promise<string[]> {
  return Promise.all(addresses.map((address) => ownAddressTowards(address, port)));
}

async function ownAddressTowards(address: string, port: number): Promise<string> {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  try {
    socket.connect(port, address);
    await once(socket, "connect");
    return socket.address().address;
  } catch (error) {
    throw new NoMember(`this machine has no way to ${address}: ${(error as Error).message}`);
  } finally {
    socket.close();
  }
}

function call(token: JoinToken, host: string, localAddress: string): Promise<TLSSocket> {
  const options = { ...pskClientAs(token.cluster, GUEST, token.secret), host, port: token.port, localAddress };
  return new Promise((resolve, reject) => {
    const socket = connect(options);
    const timeout = setTimeout(() => socket.destroy(new Error("no answer")), CONNECT_MS);
    socket.once("secureConnect", () => {
      clearTimeout(timeout);
      resolve(socket);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      clearTimeout(timeout);
      const rejected = `the token is unknown, expired or revoked (${NEW_TOKEN_HINT})`;
      reject(error.code?.startsWith("ERR_SSL_") ? new Error(rejected) : error);
    });
  });
}

async function ask(socket: TLSSocket, guest: JoiningNode): Promise<JoinAnswer> {
  try {
    socket.write(frame(joinFrameCodec.encode({ kind: "request", ...PROTOCOL, ...guest })));
    const answer = joinFrameCodec.decode(await firstFrame(socket, ANSWER));
    if (!answer.ok) throw new Error(answer.reason);
    if (answer.value.kind === "request") throw new Error("it asks instead of answering");
    return answer.value;
  } catch (error) {
    const message = `the member at ${socket.remoteAddress} gave no answer: ${(error as Error).message}`;
    return { kind: "refused", code: "outcome-unknown", message };
  } finally {
    socket.destroy();
  }
}
