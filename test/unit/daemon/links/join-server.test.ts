/** The join protocol over real TLS, with valid, expired, corrupted and stolen tokens. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { connect } from "node:tls";
import { type JoinToken, parseJoinToken, requestJoin } from "../../../../src/client/join-client.js";
import { findBlockedPorts } from "../../../../src/client/join-path-test.js";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../../../src/core/cib/membership/membership-config.js";
import type { Request, Response } from "../../../../src/core/protocol/client-api.js";
import { HeartbeatLinks } from "../../../../src/daemon/links/heartbeat-links.js";
import { JoinServer, type JoinServerHost, newToken } from "../../../../src/daemon/links/join-server.js";
import { PeerLinks } from "../../../../src/daemon/links/peer-links.js";
import { PROTOCOL } from "../../../../src/wire/frames.js";
import { frame } from "../../../../src/wire/framing.js";
import { formatJoinToken } from "../../../../src/wire/join-token.js";
import { joinFrameCodec } from "../../../../src/wire/message-codecs.js";
import { JOINING_NODE_NAME, keyId, pskClientAs } from "../../../../src/wire/psk.js";
import { logLines } from "../log-lines.js";
import { freePort } from "../loopback.js";

const lb2 = { node: "lb2", addresses: ["127.0.0.2"] };

const KEY = randomBytes(32);

/** A member that has recorded one token. The DC answers every request with `response`. A second member shares `first`. */
async function startMember(
  context: TestContext,
  response: Response = { kind: "done", message: "" },
  first?: JoinToken,
) {
  const [self, port] = first ? ["lb3", first.port] : ["lb1", await freePort()];
  const settings = { cluster: "web", self, port, tokenMs: 1000, linkMode: "passive" } as const;
  const membership: MembershipConfig = {
    nodes: { lb1: { id: 1, addresses: ["127.0.0.1"], votes: 1 }, lb3: { id: 3, addresses: ["127.0.0.3"], votes: 1 } },
    quorum: DEFAULT_QUORUM,
  };
  const token = first ?? parseJoinToken(newToken(settings, membership));
  assert.ok(token);
  const secret = Buffer.from(token.secret).toString("hex");
  const record = {
    id: keyId(token.secret),
    secret,
    author: "root",
    created: 0,
    expires: Number.MAX_SAFE_INTEGER,
    maxUses: 1,
    usedBy: [],
    pending: [],
  };
  const requests: Request[] = [];
  const { logger, lines } = logLines();
  const heartbeatSettings = { ...settings, clusterKey: KEY, incarnation: 1, nodes: membership.nodes };
  const heartbeats = await HeartbeatLinks.open(heartbeatSettings, logger, () => assert.fail("a heartbeat"));
  context.after(() => heartbeats.close());
  const onlinePeers: string[] = [];
  const host: JoinServerHost = {
    onlinePeers: () => onlinePeers,
    heartbeats,
    membership: () => membership,
    credentials: () => ({ tokens: [record], rotationRequested: false, excluded: [] }),
    keyring: () => ({ current: KEY.toString("hex") }),
    request: async (_author, request) => {
      requests.push(request);
      return response;
    },
  };
  const joinServer = new JoinServer(settings, host, logger);
  const linkSettings = {
    ...settings,
    clusterKey: KEY,
    incarnation: 1,
    mode: "passive",
    nodes: membership.nodes,
    joinServer,
  } as const;
  const links = await PeerLinks.open(
    linkSettings,
    logger,
    () => assert.fail("a message"),
    () => undefined,
  );
  context.after(() => links.close());
  const dial = (name: string) =>
    connect({ ...pskClientAs("web", name, token.secret), host: "127.0.0.1", port: token.port });
  return { token, record, requests, lines, dial, heartbeats, onlinePeers };
}

test("a machine gets the key when the DC has redeemed its token", async (context) => {
  const { token, record, requests } = await startMember(context);
  const answer = await requestJoin(token, lb2);
  assert.ok(answer.kind === "welcome", JSON.stringify(answer));
  assert.deepEqual(Buffer.from(answer.key), KEY);
  assert.deepEqual(
    requests.map((request) => "change" in request && request.change),
    [{ kind: "redeem-token", id: record.id, ...lb2 }],
  );
});

test("the path test passes on an open network, and leaves the ports free and the token unused", async (context) => {
  const { token, requests, heartbeats } = await startMember(context);
  const sendProbe = context.mock.method(heartbeats, "sendProbe");
  assert.deepEqual(await findBlockedPorts(token, lb2.addresses), []);
  const sent = sendProbe.mock.callCount();
  assert.deepEqual(await findBlockedPorts(token, lb2.addresses), []);
  assert.ok(sent > 0 && sendProbe.mock.callCount() > sent);
  assert.deepEqual(requests, []);
});

test("the path test names each direction in which UDP is blocked", async (context) => {
  const deaf = await startMember(context);
  const mute = await startMember(context);
  context.mock.method(deaf.heartbeats.probeListeners, "add", () => deaf.heartbeats.probeListeners);
  context.mock.method(mute.heartbeats, "sendProbe", () => undefined);
  assert.deepEqual(await Promise.all([deaf, mute].map(({ token }) => findBlockedPorts(token, lb2.addresses))), [
    [`UDP port ${deaf.token.port} from 127.0.0.2 to 127.0.0.1 is blocked`],
    [`UDP port ${mute.token.port} from 127.0.0.1 to 127.0.0.2 is blocked`],
  ]);
});

test("the path test includes the other online members", async (context) => {
  const { token, onlinePeers } = await startMember(context);
  onlinePeers.push("lb3");
  assert.match(String(await findBlockedPorts(token, lb2.addresses)), /^127.0.0.3: .*allow TCP port/);
  const other = await startMember(context, undefined, token);
  assert.deepEqual(await findBlockedPorts(token, lb2.addresses), []);
  context.mock.method(other.heartbeats, "sendProbe", () => undefined);
  assert.deepEqual(await findBlockedPorts(token, lb2.addresses), [
    `UDP port ${token.port} from 127.0.0.3 to 127.0.0.2 is blocked`,
  ]);
});

test("refusals are passed on, but repeated attempts stop reaching the DC", async (context) => {
  const refusal = { kind: "refused", code: "not-permitted", message: "used" } as const;
  const { token, requests } = await startMember(context, refusal);
  assert.deepEqual(await requestJoin(token, lb2), refusal);
  for (let attempt = 0; attempt < 12; attempt++) await requestJoin(token, lb2);
  assert.equal(requests.length, 10);
});

test("unrecorded and expired tokens fail the handshake, and so does a token used as a node's key", async (context) => {
  const { token, record, requests, dial } = await startMember(context);
  await assert.rejects(once(dial("lb1"), "secureConnect"));
  for (const change of [{ secret: randomBytes(16) }, { cluster: "other" }]) {
    await assert.rejects(requestJoin({ ...token, ...change }, lb2), /unknown, expired or revoked/);
  }
  record.expires = 1;
  await assert.rejects(requestJoin(token, lb2), /unknown, expired or revoked/);
  assert.deepEqual(requests, []);
});

test("malformed requests, bad names and foreign addresses do not reach the DC", async (context) => {
  const { requests, lines, dial } = await startMember(context);
  const send = (bytes: Uint8Array) => {
    const socket = dial(JOINING_NODE_NAME);
    socket.write(frame(bytes));
    return socket.toArray().then(String, () => "");
  };
  const joinAs = (node: string) => send(joinFrameCodec.encode({ kind: "request", ...PROTOCOL, ...lb2, node }));
  assert.match(await joinAs("lb2"), /states the address 127.0.0.2 but connects from 127.0.0.1/);
  assert.match(await joinAs("a\nb"), /not a valid node name/);
  assert.equal(await send(Buffer.from([1, 2, 3])), "");
  await lines.until(({ msg }) => msg.startsWith("dropped a join request"));
  assert.deepEqual(requests, []);
});

test("a token round-trips through text, and corrupted text is rejected", () => {
  const token = {
    cluster: "web",
    secret: randomBytes(16),
    addresses: ["198.18.0.1", "fd00::1"],
    port: 5405,
  };
  const text = formatJoinToken(token);
  assert.match(text, /^[\w-]+$/);
  const read = parseJoinToken(text);
  assert.deepEqual({ ...read, secret: Buffer.from(read?.secret ?? []) }, token);
  const corrupted = [
    text.slice(1),
    text.slice(0, -2),
    text.replace(/.{3}$/, "AAA"),
    `${text}AAAA`,
    "",
    "x",
    " ",
    "\0",
    "a".repeat(1e6),
  ];
  for (const wrong of corrupted) assert.equal(parseJoinToken(wrong), undefined, wrong.slice(0, 80));
});
