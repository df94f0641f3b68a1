/** Keeps a server off a node on which its unit is masked. A direct start would lack the unit's limits and sandbox. */
import { resolve } from "node:path";
import { shellQuote } from "../../../../core/model/shell.js";
import { isSystemdRunning } from "../../../systemd/unit-name.js";
import type { SystemdUnits } from "../../../systemd/units.js";
import type { Server } from "../server.js";
import { listFoundUnits } from "./found-units.js";
import { hasOldMask } from "./old-masks.js";
import { askSystemd } from "./unit-lookup.js";

/** Where a name without a directory, and the programs of distributions, are found. */
const PROGRAM_DIRECTORIES = ["", "/usr/sbin/", "/usr/bin/", "/sbin/"];

/** Returns why a mask forbids a direct start of the server, or undefined if none does. */
export async function findMaskProblem(server: Server, systemd: SystemdUnits): Promise<string | undefined> {
  const { call, kind, settings } = server;
  if (!kind.units || server.unit || settings.unit || !isSystemdRunning()) return undefined;
  for (const name of kind.units.names) {
    if (!wouldRunIn(server, name) || hasOldMask(call, name)) continue;
    const { load } = await askSystemd(call, (deadline) => systemd.summary(name, deadline));
    if (load !== "masked") continue;
    // Only set-ups are tested strictly, and their commands cannot give the parameter.
    const alternative = call.proposal.isStrict ? "" : ", or set the parameter unit=none to start without the unit";
    return `${name} is masked: run 'systemctl unmask ${shellQuote(name)}'${alternative}`;
  }
  return undefined;
}

/** Tells the unit's own server from a second instance. systemd does not show the command line of a masked unit. */
function wouldRunIn({ call, kind }: Server, unit: string): boolean {
  if (listFoundUnits(call).some(({ name }) => name === unit)) return true;
  const conf = call.parameter("conf");
  const binary = call.parameter("binary");
  const programs = kind.packages.flatMap((name) => PROGRAM_DIRECTORIES.map((directory) => directory + name));
  const isUsualFile = !conf || kind.units?.defaultFiles.includes(resolve(conf)) === true;
  return isUsualFile && (!binary || programs.includes(binary));
}
