/** Validates a configuration against the cluster's node list. */

import type { Configuration } from "../../core/cib/configuration.js";
import { formatPath } from "../../core/cib/path.js";
import type { Issue } from "../../core/cib/validation/issue.js";
import { validateConfiguration } from "../../core/cib/validation/validate.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";

export function issuesIn(configuration: Configuration, { layout }: ClusterState): readonly Issue[] {
  return validateConfiguration(configuration, { nodes: Object.keys(layout.nodes) });
}

export function issueText(issue: Issue): string {
  return `${formatPath(issue.path)}: ${problemText(issue)}`;
}
