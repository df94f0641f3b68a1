/** The worker process that talks to etcd. Reading files, resolving names and TLS handshakes must not delay heartbeats. */
import type { EtcdOptions } from "../../core/cib/membership-config.js";
import type { EtcdRequest, EtcdResult } from "../../core/etcd/messages.js";
import { connectToMain } from "../workers/worker-process.js";
import { EtcdClient } from "./client.js";

/** New options are tested while the old ones are in use. */
const MAX_CLIENTS = 2;

export interface EtcdService {
  request(options: EtcdOptions, request: EtcdRequest, timeoutMs: number): Promise<EtcdResult>;
  ping(): void;
}

export function runEtcdWorker(): void {
  /** By options, the least recently used first. */
  const clients = new Map<string, EtcdClient>();
  const service: EtcdService = {
    request: (options, request, timeoutMs) => clientFor(options).request(request, timeoutMs),
    ping: () => undefined,
  };
  connectToMain(service);

  function clientFor(options: EtcdOptions): EtcdClient {
    const key = JSON.stringify(options);
    const client = clients.get(key) ?? new EtcdClient(options);
    clients.delete(key);
    clients.set(key, client);
    for (const [oldKey, oldClient] of [...clients].slice(0, -MAX_CLIENTS)) {
      oldClient.close();
      clients.delete(oldKey);
    }
    return client;
  }
}
