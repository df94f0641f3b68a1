import assert from "node:assert/strict";
import { test } from "node:test";
import { changesOnlyCertificates } from "../../../../../src/core/node/files/canary.js";
import { eventsOf } from "../scenario-events.js";
import { worldAfter } from "../simulated-cluster.js";

/** The address is on a, which would be first by its name. */
const CONFIGURATION = [
  "property stonith-enabled=false",
  "primitive vip ocf:test:Dummy meta requires=quorum",
  "primitive proxy ocf:test:Dummy op monitor interval=1s",
  "clone proxies proxy",
  "colocation vip-with-proxy inf: vip proxies",
  "location vip-on-a vip 100: a",
];

/** The simulated proxy knows these contents. */
const STEPS_BY_CONTENT = {
  good: ["started", "installing node=b", "installing node=a", "committed"],
  invalid: ["started", "rejected"],
  unloadable: ["started", "installing node=b", "rolled-back"],
  unhealthy: ["started", "installing node=b", "rolled-back"],
};

test("a rollout reaches the node with the address last, and only with a file that has worked", () => {
  const pushes = Object.keys(STEPS_BY_CONTENT).flatMap((content) => [
    `crm file push ${content} proxy /cfg=${content}`,
    "run until=idle",
  ]);
  const events = eventsOf("config.rollout", "a b", CONFIGURATION, pushes);
  for (const [content, expected] of Object.entries(STEPS_BY_CONTENT)) {
    const steps = events
      .filter((event) => event.includes(` id=${content} `))
      .map((event) => event.replace(/.* step=| because=.*/g, ""));
    assert.deepEqual(steps, expected, content);
  }
});

test("the canary test of a certificate ignores real traffic", () => {
  const configuration = [
    "primitive vip ocf:quorate:vip params ip=198.18.0.80",
    "primitive proxy ocf:quorate:haproxy",
    "group web vip proxy",
    "location on-alpha web 50: alpha",
  ];
  const world = worldAfter(configuration, ["crm file push new proxy /pem=certificate", "run for=500ms"]);
  assert.equal(world.machine("alpha").daemon?.state.files.canary?.test?.testsTraffic, false);
});

test("a push changes only certificates if the node has its other files already", () => {
  const certificate = { path: "/pem", version: 2 };
  const unchanged = { path: "/cfg", version: 1, restores: 1 };
  const node = { certificates: ["/pem"], drift: {} };
  assert.ok(changesOnlyCertificates(node, [certificate, unchanged]));
  assert.ok(!changesOnlyCertificates(node, [certificate, { path: "/cfg", version: 2 }]), "a new version");
  assert.ok(!changesOnlyCertificates(node, [certificate, { ...unchanged, version: 3 }]), "a rollback");
  assert.ok(!changesOnlyCertificates({ ...node, drift: { "/cfg": "edited" } }, [certificate, unchanged]), "an edit");
  assert.ok(!changesOnlyCertificates({ ...node, certificates: [] }, [unchanged]), "no certificate");
});
