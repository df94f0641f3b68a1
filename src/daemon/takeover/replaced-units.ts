/** The systemd units whose services no longer start at boot, because the cluster starts or replaces them. */
import { basename } from "node:path";
import { OWN_PROVIDER } from "../../agents/agent-files.js";
import { unitName } from "../../agents/systemd/unit-name.js";
import { type Configuration, type Primitive, primitivesOf } from "../../core/cib/configuration.js";
import { primitiveValues } from "../../core/cib/options/attribute-sets.js";
import { getOwn } from "../../core/model/records.js";
import { HOST_PROGRAMS, PACEMAKER_PROGRAMS } from "../../core/protocol/host-tasks.js";
import { readRecord } from "./retirement.js";

/** The units that distributions ship for the servers of the built-in agents. */
export const SERVER_UNITS = {
  haproxy: ["haproxy"],
  nginx: ["nginx"],
  httpd: ["apache2", "httpd"],
  lvs: ["keepalived"],
};

/**
 * Returns the sorted full names of the units whose work the cluster has taken over, even if they are not installed.
 * `persistent` has the records of retired programs.
 */
export function listReplacedUnits(configuration: Configuration, persistent: string): string[] {
  const managed = configuration.resources.flatMap(primitivesOf).flatMap((each) => unitsOf(each, configuration));
  const retired = [...HOST_PROGRAMS, ...PACEMAKER_PROGRAMS].flatMap(
    (program) => readRecord(program, { persistent })?.enabledUnits ?? [],
  );
  return [...new Set([...managed, ...retired].flatMap((name) => unitName(name) ?? []))].sort();
}

function unitsOf(primitive: Primitive, configuration: Configuration): readonly string[] {
  const { agent } = primitive;
  if (["systemd", "service", "lsb"].includes(agent.class)) return [agent.type];
  if (agent.provider !== OWN_PROVIDER) return [];
  const { unit, command = "" } = primitiveValues(primitive, configuration).params;
  if (unit) return unit === "none" ? [] : [unit];
  if (agent.type === "process") return [basename(command.split(" ", 1)[0] ?? "")];
  return getOwn(SERVER_UNITS, agent.type) ?? [];
}
