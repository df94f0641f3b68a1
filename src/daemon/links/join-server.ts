/**
 * The member's side of `crm cluster join`.
 *
 * The joining node connects to the message port, with the secret of a join token as the TLS pre-shared key, and sends
 * its name and addresses. The DC decides (core/node/config/credentials.ts). The joining node receives the cluster key
 * only after the use of the token is on every member's disk. Before that, it asks for a test of each link
 * (`testJoinPath`).
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { type Credentials, type Keyring, knownKeys } from "../../core/cib/membership/credentials.js";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { type JoiningNode, membershipAfterJoin, unexpiredTokens } from "../../core/cluster/joining/admission.js";
import { isNodeName, type NodeName } from "../../core/model/names.js";
import type { Request, Response } from "../../core/protocol/client-api.js";
import {
  type JoinFrame,
  type JoinWelcome,
  PATH_TEST_INTERVAL_MS,
  PATH_TEST_TIMEOUT_MS,
  type PathTestResult,
} from "../../wire/codecs/join.js";
import { readFirstFrame } from "../../wire/first-frame.js";
import { checkProtocolVersion, type ProtocolVersion } from "../../wire/frames.js";
import { frame } from "../../wire/framing.js";
import { formatJoinToken } from "../../wire/join-token.js";
import { joinFrameCodec } from "../../wire/message-codecs.js";
import { isProbe } from "../../wire/probe-datagram.js";
import { keyId, type PskIdentity } from "../../wire/psk.js";
import { type Logger, RateLimitedLog } from "../log.js";
import { FailureBudget } from "./failure-budget.js";
import type { HeartbeatLinks } from "./heartbeat-links.js";
import type { ListenerHost } from "./psk-listener.js";

type ProbeLinks = Pick<HeartbeatLinks, "probeListeners" | "sendProbe">;

const REQUEST_LIMITS = { maxBytes: 1024, timeoutMs: 10_000 };
const MAX_CONNECTIONS_PER_TOKEN = 8;
/** Refusals are written to the journal. The limit keeps the holder of a used token from flooding it. */
const MAX_REFUSALS_PER_MINUTE = 10;
const SECRET_BYTES = 16;

export interface JoinServerSettings extends Pick<JoinWelcome, "cluster" | "tokenMs" | "port" | "linkMode"> {
  readonly self: NodeName;
}

export interface JoinServerHost {
  readonly membership: () => MembershipConfig;
  /** Returns the other members of the current view. */
  readonly onlinePeers: () => readonly NodeName[];
  readonly credentials: () => Credentials;
  readonly keyring: () => Keyring;
  readonly heartbeats: ProbeLinks;
  readonly request: (author: string, request: Request) => Promise<Response>;
}

type JoinResponse = Exclude<JoinFrame, { kind: "request" | "test" }>;

/** Returns a random token that points to this node. It is valid only after the cluster has recorded it. */
export function newToken(
  { cluster, self, port }: Pick<JoinServerSettings, "cluster" | "self" | "port">,
  { nodes }: MembershipConfig,
): string {
  return formatJoinToken({ cluster, secret: randomBytes(SECRET_BYTES), addresses: nodes[self]?.addresses ?? [], port });
}

export class JoinServer implements ListenerHost {
  /** By token id, so that abuse of one token does not affect the others. */
  private readonly quotas = new Map<string, { connections: number; readonly refusals: FailureBudget }>();
  private readonly limitedLog: RateLimitedLog;

  constructor(
    private readonly settings: JoinServerSettings,
    private readonly host: JoinServerHost,
    private readonly logger: Logger,
  ) {
    this.limitedLog = new RateLimitedLog(logger);
  }

  keyFor(identity: Pick<PskIdentity, "keyId">): Buffer | undefined {
    const token = unexpiredTokens(this.host.credentials().tokens, Date.now()).find(({ id }) => id === identity.keyId);
    return token && Buffer.from(token.secret, "hex");
  }

  /** Serves a connection that has proved a token's secret. Never rejects. */
  async accept(socket: TLSSocket, { keyId: id }: PskIdentity): Promise<void> {
    const remoteAddress = socket.remoteAddress ?? "";
    const quota = this.quotaFor(id);
    quota.connections += 1;
    try {
      if (quota.connections > MAX_CONNECTIONS_PER_TOKEN) throw new Error(`too many connections with join token ${id}`);
      const request = joinFrameCodec.decode(await readFirstFrame(socket, REQUEST_LIMITS));
      if (!request.ok) throw new Error(request.reason);
      if (request.value.kind === "test") return await this.test(socket, request.value);
      if (request.value.kind !== "request") throw new Error(`unexpected ${request.value.kind} frame`);
      const answer: JoinResponse = quota.refusals.isExhausted
        ? { kind: "refused", code: "failed", message: "too many failed attempts with this join token: wait a minute" }
        : await this.redeem(id, request.value, remoteAddress);
      if (answer.kind === "refused" && !["try-again", "not-connected"].includes(answer.code))
        quota.refusals.recordFailure();
      socket.write(frame(joinFrameCodec.encode(answer)));
      socket.destroySoon();
    } catch (error) {
      this.limitedLog.warn(
        remoteAddress,
        { from: remoteAddress },
        `dropped a join request from ${remoteAddress}: ${(error as Error).message}`,
      );
      socket.destroy();
    } finally {
      quota.connections -= 1;
    }
  }

  /** Resolves when the connection has closed, so that the quota of connections also limits the probes. */
  private async test(socket: TLSSocket, request: Extract<JoinFrame, { kind: "test" }>): Promise<void> {
    if (!isProbe(request.probe)) throw new Error("invalid probe");
    const closed = new Promise((resolve) => socket.once("close", resolve));
    const timeout = setTimeout(() => socket.destroy(), REQUEST_LIMITS.timeoutMs).unref();
    const versionError = checkProtocolVersion(request);
    const { nodes } = this.host.membership();
    const answer: JoinResponse =
      versionError === undefined
        ? {
            kind: "tested",
            peers: this.host.onlinePeers().flatMap((peer) => nodes[peer]?.addresses[request.link] ?? []),
            ...(await testJoinPath(this.host.heartbeats, socket, { ...request, port: this.settings.port })),
          }
        : { kind: "refused", code: "invalid", message: versionError };
    socket.resume().write(frame(joinFrameCodec.encode(answer)));
    await closed;
    clearTimeout(timeout);
  }

  private quotaFor(id: string) {
    for (const other of this.quotas.keys()) if (!this.keyFor({ keyId: other })) this.quotas.delete(other);
    return this.quotas.getOrInsertComputed(id, () => ({
      connections: 0,
      refusals: new FailureBudget(MAX_REFUSALS_PER_MINUTE, 60_000),
    }));
  }

  private async redeem(
    id: string,
    joiner: JoiningNode & ProtocolVersion,
    remoteAddress: string,
  ): Promise<JoinResponse> {
    const validationError = checkProtocolVersion(joiner) ?? checkJoiningNode(joiner, remoteAddress);
    if (validationError !== undefined) return { kind: "refused", code: "invalid", message: validationError };
    const { node, addresses } = joiner;
    const response = await this.host.request(`${node}@${remoteAddress}`, {
      kind: "change-credentials",
      change: { kind: "redeem-token", id, node, addresses },
      comment: `crm cluster join (join token ${id})`,
    });
    if (response.kind === "refused") return response;
    if (response.kind !== "done") throw new Error(`unexpected ${response.kind} response`);
    this.logger.info(
      { node, from: remoteAddress },
      `sent the cluster key to ${node} at ${remoteAddress} (join token ${id})`,
    );
    const { cluster, tokenMs, port, linkMode } = this.settings;
    const key = Buffer.from(this.host.keyring().current, "hex");
    const knownKeyIds = knownKeys(this.host.credentials().keys).map((knownKey) => keyId(Buffer.from(knownKey, "hex")));
    const membership = membershipAfterJoin(this.host.membership(), joiner);
    return { kind: "welcome", cluster, key, knownKeyIds, tokenMs, port, linkMode, membership };
  }
}

function checkJoiningNode({ node, addresses }: JoiningNode, remoteAddress: string): string | undefined {
  if (!isNodeName(node)) return `${JSON.stringify(node)} is not a valid node name: change the host name`;
  if (addresses.includes(remoteAddress)) return undefined;
  return `${node} states the address ${addresses.join(", ")} but connects from ${remoteAddress}: nodes must reach each other directly`;
}

/**
 * Returns whether UDP and TCP are open to the machine at the other end of `connection`, on the link that the connection
 * uses. This is the member's half of the test with which `crm cluster join` begins (client/join-path-test.ts). Probes
 * are sent until the connection closes, because that machine may still be waiting for one.
 */
async function testJoinPath(
  links: ProbeLinks,
  connection: Socket,
  { link, port, probe }: { readonly link: number; readonly port: number; readonly probe: Uint8Array },
): Promise<PathTestResult> {
  const { remoteAddress: host = "", localAddress } = connection;
  const send = () => links.sendProbe(link, host, probe);
  const sender = setInterval(
    () => (connection.destroyed ? clearInterval(sender) : send()),
    PATH_TEST_INTERVAL_MS,
  ).unref();
  send();

  const arrival = new AbortController();
  const listener = (datagram: Buffer) => datagram.equals(probe) && arrival.abort();
  links.probeListeners.add(listener);
  const socket = connect({ host, port, localAddress }).on("error", () => undefined);
  const [, isTcpOpen] = await Promise.all([
    delay(PATH_TEST_TIMEOUT_MS, undefined, { signal: arrival.signal }).catch(() => undefined),
    once(socket, "connect", { signal: AbortSignal.timeout(PATH_TEST_TIMEOUT_MS) }).then(
      () => true,
      () => false,
    ),
  ]);
  socket.destroy();
  links.probeListeners.delete(listener);
  return { isUdpOpen: arrival.signal.aborted, isTcpOpen };
}
