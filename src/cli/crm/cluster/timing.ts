/** `crm cluster timing`: shows or changes the token, the failure detection timeout. */

import { clusterProperty } from "../../../core/cib/options/registry.js";
import { watchdogTimeout } from "../../../core/fencing/watchdog.js";
import { claimExpiredAt, gatedClaimMs, leaseExpiredAt } from "../../../core/lease/timing.js";
import { HEARTBEATS_PER_TOKEN } from "../../../core/membership/state.js";
import { formatDuration } from "../../../core/model/duration.js";
import { TIMING_PROFILES } from "../../../core/model/timing.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { ExitCode } from "../../common/exit-codes.js";
import { currentTiming, describeTimingChange, setTiming } from "../../operations/timing.js";
import type { Command } from "../command.js";

const PROFILES = Object.entries(TIMING_PROFILES);

export const TIMING: Command = {
  arguments: "[profile|duration]",
  summary: `Show or change the token timeout, after which a silent node is lost: ${PROFILES.map(([name, ms]) => `${name} (${formatDuration(ms)})`).join(", ")}, or a duration.`,
  run: async (call) => {
    const { args, session } = call;
    if (args[0] !== undefined) await setTiming(call, args[0]);
    session.print(timingLines(await session.state()));
    return ExitCode.ok;
  },
};

function timingLines(state: ClusterState): readonly string[] {
  const { minMs, tokenMs, maxMs } = currentTiming(state);
  const { configuration } = state.revision;
  const settingMs = clusterProperty(configuration, "timing");
  const name = PROFILES.find(([, ms]) => ms === (settingMs ?? tokenMs))?.[0] ?? formatDuration(settingMs ?? tokenMs);
  const origin = settingMs === undefined && tokenMs !== TIMING_PROFILES.default ? " (from quorate.yaml)" : "";
  const change = describeTimingChange(state);
  const deviceMs = Math.max(0, ...Object.values(state.status.nodes).map(({ watchdogMs = 0 }) => watchdogMs));
  const watchdogMs = deviceMs && watchdogTimeout(configuration, deviceMs, maxMs);
  const ms = (value: number) => formatDuration(Math.round(value));
  return [
    `Timing:     ${name}${origin}${change ? `; ${change}` : ""}`,
    `Timeout:    a node is lost after ${ms(tokenMs)} without a heartbeat (the token timeout)`,
    `Heartbeats: every ${ms(minMs / HEARTBEATS_PER_TOKEN)}`,
    `Leases:     a lost node's address is free after ${ms(claimExpiredAt(0, gatedClaimMs(tokenMs)))}, or ${ms(leaseExpiredAt(0, tokenMs))} without nftables`,
    ...(watchdogMs > 0 ? [`Watchdog:   a lost node counts as fenced after another ${ms(watchdogMs)}`] : []),
  ];
}
