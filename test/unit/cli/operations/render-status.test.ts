/** The HTML status page: structure, options and escaping. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { formatOutput } from "../../../../src/cli/common/output.js";
import { renderStatus } from "../../../../src/cli/operations/render-status.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { DEFAULT_DISPLAY, withoutSections } from "../../../../src/status/display-options.js";
import { clusterState, member, NOW, record, VIP } from "../../status/cluster-states.js";

function page(state: ClusterState, more: Partial<Parameters<typeof renderStatus>[2]> = {}): string {
  const request = { display: DEFAULT_DISPLAY, form: "html" as const, colour: false, ...more };
  return renderStatus(state, NOW, request)
    .lines.map((line) => formatOutput(line))
    .join("")
    .trimEnd();
}

test("the page has the health summary and nested lists, and needs no other file", () => {
  const html = page(clusterState());
  assert.match(html, /^<!DOCTYPE html>\n/);
  assert.match(html, /<h1 class="ok">CLUSTER OK: 3 nodes online, 6 resource instances configured<\/h1>/);
  assert.match(
    html,
    /<h2>Node List:<\/h2>\n<ul>\n<li><span class="good">Online<\/span>: \[ lb1 lb2 lb3 \]<\/li>\n<\/ul>/,
  );
  assert.match(html, /<li>Resource Group: g-web:<\/li>\n<ul>\n<li>vip\t/);
  assert.equal(html.match(/<ul>/g)?.length, html.match(/<\/ul>/g)?.length);
  assert.doesNotMatch(html, /src=|href=/);
});

test("the refresh interval, title and stylesheet are configurable", () => {
  const options = { title: "Web <1>", stylesheet: "/mon.css" };
  const html = page(clusterState(), { page: options, refreshMs: 30_000 });
  assert.match(html, /^<!DOCTYPE html>/);
  assert.match(html, /<meta http-equiv="refresh" content="30">/);
  assert.match(html, /<title>Web &lt;1&gt;<\/title>/);
  assert.match(html, /<link rel="stylesheet" href="\/mon.css">/);
});

test("an agent's exit reason is escaped", () => {
  const maliciousRecord = record(VIP, "start", { rc: 1, callId: 95, exitReason: `<script>alert("x")</script>` });
  const display = withoutSections(DEFAULT_DISPLAY, ["nodes"]);
  const html = page(clusterState({ nodes: { lb2: member([maliciousRecord]) } }), { display });
  assert.match(html, /\(&lt;script&gt;alert\(&quot;x&quot;\)&lt;\/script&gt;\)/);
  assert.doesNotMatch(html, /<script/);
});
