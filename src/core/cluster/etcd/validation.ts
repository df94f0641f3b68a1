/** Checks the etcd options, as far as that is possible without the files and the network. */
import type { EtcdConnection } from "../../cib/applied-file/declarations.js";
import type { EtcdOptions } from "../../cib/membership/membership-config.js";

const MAX_ENDPOINTS = 9;
const ENDPOINT = /^https?:\/\/(\[[0-9a-f:.]+\]|[a-z0-9_.-]+):(\d{1,5})$/i;

/** Returns one sentence for each problem. */
export function validateEtcdOptions(options: EtcdConnection & Partial<EtcdOptions>): readonly string[] {
  const { endpoints, prefix, caFile, certFile, keyFile, user, passwordFile, clusterId } = options;
  const files = [caFile, certFile, keyFile, passwordFile].filter((file) => file !== undefined);
  const plain = endpoints.filter((endpoint) => endpoint.toLowerCase().startsWith("http:"));
  return [
    (endpoints.length === 0 || endpoints.length > MAX_ENDPOINTS) && `etcd needs 1 to ${MAX_ENDPOINTS} endpoints`,
    ...endpoints.map((each) => !isEndpoint(each) && `"${each}" is not an etcd endpoint such as https://HOST:2379`),
    new Set(endpoints).size < endpoints.length && "an etcd endpoint is listed twice",
    plain.length > 0 &&
      (files.length > 0 || plain.length < endpoints.length) &&
      `${plain[0]} is not encrypted: use https`,
    !/^[!-~]{0,127}\/$/.test(prefix) &&
      "the etcd prefix must end with a slash and have at most 128 ASCII characters, without spaces",
    ...files.map((file) => !/^\/\P{C}+$/u.test(file) && `"${file}" is not an absolute path`),
    (certFile === undefined) !== (keyFile === undefined) && "a client certificate needs both --cert and --key",
    (user === undefined) !== (passwordFile === undefined) && "a login needs both --user and --password-file",
    user !== undefined && !/^[^\p{C}:]+$/u.test(user) && "the etcd user must be a name, without a password",
    clusterId === "" && "the cluster's id for etcd is missing",
  ].filter((problem) => problem !== false);
}

function isEndpoint(text: string): boolean {
  const port = Number(ENDPOINT.exec(text)?.[2]);
  return port >= 1 && port <= 65535;
}
