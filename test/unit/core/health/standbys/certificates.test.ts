/** Which certificates of a survey are stored as expiring. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { NO_CONDITIONS } from "../../../../../src/core/cib/health/conditions.js";
import { EXPIRY_WARNING_MS } from "../../../../../src/core/cib/health/served-certificates.js";
import { NEW_NODE_STATUS } from "../../../../../src/core/cib/status.js";
import { findExpiringCertificates } from "../../../../../src/core/health/standbys/certificates.js";
import { planComparisons } from "../../../../../src/core/health/standbys/plan.js";
import { EMPTY_SURVEY, type SurveyedCertificate } from "../../../../../src/core/health/survey/survey.js";

const address = "198.18.0.100";
const NOW = 1_000_000;
const LATER = NOW + 2 * EXPIRY_WARNING_MS;
const LINES = [
  `primitive vip ocf:quorate:vip params ip=${address}`,
  "primitive proxy ocf:quorate:haproxy",
  "colocation c inf: vip proxy",
];
const configuration = readConfiguration(LINES, { n1: 1 });
const certificates = { vip: { expiring: [{ site: "earlier.test", expiresAt: 0 }] } };
const n1 = { ...NEW_NODE_STATUS, state: "member", conditions: { ...NO_CONDITIONS, certificates } } as const;
const status = { nodes: { n1 }, fencing: [], oneShotRequests: [] };
const { services } = planComparisons({ configuration, status, nodeIds: { n1: 1 }, quorate: true, now: NOW });

function expiringSites(shown: readonly Partial<SurveyedCertificate>[], reporting = ["proxy"]): string[] {
  const usual = {
    address,
    port: 443,
    names: ["a.test"],
    validFrom: 0,
    validTo: NOW,
    issuer: "",
    isSelfSigned: false,
    hasChain: true,
  };
  const offer = { ...EMPTY_SURVEY, reporting, certificates: shown.map((each) => ({ ...usual, ...each })) };
  const surveys = { n1: { groups: [{ services: ["vip"], offer }], interfaces: [], idle: [], answering: [] } };
  const seen = { configuration, status, initialStatus: status, surveys, firewalls: {}, closed: [], now: NOW };
  return findExpiringCertificates(seen, services, "n1").vip?.expiring.map(({ site }) => site) ?? [];
}

const VALID = { host: "b.test", names: ["b.test"], validTo: LATER };

for (const [title, shown, sites] of [
  ["a certificate is stored once, however many requests show it", [{}, { host: "a.test" }, { port: 8443 }], ["a.test"]],
  ["a certificate that lasts is not stored", [{ validTo: LATER }], []],
  ["the default certificate counts for its own site", [{}, VALID], ["a.test"]],
  ["a default certificate whose site gets another one is ignored", [{ names: ["b.test"] }, VALID], []],
  ["a self-signed default beside other certificates is ignored", [{ isSelfSigned: true }, VALID], []],
  ["a certificate without a site is ignored", [{ names: ["localhost"] }], []],
  ["a certificate at another address is ignored", [{ address: "198.18.0.101" }], []],
] as const) {
  test(title, () => assert.deepEqual(expiringSites(shown), sites));
}

test("a proxy that does not answer keeps its earlier result", () => {
  assert.deepEqual(expiringSites([], []), ["earlier.test"]);
});
