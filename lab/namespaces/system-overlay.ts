/**
 * Overlays /etc and /var with memory for the whole lab, so that third-party programs cannot modify the host.
 *
 * Machines created afterwards share the overlay. Requires root, because overlays are unreliable in a user namespace.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { LabError, runOrFail } from "../common/command.js";
import { insideLab } from "./isolation.js";

const FOLDERS = ["/etc", "/var"] as const;

export async function overlaySystemDirectories(): Promise<void> {
  if (!insideLab())
    throw new LabError("/etc and /var can be overlaid only inside a lab: start the program with runIsolated");
  for (const folder of FOLDERS) {
    const [upper, work] = ["upper", "work"].map((part) => join("/run/private-files", part, folder));
    for (const directory of [upper, work]) mkdirSync(directory ?? "", { recursive: true });
    const options = `lowerdir=${folder},upperdir=${upper},workdir=${work}`;
    await runOrFail(["mount", "-t", "overlay", "overlay", "-o", options, folder]);
  }
}
