/** The worker process that talks to etcd. Reading files, resolving names and TLS handshakes must not delay heartbeats. */
import { isDeepStrictEqual } from "node:util";
import type { EtcdOptions } from "../../core/cib/membership-config.js";
import type { EtcdRequest, EtcdResult } from "../../core/etcd/messages.js";
import { connectToMain } from "../workers/worker-process.js";
import { EtcdClient } from "./client.js";

export interface EtcdService {
  request(options: EtcdOptions, request: EtcdRequest, timeoutMs: number): Promise<EtcdResult>;
  /** Uses a connection of its own, so that testing new options does not disturb the current ones. */
  requestOnce(options: EtcdOptions, request: EtcdRequest, timeoutMs: number): Promise<EtcdResult>;
  ping(): void;
}

export function runEtcdWorker(): void {
  let client: EtcdClient | undefined;
  const service: EtcdService = {
    request: (options, request, timeoutMs) => {
      if (!client || !isDeepStrictEqual(client.options, options)) {
        client?.close();
        client = new EtcdClient(options);
      }
      return client.request(request, timeoutMs);
    },
    requestOnce: (options, request, timeoutMs) => {
      const temporary = new EtcdClient(options);
      return temporary.request(request, timeoutMs).finally(() => temporary.close());
    },
    ping: () => undefined,
  };
  connectToMain(service);
}
