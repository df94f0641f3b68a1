/** The worker process that talks to etcd. Resolving names and TLS handshakes must not delay heartbeats, and need no root. */
import { isDeepStrictEqual } from "node:util";
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import type { EtcdRequest, EtcdResult } from "../../core/cluster/etcd/messages.js";
import { dropRoot, unprivilegedAccount } from "../workers/privileges.js";
import { connectToMain } from "../workers/worker-process.js";
import { EtcdClient } from "./client.js";
import type { EtcdCredentials } from "./credentials.js";

export interface EtcdService {
  request(options: EtcdOptions, request: EtcdRequest, timeoutMs: number): Promise<EtcdResult>;
  /** Uses a connection of its own, so that testing new options does not disturb the current ones. */
  requestOnce(options: EtcdOptions, request: EtcdRequest, timeoutMs: number): Promise<EtcdResult>;
}

/** Calls that the main process provides (etcd-proxy.ts). */
export interface CredentialService {
  readCredentials(options: EtcdOptions): Promise<EtcdCredentials>;
}

export function runEtcdWorker(): void {
  let client: EtcdClient | undefined;
  const service: EtcdService = {
    request: (options, request, timeoutMs) => {
      if (!client || !isDeepStrictEqual(client.options, options)) {
        client?.close();
        client = new EtcdClient(options, read);
      }
      return client.request(request, timeoutMs);
    },
    requestOnce: (options, request, timeoutMs) => {
      const temporary = new EtcdClient(options, read);
      return temporary.request(request, timeoutMs).finally(() => temporary.close());
    },
  };
  const { main, logger } = connectToMain<CredentialService>(service);
  const hasDroppedRoot = unprivilegedAccount("/", logger).then(dropRoot);
  const read = (options: EtcdOptions) => hasDroppedRoot.then(() => main.call("readCredentials", options));
}
