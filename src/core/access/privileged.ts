/** Detects privileged settings, whose effect reaches beyond the object that holds them. They require `write cib`. */

import { type AttributeSet, allResources, type Configuration, type Values } from "../cib/configuration.js";
import { FILE_REPORT_ATTRIBUTE, INSTALL_ATTRIBUTE } from "../cib/file-status.js";
import { TRACE_DIRECTORY } from "../cib/options/tracing.js";
import { isAclEnabled } from "./rules.js";

/** Node attributes that fence or shut down their node, or steer a rollout of managed files. */
export const PRIVILEGED_ATTRIBUTES: readonly string[] = [
  "terminate",
  "shutdown",
  FILE_REPORT_ATTRIBUTE,
  INSTALL_ATTRIBUTE,
];

/** Describes the first privileged setting that `after` adds, as in "set trace-directory of db to /tmp". */
export function privilegedChange(before: Configuration, after: Configuration): string | undefined {
  if (!isAclEnabled(after)) return "turn off enable-acl";
  const existingSettings = new Set(privilegedSettings(before));
  return privilegedSettings(after).find((setting) => !existingSettings.has(setting));
}

function privilegedSettings(configuration: Configuration): readonly string[] {
  const { nodes, templates = [] } = configuration;
  return [
    // Root creates this directory and writes files into it.
    ...[...allResources(configuration), ...templates].flatMap(({ id, meta, metaSets }) =>
      describeSettings(id, TRACE_DIRECTORY, meta, metaSets),
    ),
    ...Object.entries(nodes).flatMap(([node, { attributes, attributeSets }]) =>
      PRIVILEGED_ATTRIBUTES.flatMap((name) => describeSettings(node, name, attributes, attributeSets)),
    ),
  ];
}

/** Includes values that another set overrides, because they can take effect later. */
function describeSettings(
  owner: string,
  name: string,
  plain: Values,
  sets: readonly AttributeSet[] = [],
): readonly string[] {
  const valueSets = [plain, ...sets.map(({ values }) => values)];
  return valueSets.flatMap((values) =>
    values[name] === undefined ? [] : [`set ${name} of ${owner} to ${values[name]}`],
  );
}
