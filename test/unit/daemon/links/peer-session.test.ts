/** Resuming a session when the peer has restarted or a hello is stale. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PeerSession } from "../../../../src/daemon/links/peer-session.js";

const HELLO = Buffer.from("hello");

/** Exchanges hellos. The dialer sends first, without knowing which incarnation will answer. */
function connect(dialer: PeerSession, acceptor: PeerSession): readonly (string | undefined)[] {
  const { stream, ...position } = dialer.position();
  const acceptorError = acceptor.resume({ stream, ...position }, acceptor.outgoing.stream);
  return [acceptorError, acceptorError === undefined ? dialer.resume(acceptor.position(), stream) : undefined];
}

/** Delivers and acknowledges all pending messages. */
function deliver(from: PeerSession, to: PeerSession): readonly string[] {
  const arrivals: string[] = [];
  for (let next = from.outgoing.after(0); next; next = from.outgoing.after(next.number)) {
    arrivals.push(to.recordArrival(next.number));
  }
  from.outgoing.acknowledge(to.receivedUpTo);
  return arrivals;
}

test("a connection is refused if a peer restart invalidates the announced stream", () => {
  const dialer = new PeerSession(100);
  const first = new PeerSession(200);
  assert.deepEqual(connect(dialer, first), [undefined, undefined]);
  dialer.outgoing.push(HELLO);
  assert.deepEqual(deliver(dialer, first), ["new"]);

  const second = new PeerSession(300);
  assert.deepEqual(connect(dialer, second), [undefined, "stream-restarted"]);
  assert.deepEqual(connect(dialer, second), [undefined, undefined]);
  dialer.outgoing.push(HELLO);
  assert.deepEqual(deliver(dialer, second), ["new"]);

  assert.deepEqual(connect(dialer, second), [undefined, undefined]);
  dialer.outgoing.push(HELLO);
  assert.deepEqual(deliver(dialer, second), ["new"], "a new connection resumes where the last one stopped");
});

test("a delayed hello does not revive an old stream", () => {
  const one = new PeerSession(100);
  const other = new PeerSession(200);
  connect(one, other);
  const late = one.position();
  one.outgoing.restart();
  connect(one, other);
  assert.equal(other.resume(late, other.outgoing.stream), "old-stream");
});
