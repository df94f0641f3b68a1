/** Runs the webhook agent, as the daemon does, against an HTTP server. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { userInfo } from "node:os";
import { text } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { enabledRecipients, VERDICT_TOPIC } from "../../../src/core/alerts/alert-runs.js";
import type { AlertResult } from "../../../src/core/alerts/failures.js";
import { verdictRuns } from "../../../src/core/alerts/verdict-runs.js";
import { EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import { at } from "../../../src/core/model/collections.js";
import { AlertRunner } from "../../../src/daemon/executor/alert-runner.js";
import { webhookAlert } from "../../../src/formats/common/named-alerts.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";

const skip = missing("curl");
const TOKEN = "T0123/B4567/abcdefghijklmnop";
const requests: { url: string | undefined; headers: IncomingHttpHeaders; body: string }[] = [];
const results: AlertResult[] = [];
const server = createServer(async (request, response) => {
  requests.push({ url: request.url, headers: request.headers, body: await text(request) });
  response.writeHead(Number(request.url?.slice(1, 4)), { location: "/200" }).end();
});

before(() => once(server.listen(0, "127.0.0.1"), "listening"));
after(() => server.close());

/** Returns the agent's error, if any. The receiver answers with `status`. */
async function post(status: number, format?: string, port = (server.address() as AddressInfo).port) {
  const url = `http://127.0.0.1:${port}/${status}/${TOKEN}?a=[1]`;
  const alert = { id: "chat", ...webhookAlert(url, format), meta: { user: userInfo().username } };
  const message = {
    level: "critical",
    headline: 'lb is down: "a" <!channel>',
    text: "@/etc/passwd\n$HOME ö",
    problems: [],
    failovers: [],
  } as const;
  const context = {
    cluster: "web",
    configuration: EMPTY_CONFIGURATION,
    time: 0,
    version: "1",
    sequence: 0,
    once: true,
  };
  const runs = verdictRuns(enabledRecipients(alert), { message, author: "lb1", now: 0 }, VERDICT_TOPIC, context);
  const ignore = () => undefined;
  const runner = new AlertRunner({ debug: ignore, info: ignore, warn: ignore, error: ignore }, (result) =>
    results.push(result),
  );
  return (await runner.runNow(at(runs, 0))).error;
}

test("posts JSON with the text that Slack and Mattermost show", { skip }, async () => {
  assert.equal(await post(200), undefined);
  const { url, headers, body } = at(requests.splice(0), 0);
  assert.deepEqual([url, headers["content-type"]], [`/200/${TOKEN}?a=[1]`, "application/json"]);
  assert.deepEqual(JSON.parse(body), {
    text: '[web] CRITICAL: lb is down: "a" &lt;!channel&gt;\n@/etc/passwd\n$HOME ö\n\nReported by lb1 at 1970-01-01T00:00:00Z.',
    cluster: "web",
    level: "critical",
    subject: '[web] CRITICAL: lb is down: "a" <!channel>',
    node: "lb1",
    time: "1970-01-01T00:00:00Z",
  });
});

test("posts text with a title and a priority for ntfy", { skip }, async () => {
  assert.equal(await post(200, "ntfy"), undefined);
  const { headers, body } = at(requests.splice(0), 0);
  assert.deepEqual([headers.title, headers.priority], ['[web] CRITICAL: lb is down: "a" <!channel>', "urgent"]);
  assert.match(body, /^@\/etc\/passwd\n\$HOME ö\n/);
});

test("an error, a redirect and a closed port are failures, which do not quote the URL", { skip }, async () => {
  assert.equal(await post(404), "exit code 110: the receiver refused the message with the HTTP status 404");
  assert.equal(await post(302), "exit code 1: the receiver answered with the HTTP status 302");
  const refused = (await post(200, "json", 1)) ?? "";
  assert.match(refused, /^exit code 7: /);
  assert.doesNotMatch(refused, /abcdef/);
});

test("a client error is a refusal, unless it asks for another attempt", { skip }, async () => {
  for (const status of [400, 403, 408, 429, 503]) {
    await post(status);
    assert.equal(results.at(-1)?.isRefused ?? false, status <= 403, String(status));
  }
});
