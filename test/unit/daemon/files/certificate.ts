import { execFileSync } from "node:child_process";

/** A self-signed certificate and its key, in PEM. An alternative name has a form such as `DNS:example.com`. */
export function makeCertificate(
  name: string,
  days: number,
  alternativeNames: readonly string[] = [],
): { certificate: string; key: string } {
  const keyOptions = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-"];
  const args = ["req", "-x509", ...keyOptions, "-subj", `/CN=${name}`, "-days", String(days)];
  if (alternativeNames.length > 0) args.push("-addext", `subjectAltName=${alternativeNames.join()}`);
  const pem = execFileSync("openssl", args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  const start = pem.indexOf("-----BEGIN CERTIFICATE-----");
  return { key: pem.slice(0, start), certificate: pem.slice(start) };
}
