/** Checks the kernel's IPVS table, which keepalived maintains, and reports its real servers. */
import type { Millis } from "../../../core/model/duration.js";
import { readStatements } from "../../../formats/keepalived/statements.js";
import { readVirtualServers, type VirtualServer } from "../../../formats/keepalived/virtual-servers.js";
import type { AgentCall } from "../agent.js";
import { failure, waitUntil } from "../agent.js";
import { timeToMs } from "../parameters.js";
import { listChildren, readProcess } from "../processes.js";
import { readOrEmpty } from "./configuration.js";
import { compareWithTable, parseIpvsTable, type TableComparison } from "./ipvs-table.js";
import type { Inspection, ServerHealth, ServerKind } from "./server-agent.js";
import { countAttributes, resourceOf, type ServerState, stateAttributes } from "./server-attributes.js";
import type { Settings } from "./settings.js";

/** keepalived may have to load kernel modules first. */
const TABLE_WAIT_MS: Millis = 8000;

export class Lvs implements ServerKind {
  private parsed: { readonly text: string; readonly servers: readonly VirtualServer[] } = { text: "", servers: [] };

  async locate(_call: AgentCall, { binary = "", pidfile = "" }: Settings) {
    return { program: binary, pidFile: pidfile };
  }

  hasBackends(): boolean {
    return true;
  }

  async check(inspection: Inspection): Promise<ServerHealth> {
    const { call, main, warnings } = inspection;
    const { missing, servers } = await this.compare(inspection);
    // A reload would not restore them: keepalived compares the new file with the old one, not with the kernel.
    if (missing.length > 0) throw failure(describeMissing(missing));
    const checkers = listChildren(main.pid).flatMap((pid) => readProcess(pid) ?? []);
    const suspended = checkers.find(({ isSuspended }) => isSuspended);
    if (suspended)
      throw failure(`the health checker is suspended by a signal: resume it with 'kill -CONT ${suspended.pid}'`);
    if (checkers.length === 0) warnings.push(`the health checker has exited, and ${main.name} has yet to restart it`);
    publish(call, servers);
    return { isResponsive: true, hasServed: async () => servers.some(isUsable) };
  }

  async report(inspection: Inspection): Promise<void> {
    publish(inspection.call, (await this.compare(inspection)).servers);
  }

  async waitUntilServing(inspection: Inspection): Promise<void> {
    const { call, settings } = inspection;
    await waitUntil(call, TABLE_WAIT_MS, async () => (await this.compare(inspection)).missing.length === 0);
    const { missing } = await this.compare(inspection);
    if (missing.length > 0) throw failure(`${describeMissing(missing)}: check keepalived's log`);
    const hasUsableServer = async () => (await this.compare(inspection)).servers.some(isUsable);
    await waitUntil(call, timeToMs(settings.backend_wait ?? "0"), hasUsableServer);
  }

  private async compare({ call, configuration: text }: Inspection): Promise<TableComparison> {
    if (text !== this.parsed.text) {
      // keepalived has accepted the text, and the script has expanded its includes and conditions.
      const context = { node: call.parameter("CRM_meta_on_node"), include: () => [], reportError: () => undefined };
      this.parsed = { text, servers: readVirtualServers(readStatements({ file: "", text }, context)) };
    }
    return compareWithTable(this.parsed.servers, parseIpvsTable(await readOrEmpty(call, "/proc/net/ip_vs")));
  }
}

function describeMissing(names: readonly string[]): string {
  return `the kernel's IPVS table lacks the virtual server ${names.join(", ")}`;
}

function isUsable({ admin, health }: ServerState): boolean {
  return admin === "ready" && health !== "down";
}

function publish(call: AgentCall, servers: readonly ServerState[]): void {
  call.publishAttributes({
    ...countAttributes(resourceOf(call), servers, isUsable),
    ...stateAttributes(resourceOf(call), servers),
  });
}
