/** `crm cluster rotate-key`. The DC performs the rotation (core/node/config/key-rotation.ts); the command waits. */

import { ExitCode } from "../../common/exit-codes.js";
import { waitForRotation } from "../../operations/key-rotation.js";
import type { Command, Invocation } from "../command.js";

export const ROTATE_KEY: Command = {
  arguments: "",
  summary: "Replace the cluster key on all nodes and the witness without downtime, and revoke all join tokens.",
  options: [
    {
      flags: "--exclude-offline",
      summary: "Skip offline nodes and an offline witness. Copy the new key to them manually.",
    },
  ],
  run: rotateKey,
};

async function rotateKey({ options, session, line }: Invocation): Promise<number> {
  const excludeOffline = options.excludeOffline === true;
  await session.request({ kind: "change-credentials", change: { kind: "rotate-key", excludeOffline }, comment: line });
  if (!(await waitForRotation(session))) return ExitCode.timeout;
  if (excludeOffline) {
    session.warn(
      "copy the key file to each offline node before you start it; for an offline witness, copy the output of: quorated --witness-key",
    );
  }
  return ExitCode.ok;
}
