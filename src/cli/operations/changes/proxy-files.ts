/** Finds and compares the configuration files of the proxies of set-ups. */

import { DEFAULT_CONFIGURATIONS } from "../../../agents/host-programs.js";
import type { Primitive, Values } from "../../../core/cib/configuration.js";
import { findFile } from "../../../core/cib/files/managed-files.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { LVS_FILE } from "../../../formats/keepalived/lvs.js";
import type { SessionServices } from "../session-services.js";
import { printDifferences, readCopies } from "./files.js";

export function proxyFile({ params, agent }: Primitive): string {
  const defaults: Values = { ...DEFAULT_CONFIGURATIONS, lvs: LVS_FILE };
  return effectiveValues(params).conf ?? defaults[agent.type] ?? "";
}

/** Shows how the nodes' copies of the proxy's configuration differ. Only root may read them. */
export async function compareProxyFiles(session: SessionServices, state: ClusterState, path: string): Promise<void> {
  const copies = await readCopies(session, state, path).catch(() => []);
  const local = copies.find(({ node }) => node === state.self);
  if (local?.kind !== "read") return;
  const managed = findFile(state.revision.files?.current ?? [], path);
  if (managed?.template) return;
  const secret = managed?.secret === true;
  const nodes = printDifferences(session, path, { ...local, label: `on ${state.self}`, secret }, copies);
  if (nodes.length === 0) return;
  session.warn(
    `${path} on ${nodes.join(", ")} differs from the file on ${state.self}, so a failover changes what clients get; ` +
      "merge the differences before you run `crm file add`",
  );
}
