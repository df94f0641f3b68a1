/** Finds the proxies that an upgrade must not keep off this node (agents/builtin/servers/units/old-masks.ts). */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { OWN_PROVIDER } from "../../agents/agent-files.js";
import { recordOldMasks } from "../../agents/builtin/servers/units/old-masks.js";
import { type Configuration, primitivesOf } from "../../core/cib/configuration.js";
import { primitiveValues } from "../../core/cib/options/attribute-sets.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { SERVER_UNITS } from "../takeover/replaced-units.js";

/** Call it before any agent runs. `stored` is the configuration on disk, which a new node lacks. Never throws. */
export function keepOldMasks(
  stored: Configuration | undefined,
  { stateDir, runDir }: Pick<QuorateConfig, "stateDir" | "runDir">,
  warn: (message: string) => void,
): void {
  try {
    const listUnits = () => new Map(stored ? listDefaultUnits(stored, runDir) : []);
    for (const resource of recordOldMasks(join(stateDir, "agents"), listUnits))
      warn(
        `${resource} may still start without its masked unit on this node: set its parameter unit=none, or unmask the unit`,
      );
  } catch (error) {
    warn(`cannot record which units of proxies are masked: ${errorSummary(error)}`);
  }
}

/** Returns the distribution's units of each proxy that names no unit, and does not run in one at present. */
function listDefaultUnits(configuration: Configuration, runDir: string): [ResourceId, string[]][] {
  return configuration.resources.flatMap(primitivesOf).flatMap((primitive) => {
    const { id, agent } = primitive;
    const names = agent.provider === OWN_PROVIDER && agent.type !== "lvs" && getOwn(SERVER_UNITS, agent.type);
    if (!names || primitiveValues(primitive, configuration).params.unit) return [];
    const runsInUnit = existsSync(join(runDir, "agents", `${agent.type}-${id}.unit`));
    return runsInUnit ? [] : [[id, names.map((name) => `${name}.service`)]];
  });
}
