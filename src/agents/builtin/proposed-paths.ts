import { EXPOSED_PATH_RC } from "../../core/cib/operations/proposal.js";
import type { PrivilegedPath } from "../../core/cib/privileged-paths.js";
import { PathAudit } from "../path-audit.js";
import { AgentFailure } from "./agent.js";

/** Throws an AgentFailure if another user can change one of the files. Even the trial of a change would run them as root. */
export async function refuseExposedPaths(paths: readonly PrivilegedPath[]): Promise<void> {
  const [exposure] = await new PathAudit().run(paths.filter(({ path }) => path.startsWith("/")));
  if (exposure) throw new AgentFailure(EXPOSED_PATH_RC, exposure);
}
