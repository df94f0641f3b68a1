/** Converts a configuration that an earlier build has written. */
import { upgradeSetups } from "../../cib/legacy/setups.js";
import { memoize } from "../../model/records.js";
import { cause, traceCause } from "../../model/trace.js";
import { findWriteObstacle, proposeRevision } from "./commit.js";
import type { StepContext } from "./state.js";

const upgraded = memoize(upgradeSetups);

/** Runs on the DC once the view is ready. Only a revision of an earlier view can come from an earlier build. */
export function upgradeConfiguration(context: StepContext): void {
  const { config, replication, view } = context.dc;
  const { revision: current } = replication;
  if (config.writing || current.previousMembership || current.version.epoch >= view.id.epoch) return;
  const configuration = upgraded(current.configuration);
  if (configuration === current.configuration || findWriteObstacle(context)) return;
  const comment = traceCause(context, cause("upgrade-setups", [], "convert the set-ups of an earlier version"));
  const draft = { author: "quorated", comment, configuration, membership: current.membership };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", revision, message: "" }));
}
