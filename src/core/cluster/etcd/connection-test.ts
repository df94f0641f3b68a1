/** The test that every member runs against every endpoint before new etcd options are committed. */
import type { EtcdOptions } from "../../cib/membership/membership-config.js";
import { ownerKey } from "./keys.js";
import type { EtcdRequest, EtcdResult } from "./messages.js";

export interface EtcdTest {
  readonly options: EtcdOptions;
  /** The cluster has registered its name, so the new endpoints must have that record. */
  readonly isRegistered: boolean;
}

/** Reads the owner key. The write never runs, but etcd checks the permissions for both branches. */
export function testRequest(cluster: string): EtcdRequest {
  const key = ownerKey(cluster);
  return {
    kind: "txn",
    compare: [{ key, revision: -1 }],
    success: [{ kind: "put", key, value: "" }],
    failure: [{ kind: "get", key }],
  };
}

/**
 * Returns why the test of the etcd connection has failed, or undefined if it passed. `results` has the result of
 * `testRequest` for each endpoint.
 */
export function findTestProblem(
  { options, isRegistered }: EtcdTest,
  cluster: string,
  node: string,
  results: readonly EtcdResult[],
): string | undefined {
  const failure = results.find((result) => result.kind === "failed");
  if (failure) return `on ${node}: ${failure.reason}`;
  const responses = results.filter((result) => result.kind === "ok");
  if (new Set(responses.map(({ header }) => header.clusterId)).size > 1)
    return "the endpoints belong to different etcd clusters";
  const owner = responses[0]?.entries[0]?.value;
  if (owner === options.clusterId) return undefined;
  if (isRegistered)
    return "the endpoints belong to another etcd than the one in use; to switch, first run: crm cluster etcd remove";
  if (owner === undefined || options.replacesOwner?.startsWith(`${owner}@`)) return undefined;
  return (
    `another cluster has registered the name ${cluster} in etcd; give each cluster its own name or, if the other ` +
    "one no longer exists, repeat this command with crm --force and then run: crm cluster etcd take-over"
  );
}
