/** The setups in examples/ that the lab can run. */

import { labToolsMissing } from "../common/tools.js";
import type { Lab } from "../lab.js";
import { labObstacle } from "../namespaces/isolation.js";
import { haproxyAsCrmLines } from "./haproxy-as-crm-lines.js";
import { haproxyMysql } from "./haproxy-mysql.js";
import { haproxyTwoInstances } from "./haproxy-two-instances.js";
import { haproxyWithoutFailback } from "./haproxy-without-failback.js";
import { nginxTwoAddresses } from "./nginx-two-addresses.js";
import type { Setup } from "./site.js";
import { Site } from "./site.js";

export const SETUPS: readonly Setup[] = [
  haproxyAsCrmLines,
  haproxyWithoutFailback,
  haproxyMysql,
  haproxyTwoInstances,
  nginxTwoAddresses,
];

/** Returns why the setup cannot run on this host, or undefined if it can. */
export function obstacleTo({ name, needsRoot }: Setup): string | undefined {
  const obstacle = labToolsMissing() ?? labObstacle();
  return obstacle ?? (needsRoot && process.getuid?.() !== 0 ? `${name} must be run as root` : undefined);
}

/** Runs the setup and resolves with its failed checks. */
export async function playSetup(lab: Lab, setup: Setup, say: (line: string) => void): Promise<readonly string[]> {
  const site = await Site.build(lab, setup, say);
  await setup.play(site);
  const ended = site.cluster.unexpectedEnds.map(({ node, how }) => `the daemon of ${node} exited unexpectedly: ${how}`);
  return [...site.problems, ...ended, ...lab.troubles.map(({ message }) => message)];
}
