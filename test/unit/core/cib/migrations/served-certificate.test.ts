import assert from "node:assert/strict";
import { test } from "node:test";
import { migrateCertificateRecord } from "../../../../../src/core/cib/migrations/served-certificate.js";

const first = { file: "/etc/haproxy/site.pem", expiresAt: 1 };
const read = (record: object) => migrateCertificateRecord<{ first?: object }>(record).first;

test("the served certificate is found in the records of both releases", () => {
  assert.deepEqual(read({ loaded: { kind: "known", first } }), first);
  assert.equal(read({ loaded: { kind: "replaced", file: first.file } }), undefined);
  assert.deepEqual(read({ first }), first);
});
