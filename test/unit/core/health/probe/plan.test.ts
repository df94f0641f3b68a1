import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { candidatePorts, planAddressProbes, portRequest } from "../../../../../src/core/health/probe/plan.js";
import { at } from "../../../../../src/core/model/collections.js";

/** Returns what another node would send for an address that follows a check with these parameters. */
function requestsFor(address: string, params: string): string[] {
  const lines = [
    `primitive vip ocf:quorate:vip params ip=${address}`,
    `primitive alive ocf:quorate:check params ${params}`,
    "location follows vip rule -inf: alive ne 1",
  ];
  const service = { id: "vip", kind: "main", parts: [{ id: "vip", mustBePromoted: false }] } as const;
  const plan = at(planAddressProbes(readConfiguration(lines, { lb1: 1 }), [service]), 0);
  return candidatePorts(plan, {
    service: "vip",
    listeners: [],
    duplicates: [],
    connected: [],
    limits: [],
    replies: [],
  }).map((port) => {
    const target = portRequest(plan, port).check?.target;
    if (target?.kind === "http") return `${target.url} as ${target.host}`;
    return target?.kind === "dns" ? `query to ${target.server}` : `SYN to ${port.port}`;
  });
}

const CASES: readonly (readonly [title: string, params: string, sent: readonly string[]])[] = [
  [
    "an HTTP check is repeated",
    "target=http://localhost:81/up interval=1s",
    ["SYN to 81", "http://[2001:2::53]:81/up as localhost:81"],
  ],
  ["a DNS server need not speak TCP", "target=dns://127.0.0.1/a.test", ["query to [2001:2::53]:53"]],
  ["a TCP check becomes a handshake", "target=tcp://127.0.0.1:3306", ["SYN to 3306"]],
  ["no password leaves its node", "target=http://a:b@127.0.0.1/ user=root interval=1s", ["SYN to 80"]],
  ["nor does a token", 'target="http://127.0.0.1/?token=b" interval=1s', ["SYN to 80"]],
  ["a rare check stays rare", "target=http://127.0.0.1/ interval=60s", ["SYN to 80"]],
  ["clients do not use a primary check", "target=http://127.0.0.1:8008/primary passes_on=one", []],
  ["nor the port of another host", "target=tcp://198.18.0.21:80", []],
];

for (const [title, params, sent] of CASES) test(title, () => assert.deepEqual(requestsFor("2001:2::53", params), sent));
