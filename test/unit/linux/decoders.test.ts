/** Malformed netlink input is refused with a RangeError. It never hangs a decoder or causes another error. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { AF_INET, AF_INET6 } from "../../../src/linux/inet.js";
import { ADDRESSES, setAddress } from "../../../src/linux/netlink/addresses.js";
import { TRANSLATED_CONNECTIONS } from "../../../src/linux/netlink/conntrack.js";
import { LINKS } from "../../../src/linux/netlink/links.js";
import { attribute, decodeMessages, encodeMessages, message } from "../../../src/linux/netlink/message.js";
import { NEIGHBOURS } from "../../../src/linux/netlink/neighbours.js";
import { counters, setKeys, tableNames } from "../../../src/linux/netlink/nftables.js";
import { RULES, routes } from "../../../src/linux/netlink/routes.js";
import { decodeError } from "../../../src/linux/netlink/socket.js";
import { tcpSockets } from "../../../src/linux/netlink/tcp-sockets.js";

/** Each decoder, with a header that gets the input past its first checks. */
const DECODERS: Readonly<Record<string, readonly [(payload: Buffer) => unknown, readonly number[]]>> = {
  datagram: [decodeMessages, [24, 0, 0, 0, ...Array(12).fill(0)]],
  error: [(payload) => decodeError({ type: 2, flags: 0x100, payload }), [255, 255, 255, 255, ...Array(16).fill(0)]],
  link: [LINKS.decode, Array(16).fill(0)],
  address: [ADDRESSES.decode, [AF_INET6, ...Array(7).fill(0)]],
  route: [routes(AF_INET, "unicast").decode, [AF_INET, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0]],
  rule: [RULES.decode, Array(12).fill(0)],
  neighbour: [NEIGHBOURS.decode, [AF_INET, ...Array(11).fill(0)]],
  socket: [tcpSockets(AF_INET6, { states: ["listening"] }).decode, [AF_INET6, 10, ...Array(70).fill(0)]],
  connection: [TRANSLATED_CONNECTIONS.decode, Array(4).fill(0)],
  table: [tableNames("inet").decode, Array(4).fill(0)],
  elements: [setKeys({ family: "inet", name: "t" }, "s").decode, Array(4).fill(0)],
  counter: [counters("t").decode, Array(4).fill(0)],
};

const bytes = (length?: number) =>
  fc.uint8Array({ minLength: length ?? 0, maxLength: length ?? 24 }).map((each) => Buffer.from(each));

/** Well-formed lists of nested attributes with arbitrary values. */
function attributes(depth: number): fc.Arbitrary<Buffer> {
  const value = fc.oneof(bytes(), bytes(4), bytes(16), ...(depth > 0 ? [attributes(depth - 1)] : []));
  const type = fc.oneof(fc.integer({ min: 1, max: 4 }), fc.nat(18));
  return fc
    .array(fc.tuple(type, value), { maxLength: 6 })
    .map((list) => Buffer.concat(list.map(([number, content]) => attribute(number, content))));
}

for (const [name, [decode, header]] of Object.entries(DECODERS)) {
  test(`the ${name} decoder accepts or refuses any input`, async () => {
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
    const property = fc.property(attributes(2), damage, fc.option(fc.nat()), (body, changes, cut) => {
      const input = Buffer.concat([Buffer.from(header), body]);
      for (const [position, byte] of changes) input[position % input.length] = byte;
      try {
        decode(input.subarray(0, cut === null ? undefined : cut % input.length));
      } catch (error) {
        assert.ok(error instanceof RangeError, String(error));
      }
    });
    await fc.assert(property, { numRuns: 400 });
  });
}

test("a datagram that is cut anywhere inside a message is refused", () => {
  const datagram = encodeMessages([message(1, 0, Buffer.alloc(8))], 1);
  for (let length = 1; length < datagram.length; length++)
    assert.throws(() => decodeMessages(datagram.subarray(0, length)), RangeError);
});

test("an encoded address decodes to the same one, in the kernel's spelling", () => {
  const { payload } = setAddress({ index: 7, address: "2001:2:0:0::A", prefix: 64 });
  const { index, address, prefix } = ADDRESSES.decode(payload) ?? {};
  assert.deepEqual([index, address, prefix], [7, "2001:2::a", 64]);
});
