import type { AttributeReading, AttributeStore } from "../../agents/builtin/vip/handover/attributes.js";
import { runDrainProcess } from "../../agents/builtin/vip/handover/drain-process.js";
import { ClusterClient } from "../../client/cluster-client.js";
import type { Values } from "../../core/cib/configuration.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import type { Request, Response } from "../../core/protocol/client-api.js";

const TIMEOUT_MS: Millis = 10_000;

export async function vipDrain([directory = ""]: readonly string[]): Promise<number> {
  const store = new DaemonAttributes();
  await runDrainProcess(directory, store).finally(() => store.close());
  return 0;
}

/** Makes one attempt for each request, because the next poll repeats it. */
class DaemonAttributes implements AttributeStore {
  private client: ClusterClient | undefined;

  async read(): Promise<AttributeReading> {
    if (!this.client || this.client.isClosed) this.client = await ClusterClient.open().catch(() => undefined);
    if (!this.client) return { kind: "no-daemon" };
    const response = await this.request({ kind: "get-state" });
    if (response?.kind !== "state" || response.state.dc === undefined) return { kind: "unavailable" };
    const { self, status, revision } = response.state;
    const { [self]: own, ...others } = status.nodes;
    // A lost node keeps its attributes, but forwards nothing.
    const present = Object.values(others).filter(({ state, awaited }) => state !== "lost" || awaited !== undefined);
    return {
      kind: "read",
      self,
      own: own?.attributes ?? {},
      permanent: effectiveValues(revision.configuration.nodes[self]?.attributes),
      others: present.map((node) => node.attributes),
    };
  }

  async write(node: NodeName, set: Values, remove: readonly string[]): Promise<boolean> {
    const response = await this.request({ kind: "set-status-attributes", node, set, remove });
    return response?.kind === "done";
  }

  close(): void {
    this.client?.close();
  }

  private async request(request: Request): Promise<Response | undefined> {
    return this.client?.request(request, TIMEOUT_MS).catch(() => undefined);
  }
}
