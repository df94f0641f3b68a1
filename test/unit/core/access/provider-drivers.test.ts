import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { findDriverChange } from "../../../../src/core/access/provider-drivers.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

const AGENT = "ocf:quorate:provider-vip";
const PARAMS = "params ip=198.18.9.1 provider=hetzner endpoint=https://api.test token=lrm://";
const VIP = `primitive vip ${AGENT} ${PARAMS}`;
const read = (text: string) => readConfiguration(text.split("; "), { a: 1 });

for (const [after, expected] of [
  [VIP.replace("hetzner", "/tmp/driver"), /endpoint or the addresses of vip/],
  [VIP.replace("api.test", "evil.test"), /endpoint or the addresses of vip/],
  [VIP.replace(" endpoint=https://api.test", ""), /endpoint or the addresses of vip/],
  [`${VIP} metadata_url=http://evil.test`, /the metadata server, the endpoint or the addresses of vip/],
  [`${VIP} params 5: endpoint=https://evil.test`, /endpoint or the addresses of vip/],
  [`${VIP}; ${VIP.replace("vip ", "copy ").replace("9.1", "9.2")}`, /endpoint or the addresses of copy/],
  [`${VIP} params -5: endpoint=https://evil.test`, /endpoint or the addresses of vip/],
  [VIP.replace("9.1", "9.2"), /endpoint or the addresses of vip/],
  [VIP.replace(AGENT, "ocf:test:Dummy"), /token of vip to another agent/],
  ["rsc_template vip ocf:test:Dummy params token=lrm://; primitive spy @vip", /token of vip to another agent/],
  ["primitive spy ocf:test:Dummy; group vip spy params token=lrm://", /token of vip to another agent/],
] as const)
  test(`needs root: ${after}`, () => assert.match(findDriverChange(read(VIP), read(after)) ?? "", expected));

test("another agent's parameters do not become a driver without root", () => {
  assert.match(findDriverChange(read(VIP.replace(AGENT, "ocf:test:Dummy")), read(VIP)) ?? "", /driver/);
});

test("other users may change the rest of the address, or delete it", () => {
  for (const after of [`${VIP} switch_time=20 meta target-role=Stopped`, `${VIP}; group web vip`, "node a"])
    assert.equal(findDriverChange(read(VIP), read(after)), undefined, after);
});

const BARE = `primitive vip ${AGENT} params ip=198.18.9.1 provider=hetzner`;
for (const [text, expected] of [
  [`${VIP}; clone all vip`, /delivers vip to only one node: take it out of all/],
  [`${BARE}; group web vip params endpoint=https://evil.test`, /endpoint of vip cannot come from the group web/],
  [`rsc_template t ${AGENT} ${PARAMS}; primitive vip @t`, /provider of vip cannot come from the template t/],
  [`${BARE} op start op_params endpoint=https://evil.test`, /endpoint of vip cannot come from an operation/],
  [`${BARE} params rule #uname eq a endpoint=https://evil.test`, /endpoint of vip cannot depend on a rule/],
  [`${BARE}; group web vip params metadata_url=http://evil.test`, /metadata_url of vip cannot come from the group/],
  [`${BARE} metadata_url=198.18.8.1`, /metadata_url of vip must be an https/],
  [`${BARE} endpoint=lrm://`, /endpoint of vip must be an https/],
  [BARE.replace("198.18.9.1", [..."123456789"].map((host) => `198.18.9.${host}`).join()), /more than 8 addresses/],
  [BARE.replace("hetzner", "../driver"), /provider of vip must be hetzner or the absolute path/],
] as const)
  test(`validation refuses ${text}`, () => {
    const parsed = parseCrmText(text.replaceAll("; ", "\n"), "", { nodeIds: { a: 1 } });
    assert.match(parsed.kind === "problems" ? parsed.problems.map(({ message }) => message).join("\n") : "", expected);
  });
