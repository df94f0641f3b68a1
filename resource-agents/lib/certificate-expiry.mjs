// certificate-expiry.mjs DAYS: reads paths of PEM files, or of directories of them, from standard input. Prints a warning
// about the certificate that expires first, if that is within DAYS days. Skips managed files, which the cluster
// reports once for all nodes.
import { X509Certificate } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

const DAY_MS = 86_400_000;

function readCertificates(path, isTopLevel) {
  try {
    if (isTopLevel && statSync(path).isDirectory()) {
      // HAProxy loads files with these extensions only as additions to a certificate.
      const names = readdirSync(path).filter((name) => !/^\.|\.(key|issuer|ocsp|sctl)$/.test(name));
      return names.flatMap((name) => readCertificates(join(path, name), false));
    }
    return [{ path, expiresAt: Date.parse(new X509Certificate(readFileSync(path)).validTo) }];
  } catch {
    // The server's own configuration check reports files that it cannot use.
    return [];
  }
}

const managedFiles = (process.env.QUORATE_MANAGED_FILES ?? "").split("\n");
const [first] = [...new Set(readFileSync(0, "utf8").split("\n"))]
  .flatMap((path) => readCertificates(path, true))
  .filter(({ path }) => !managedFiles.includes(path))
  .sort((a, b) => a.expiresAt - b.expiresAt);
if (first && first.expiresAt < Date.now() + Number(process.argv[2]) * DAY_MS) {
  const verb = first.expiresAt < Date.now() ? "expired" : "expires";
  const date = new Date(first.expiresAt).toISOString().slice(0, 10);
  process.stdout.write(`certificate ${first.path} ${verb} on ${date}: renew it\n`);
}
