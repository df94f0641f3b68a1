/** Reduces a certificate to the facts by which a client accepts or refuses it. */
import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { DetailedPeerCertificate } from "node:tls";
import type { Site, SurveyedCertificate } from "../../core/health/survey/survey.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { pick } from "../../core/model/records.js";

const MAX_NAMES = 256;
const MAX_ISSUER_LENGTH = 256;
/** Every reader of the status may see the names, so any other text is dropped. */
const DNS_NAME = /^(?=.{1,253}$)(\*\.)?[a-z\d_][a-z\d_.-]*$/;

/** Returns the facts about `shown`, whose chain must have only what the server has sent. Throws if it is empty. */
export function describeCertificate(site: Site, shown: DetailedPeerCertificate): SurveyedCertificate {
  const { subject = "", issuer = "", subjectAltName, validFrom, validTo } = new X509Certificate(shown.raw);
  const signer: DetailedPeerCertificate | undefined = shown.issuerCertificate;
  // Some clients still read the common name of a certificate that has no other.
  const names = parseAlternativeNames(subjectAltName ?? `DNS:${/^CN=(.*)/m.exec(subject)?.[1] ?? ""}`);
  return {
    ...pick(site, "address", "port", "host"),
    names: names.slice(0, MAX_NAMES),
    validFrom: Math.max(0, Date.parse(validFrom) || 0),
    validTo: Math.max(0, Date.parse(validTo) || 0),
    isSelfSigned: subject === issuer,
    issuer: issuer.slice(0, MAX_ISSUER_LENGTH),
    // A root is its own issuer.
    hasChain: signer !== undefined && signer.issuerCertificate !== signer,
  };
}

/** Returns the sorted names and addresses in a list as OpenSSL prints it: `DNS:example.com, IP Address:192.0.2.1`. */
export function parseAlternativeNames(list: string): string[] {
  const names = [...list.toLowerCase().matchAll(/\b(dns|ip address):([^,]*)/g)].flatMap(([, kind, value = ""]) => {
    if (kind === "dns") return DNS_NAME.test(value) ? value : [];
    return isIP(value) ? canonicalAddress(value) : [];
  });
  return [...new Set(names)].sort();
}
