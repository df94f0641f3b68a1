/** Turns the errors of etcd and of the connection into failures that name the cause and the remedy. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:tls";
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import type { EtcdFailure, EtcdFailureCause } from "../../core/cluster/etcd/messages.js";
import type { EtcdCredentials } from "./credentials.js";

const MAX_QUOTED_LENGTH = 200;
const INSPECTION_TIMEOUT_MS = 1000;

export class EtcdError extends Error {
  constructor(
    readonly failureCause: EtcdFailureCause,
    message: string,
    /** False if the request certainly had no effect. */
    readonly mayBeApplied = false,
  ) {
    super(message);
  }

  toFailure(): EtcdFailure {
    return { kind: "failed", cause: this.failureCause, reason: this.message };
  }
}

/** The token has expired, or the member has restarted, or users or roles have changed. */
export class StaleTokenError extends EtcdError {}

/** The login is not needed. */
export class AuthenticationDisabledError extends EtcdError {}

/**
 * Returns the EtcdError for an error message from etcd. etcd's messages are the only way to tell its errors apart: many
 * share one gRPC code.
 */
export function serverError(message: string, endpoint: string, options: EtcdOptions): EtcdError {
  const { user, passwordFile, prefix, certFile } = options;
  const says = (pattern: RegExp) => pattern.test(message);
  if (says(/user name is empty|permission denied/) && user === undefined)
    return new EtcdError(
      "authentication",
      "etcd requires a login; run crm cluster etcd set with --user and --password-file",
    );
  if (says(/invalid auth token|user name is empty|revision of auth store is old/))
    return new StaleTokenError("authentication", `etcd at ${endpoint} does not accept the token of the user ${user}`);
  if (says(/authentication is not enabled/)) return new AuthenticationDisabledError("authentication", message);
  if (says(/authentication failed/))
    return new EtcdError(
      "authentication",
      `authentication failed: etcd rejects the user ${user} or the password in ${passwordFile}`,
    );
  if (says(/permission denied/))
    return new EtcdError(
      "permission",
      `permission denied: grant the etcd user ${user} readwrite on the prefix ${prefix}`,
    );
  if (says(/CommonName of client sending a request against gateway/))
    return new EtcdError(
      "certificate",
      `etcd's JSON gateway rejects client certificates with a common name (CN); issue ${certFile} without one`,
    );
  if (says(/database space exceeded/))
    return new EtcdError(
      "no-space",
      "the database of etcd is full; compact and defragment it, then run: etcdctl alarm disarm",
    );
  if (says(/requested lease not found/)) return leaseNotFound();
  if (says(/no leader/))
    return new EtcdError(
      "no-leader",
      `etcd at ${endpoint} has no leader; a majority of its members must be running`,
      true,
    );
  if (says(/leader changed|request timed out|deadline exceeded/))
    return new EtcdError("timeout", `etcd at ${endpoint} did not complete the request: ${quote(message)}`, true);
  return new EtcdError("other", `etcd at ${endpoint} reports: ${quote(message)}`, true);
}

export function leaseNotFound(): EtcdError {
  return new EtcdError("lease-not-found", "the etcd lease has expired");
}

export function invalidResponse(endpoint: string, detail: string): EtcdError {
  const remedy = "check that it is a client URL of etcd 3.4 or later, with enable-grpc-gateway: true";
  return new EtcdError("other", `unexpected response from ${endpoint} (${quote(detail)}); ${remedy}`, true);
}

/**
 * Returns the text shortened and reduced to printable ASCII, because it comes from the network and is shown on
 * terminals.
 */
function quote(text: string): string {
  return text
    .slice(0, MAX_QUOTED_LENGTH)
    .replace(/[^!-~]+/g, " ")
    .trim();
}

/**
 * Returns the EtcdError for a failure of the connection or of TLS. `wasConnected` tells whether the request may have
 * been sent.
 */
export async function connectionError(
  { code = "", message }: NodeJS.ErrnoException,
  wasConnected: boolean,
  endpoint: string,
  options: EtcdOptions,
  credentials: EtcdCredentials,
): Promise<EtcdError> {
  const { caFile, certFile } = options;
  const badCertificate = (reason: string) => new EtcdError("certificate", reason);
  if (code === "CERT_HAS_EXPIRED" || code === "CERT_NOT_YET_VALID") {
    const problem =
      findInvalidPeriod(`the certificate of etcd at ${endpoint}`, await fetchCertificate(endpoint)) ??
      findInvalidPeriod(`the CA certificate ${caFile}`, credentials.ca);
    return badCertificate(problem ?? `a CA certificate of etcd at ${endpoint} has expired or is not yet valid`);
  }
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID")
    return badCertificate(`the certificate of etcd at ${endpoint} was issued for other host names or addresses`);
  if (/ALERT.*(CERTIFICATE|UNKNOWN_CA)/.test(code) || /alert (bad )?certificate|alert unknown ca/.test(message)) {
    if (certFile === undefined)
      return badCertificate(
        `etcd at ${endpoint} requires a client certificate; run crm cluster etcd set with --cert and --key`,
      );
    return badCertificate(
      findInvalidPeriod(`the client certificate ${certFile}`, credentials.cert) ??
        `etcd at ${endpoint} rejects the client certificate ${certFile}; check its issuer against etcd's trusted-ca-file`,
    );
  }
  if (/CERT|UNABLE_TO_VERIFY|INVALID_PURPOSE/.test(code)) {
    const remedy = caFile === undefined ? "run crm cluster etcd set with --cacert" : `check the CA in ${caFile}`;
    return badCertificate(`cannot verify the certificate of etcd at ${endpoint} (${quote(message)}); ${remedy}`);
  }
  // With TLS 1.3, a reset of the connection can overtake the alert that rejects the client's certificate.
  const expired = wasConnected && findInvalidPeriod(`the client certificate ${certFile}`, credentials.cert);
  if (expired) return new EtcdError("certificate", expired, true);
  return new EtcdError("unreachable", `cannot reach etcd at ${endpoint} (${code || quote(message)})`, wasConnected);
}

function findInvalidPeriod(name: string, pemOrDer: Buffer | undefined): string | undefined {
  if (!pemOrDer) return undefined;
  const { validFrom, validTo } = new X509Certificate(pemOrDer);
  const format = (date: string) => new Date(date).toISOString().replace(/T(.{8}).*/, " $1 UTC");
  if (Date.now() > Date.parse(validTo)) return `${name} expired on ${format(validTo)}; renew it`;
  if (Date.now() < Date.parse(validFrom)) return `${name} is not valid before ${format(validFrom)}; check the clock`;
  return undefined;
}

/**
 * Returns the endpoint's certificate without verifying it, or undefined on failure. Node.js does not reveal a
 * certificate that it has rejected. This connection sends no credentials and no data.
 */
function fetchCertificate(endpoint: string): Promise<Buffer | undefined> {
  const { hostname, port } = new URL(endpoint);
  const host = hostname.replace(/^\[|\]$/g, "");
  const socket = connect({ host, port: Number(port || 443), rejectUnauthorized: false }).on("error", () => undefined);
  return once(socket, "secureConnect", { signal: AbortSignal.timeout(INSPECTION_TIMEOUT_MS) })
    .then(() => socket.getPeerCertificate(true).raw)
    .catch(() => undefined)
    .finally(() => socket.destroy());
}
