import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { publicConfiguration } from "../../../../../src/core/access/public-configuration.js";
import { listChecks } from "../../../../../src/core/cib/health/checks.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const parseCrm = (text: string) => readConfiguration([text], {});
const CHECK = "primitive app ocf:quorate:check params";
const UNIT = "primitive app systemd:app op monitor interval=10s meta";

function messages(text: string): string {
  try {
    return validateConfiguration(parseCrm(text), { nodes: [] })
      .map(({ message }) => message)
      .join("\n");
  } catch (error) {
    return String(error);
  }
}

test("a check that could never work is refused when it is configured", () => {
  for (const [text, expected] of [
    [`${CHECK} target=gopher://host/`, /target of app must be one of http:/],
    [`${CHECK} target=http:/host/`, /must be http:\/\/HOST/],
    [`${CHECK} target=http://host:99999/`, /must be http:\/\/HOST/],
    [`${CHECK} target=tcp://host`, /must be tcp:\/\/HOST:PORT/],
    [`${CHECK} target=dns://127.0.0.1/`, /must be dns:/],
    [`${CHECK} target=dns://300.0.0.1/example.org`, /must be dns:/],
    [`${CHECK} target=tcp://host:1 expect=ok`, /expect of app does not apply/],
    [`${CHECK} target=http://host/ status=2xx`, /status of app must be a list/],
    [`${CHECK} target=http://host/ interval=99ms`, /at least 100ms/],
    [`${CHECK} target=http://host/ command=true`, /cannot be combined/],
    [`${CHECK} fall=2`, /target of app is required/],
    [`${UNIT} check=htp://host/`, /check of app must be one of/],
    [`${UNIT} check=http://host/ check-interval=1ms`, /check-interval of app must be/],
    [`${UNIT} check-fall=2`, /check-fall has no effect/],
    ["primitive app systemd:app meta check=http://host/", /add op monitor/],
  ] as const)
    assert.match(messages(text), expected, text);
  for (const target of [
    "https://[::1]:8443/a",
    "tcp://[::1]:53",
    "dns://[::1]:5353/example.org.",
    "systemd:a@b",
    "lrm://",
  ])
    assert.doesNotMatch(messages(`${CHECK} target="${target}"`), /target/, target);
});

test("the public view has the same checks and dependents, but not their targets", () => {
  const configuration = parseCrm(`${CHECK} target=http://user:pass@host/ name=ok passes_on=one
clone apps app
primitive vip ocf:test:Dummy
primitive web systemd:web op monitor interval=10s meta check=tcp://host:80
group site vip web
location needs site rule -inf: ok ne 1
location likes vip rule 50: ok eq 1`);
  const summarize = (checks: ReturnType<typeof listChecks>) =>
    checks.map(({ id, attribute, passesOn, dependents }) => [
      id,
      attribute,
      passesOn,
      dependents.map(({ resource, kind }) => `${resource} ${kind}`),
    ]);
  const expected = [
    ["app", "ok", "one", ["vip required", "web required", "vip preference"]],
    ["web", undefined, "all", []],
  ];
  assert.deepEqual(summarize(listChecks(configuration)), expected);
  assert.equal(listChecks(configuration)[0]?.description, "http://host/");
  assert.deepEqual(summarize(listChecks(publicConfiguration(configuration))), expected);
  assert.doesNotMatch(JSON.stringify(publicConfiguration(configuration)), /host/);
});
