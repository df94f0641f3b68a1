import assert from "node:assert/strict";
import { test } from "node:test";
import { TOKEN } from "../../../../../src/cli/crm/cluster/token.js";
import type { Invocation } from "../../../../../src/cli/crm/command.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { keyId } from "../../../../../src/client/join-client.js";
import type { RequestOf } from "../../../../../src/core/protocol/client-api.js";
import { formatJoinToken } from "../../../../../src/wire/join-token.js";

const SECRET = Buffer.alloc(32, 7);
const ENCODED = formatJoinToken({ cluster: "web", secret: SECRET, addresses: ["198.18.0.1"], port: 5405 });

async function requestOf(args: readonly string[], options: Invocation["options"] = {}) {
  const requests: RequestOf<"change-credentials">[] = [];
  const session = {
    generateJoinToken: async () => ENCODED,
    request: async (request: RequestOf<"change-credentials">) => requests.push(request),
    print: () => undefined,
    info: () => undefined,
  } as unknown as Session;
  await TOKEN.run({ args, options, session, line: `crm cluster token ${args.join(" ")}` });
  assert.equal(requests.length, 1);
  return requests[0];
}

test("a join token admits one machine for an hour, unless the options say otherwise", async () => {
  for (const [options, ttlMs, maxUses] of [
    [{}, 3_600_000, 1],
    [{ ttl: "10min" }, 600_000, 1],
    [{ uses: "3" }, 3_600_000, 3],
  ] as const) {
    const expected = { kind: "create-token", id: keyId(SECRET), secret: SECRET.toString("hex"), ttlMs, maxUses };
    assert.deepEqual((await requestOf([], options))?.change, expected);
  }
});

test("a token can be revoked by its text, which stays out of the history", async () => {
  const request = await requestOf(["revoke", ENCODED]);
  assert.deepEqual(request?.change, { kind: "revoke-token", id: keyId(SECRET) });
  assert.equal(request?.comment, `revoke join token ${keyId(SECRET)}`);
});
