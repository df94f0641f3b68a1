/** A cluster state with a certificate and its key as a managed file. */

import type { ManagedFile } from "../../../src/core/cib/files/managed-files.js";
import { type FileReport, NO_CONDITIONS } from "../../../src/core/cib/health/conditions.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { CONFIGURATION, clusterState } from "./cluster-states.js";

export const SITE_PEM: ManagedFile = {
  ...{ path: "/etc/site.pem", owner: "root", group: "root", mode: 0o600, secret: true, resources: ["haproxy"] },
  ...{ hash: "c0ffee".repeat(10), size: 900, expires: Date.parse("2030-01-15T00:00:00Z") },
  ...{ version: 2, rollout: "second", author: "root", time: 0 },
};

/** The nodes that `reports` omits have the current version. */
export function stateWithFile(reports: Readonly<Record<string, Partial<FileReport>>> = {}): ClusterState {
  const state = clusterState({ configuration: CONFIGURATION });
  const nodes = Object.fromEntries(
    Object.entries(state.status.nodes).map(([name, node]) => {
      const report = { installed: { [SITE_PEM.path]: SITE_PEM.rollout }, drift: {}, ...reports[name] };
      return [name, { ...node, conditions: { ...NO_CONDITIONS, files: report } }];
    }),
  );
  const result = { id: "third", paths: [SITE_PEM.path], outcome: "rejected", reason: "quoted line", time: 0 } as const;
  const files = { current: [SITE_PEM], previous: [{ ...SITE_PEM, version: 1 }], results: [result] };
  return { ...state, revision: { ...state.revision, files }, status: { ...state.status, nodes } };
}
