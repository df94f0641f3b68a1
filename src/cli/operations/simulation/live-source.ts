/** Reads the scheduler input from the selected CIB: the local daemon's, a shadow CIB or CIB_file. */

import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../session.js";
import { NO_OPTIONS } from "../session-services.js";

/**
 * Returns the scheduler's input for the cluster, and on request the attributes of its CIB. `now` is in milliseconds
 * since the epoch.
 */
export async function readLiveCluster(now: number, withAttributes: boolean) {
  const session = new Session(processTerminal(), { ...NO_OPTIONS, no: true });
  try {
    const input = inputWithSecrets(await session.state(), now);
    return {
      input,
      document: withAttributes ? { attributes: (await session.readCibXml()).element.attributes } : undefined,
    };
  } finally {
    session.close();
  }
}
