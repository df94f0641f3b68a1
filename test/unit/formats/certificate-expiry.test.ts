import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { toFileData } from "../../../src/formats/managed-files/content.js";

test("a certificate is found under each PEM label that OpenSSL accepts", () => {
  const pem = readFileSync("test/fixtures/expired.crt", "utf8");
  for (const label of ["CERTIFICATE", "TRUSTED CERTIFICATE", "X509 CERTIFICATE"]) {
    const { expires } = toFileData(Buffer.from(pem.replaceAll("CERTIFICATE", label)));
    assert.equal(expires, Date.UTC(2020, 0, 31), label);
  }
});
