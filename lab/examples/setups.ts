/** The setups in examples/ that the lab can run. */

import { labToolsMissing } from "../common/tools.js";
import type { Lab } from "../lab.js";
import { whyLabUnavailable } from "../namespaces/isolation.js";
import { bgpAnycast } from "./bgp-anycast.js";
import { dnsPair } from "./dns-pair.js";
import type { Example } from "./example.js";
import { haproxyAsCrmLines } from "./haproxy-as-crm-lines.js";
import { haproxyMysql } from "./haproxy-mysql.js";
import { haproxyTwoInstances } from "./haproxy-two-instances.js";
import { haproxyWithoutFailback } from "./haproxy-without-failback.js";
import { kubernetes } from "./kubernetes.js";
import { letsEncrypt, letsEncryptNginx } from "./lets-encrypt.js";
import { nginxTwoAddresses } from "./nginx-two-addresses.js";
import { patroni } from "./patroni.js";
import { postgresql } from "./postgresql.js";
import { router } from "./router.js";
import { type Setup, Site } from "./site.js";
import { twoSites } from "./two-sites.js";

export const SETUPS: readonly Example[] = [
  ...[haproxyAsCrmLines, haproxyWithoutFailback, haproxyMysql, haproxyTwoInstances, nginxTwoAddresses, postgresql].map(
    onOneSite,
  ),
  onOneSite(letsEncrypt),
  onOneSite(letsEncryptNginx),
  onOneSite(dnsPair),
  onOneSite(patroni),
  onOneSite(kubernetes),
  onOneSite(bgpAnycast),
  onOneSite(router),
  twoSites,
];

/** Returns why the setup cannot run on this host, or undefined if it can. */
export function whyUnavailable({ name, needsRoot, whyProgramsMissing }: Example): string | undefined {
  const reason = labToolsMissing() ?? whyLabUnavailable() ?? whyProgramsMissing?.();
  return reason ?? (needsRoot && process.getuid?.() !== 0 ? `${name} must be run as root` : undefined);
}

function onOneSite(setup: Setup): Example {
  return { ...setup, run: (lab, log) => runSetup(lab, setup, log) };
}

async function runSetup(lab: Lab, setup: Setup, log: (line: string) => void): Promise<readonly string[]> {
  const site = await Site.build(lab, setup, log);
  await setup.run(site);
  const exits = site.cluster.unexpectedExits.map(
    ({ node, reason }) => `the daemon of ${node} exited unexpectedly: ${reason}`,
  );
  return [...site.problems, ...exits, ...lab.errors.map(({ message }) => message)];
}
