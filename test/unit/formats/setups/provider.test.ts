import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION, formatAgent } from "../../../../src/core/cib/configuration.js";
import { effectiveValues } from "../../../../src/core/cib/options/attribute-sets.js";
import { findSetup, type StoredSetup } from "../../../../src/core/cib/setups/setups.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseToken } from "../../../../src/formats/common/token-file.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { printSetups, readSetup, withoutEdits } from "../../../../src/formats/setups/stored.js";

const IP = "198.18.9.1";
const stored = (configuration: Configuration) => findSetup(configuration, "address") as StoredSetup;

/** Returns the configuration after one `crm setup address` for each set of options. */
function run(...commands: SetupValues[]): Configuration {
  return commands.reduce((configuration, values) => {
    const current = findSetup(configuration, "address");
    return applySetup(configuration, parseSetup("address", values, current && readSetup(current))).configuration;
  }, EMPTY_CONFIGURATION);
}

function addresses(configuration: Configuration) {
  return stored(configuration).vips.map(({ agent, params }) => [formatAgent(agent), effectiveValues(params)]);
}

function parseFile(entry: string) {
  return parseFileConfiguration(`cluster: c\nsetup:\n  - address: ${entry}\n`, "q.yaml", { nodeIds: { a: 1 } });
}

test("each family gets the driver, the endpoint and a secret, and a host's prefix is dropped", () => {
  const values = { vip: [`${IP}/32`, "2001:2::1"], provider: ["hetzner"], endpoint: ["https://api.test/v1"] };
  const common = { provider: "hetzner", endpoint: "https://api.test/v1", token: "lrm://" };
  assert.deepEqual(addresses(run(values)), [
    ["ocf:quorate:provider-vip", { ip: IP, ...common }],
    ["ocf:quorate:provider-vip", { ip: "2001:2::1", ...common }],
  ]);
});

test("the URL of the metadata server is checked, and stays until it is unset", () => {
  const plain = { vip: [IP], provider: ["/opt/driver"] };
  const url = { "metadata-url": ["http://198.18.8.1"] };
  const expected = { ip: IP, provider: "/opt/driver", metadata_url: "http://198.18.8.1" };
  assert.deepEqual(addresses(run(plain, url, { prefer: ["a"] }))[0]?.[1], expected);
  assert.deepEqual(run(plain, url, { "metadata-url": [] }), run(plain));
  assert.throws(() => run(plain, { "metadata-url": ["198.18.8.1"] }), /must be an https/);
  assert.throws(() => run({ vip: [IP] }, url), /needs the option provider/);
});

test("the token of a user's own driver is optional, and stays until it is unset", () => {
  const own = { vip: [IP], provider: ["/opt/driver"] };
  const withToken = { "token-file": ["/root/token"] };
  assert.deepEqual(addresses(run(own))[0]?.[1], { ip: IP, provider: "/opt/driver" });
  const kept = run(own, withToken, { prefer: ["a"] });
  assert.deepEqual(addresses(kept)[0]?.[1], { ip: IP, provider: "/opt/driver", token: "lrm://" });
  assert.deepEqual(applySetup(EMPTY_CONFIGURATION, withoutEdits(stored(kept))).configuration, kept);
  assert.deepEqual(run(own, withToken, { "token-file": [] }), run(own));
});

test("a set-up changes from ARP to a provider and back, and keeps no parameter of the other agent", () => {
  const arp = { vip: [IP] };
  const provider = { provider: ["hetzner"], endpoint: ["https://api.test"] };
  assert.deepEqual(run({ ...arp, nic: ["eth0"] }, { ...provider, nic: [] }), run({ ...arp, ...provider }));
  assert.deepEqual(run(arp, provider, { provider: [] }), run(arp));
});

test("a check stays lenient, because no other site announces the address", () => {
  const { checks } = stored(run({ vip: [IP], provider: ["hetzner"] }, { check: ["tcp://127.0.0.1:53"] }));
  assert.equal(effectiveValues(checks[0]?.params).strict, "false");
});

test("a file gives the resources of the command, and names its token files with their positions", () => {
  const parsed = parseFile(`{ vip: ${IP}, provider: hetzner, token-file: /root/token }`);
  assert.ok(parsed.kind === "ok");
  const typed = run({ vip: [IP], provider: ["hetzner"] });
  assert.deepEqual(parsed.configuration.resources, typed.resources);
  assert.deepEqual(
    parsed.tokenFiles?.map(({ path, resources, position }) => [path, resources, position.line]),
    [["/root/token", ["address-vip"], 3]],
  );
  const shown = parseFileConfiguration(printSetups([stored(typed)]), "q.yaml", { nodeIds: { a: 1 } });
  assert.deepEqual(shown.kind === "ok" && shown.configuration.resources, typed.resources);
});

for (const [entry, message] of [
  [`{ vip: ${IP}, provider: aws }`, /provider 'aws' must be hetzner or the absolute path/],
  [`{ vip: ${IP}, provider: hetzner, nic: eth0 }`, /nic cannot be used with a provider/],
  [`{ vip: ${IP}/24, provider: hetzner }`, /vip cannot have the prefix length \/24 .* write 198.18.9.1$/],
  [`{ vip: ${IP}, provider: hetzner, endpoint: "https://me:pw@api.test" }`, /endpoint must be .* without a user/],
  [`{ vip: ${IP}, provider: hetzner, token-file: token }`, /token-file must be an absolute path/],
  [`{ vip: ${IP}, provider: hetzner, token-file: [] }`, /hetzner needs a token/],
  [`{ vip: ${IP}, token-file: /root/token }`, /token-file needs the option provider/],
] as const)
  test(`refuses ${entry}`, () => {
    const parsed = parseFile(entry);
    assert.ok(parsed.kind === "problems");
    const text = parsed.problems.map(formatProblem).join("\n");
    assert.match(text, /^q.yaml:3:\d+/);
    assert.match(text, message);
  });

test("a token is one line, without the white space around it", () => {
  assert.equal(parseToken(" key secret\r\n"), "key secret");
  assert.deepEqual(["", "\n", "one\ntwo", "a\0b"].map(parseToken), Array(4).fill(undefined));
});
