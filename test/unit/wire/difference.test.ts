import assert from "node:assert/strict";
import { test } from "node:test";
import { publicText } from "../../../src/core/model/public-text.js";
import type { Subject } from "../../../src/core/model/subject.js";
import { difference } from "../../../src/wire/codecs/difference.js";

const WORDS_OF_RELEASE: Readonly<Record<string, Subject>> = {
  "port 443": { kind: "port", protocol: "tcp", port: 443 },
  "UDP port 53": { kind: "port", protocol: "udp", port: 53 },
  "port 80 of 2001:2::1": { kind: "port", protocol: "tcp", port: 80, address: "2001:2::1" },
  "the clients": { kind: "clients" },
  "IPv6 clients in other networks": { kind: "clients", family: "IPv6" },
  "backend shop": { kind: "backend", id: "shop" },
  "site shop.test": { kind: "site", id: "shop.test" },
  "https://shop.test:443/": { kind: "site", id: "https://shop.test:443/" },
};

test("a node of 0.8.0 gets a subject in its own words, and can relay it without the typed field", () => {
  for (const [words, subject] of Object.entries(WORDS_OF_RELEASE)) {
    const sent = {
      kind: "sites",
      resource: "vip",
      subject,
      reason: publicText`x`,
      since: 1,
      isConfirmed: true,
    } as const;
    const { typedSubject, ...relayed } = difference.toWire(sent) as Record<string, unknown>;
    assert.ok(typedSubject);
    assert.equal(relayed.subject, words);
    assert.deepEqual(difference.fromWire(relayed), sent);
  }
});
