/**
 * Parses `witness.yaml`: the address that a witness listens on and the clusters that it serves.
 *
 *     port: 5403
 *     longest_lease: 10s
 *     clusters:
 *       - { name: web, key: /etc/quorate/witness/web.key }
 */

import * as z from "zod/mini";
import { DEFAULT_LONGEST_LEASE_MS } from "../../core/cluster/witness/messages.js";
import type { Millis } from "../../core/model/duration.js";
import { parseIpAddress } from "../../core/model/ip-address.js";
import { defined } from "../common/defined.js";
import {
  ABSOLUTE_PATH,
  duration,
  ifValid,
  LOG_LEVEL,
  mapping,
  nonEmptyList,
  PORT,
  parseSettings,
  type SettingsDocument,
  type SettingsResult,
  textMatching,
} from "../common/settings-schema.js";

export interface WitnessConfig {
  /** A local address. Default: all addresses. */
  readonly listen?: string;
  readonly port: number;
  /**
   * The upper limit for a lease. (Nodes request three token timeouts, and at least a second.) After a restart, the
   * witness waits this long before it grants its votes to a different partition.
   */
  readonly longestLeaseMs: Millis;
  /** Must survive a reboot. */
  readonly stateDir: string;
  readonly logLevel: z.output<typeof LOG_LEVEL>;
  readonly clusters: readonly { readonly name: string; readonly keyFile: string }[];
}

/** Three times the maximum token timeout. */
const MAX_LEASE_MS: Millis = 180_000;

const CLUSTER_NAME = textMatching('a name made of letters, digits, ".", "_" and "-"', (text) =>
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/.test(text),
);

const SETTINGS = mapping({
  listen: z.optional(textMatching("an IPv4 or IPv6 address", (text) => parseIpAddress(text) !== undefined)),
  port: z._default(PORT, 5403),
  longest_lease: z._default(duration(1000, MAX_LEASE_MS), DEFAULT_LONGEST_LEASE_MS),
  state: z._default(ABSOLUTE_PATH, "/var/lib/quorate-witness"),
  log: LOG_LEVEL,
  clusters: nonEmptyList(mapping({ name: CLUSTER_NAME, key: ABSOLUTE_PATH })),
});

const VALID_CLUSTER_NAMES = z.object({ clusters: z.array(ifValid(z.object({ name: CLUSTER_NAME }))) });

/** Reports all problems in one run. `file` is used only in their positions. */
export function parseWitnessYaml(text: string, file: string): SettingsResult<WitnessConfig> {
  return parseSettings(text, file, "witness.yaml", (document) => {
    const settings = document.validate(SETTINGS);
    checkUniqueClusters(document);
    if (!settings) return undefined;
    return {
      ...defined({ listen: settings.listen }),
      port: settings.port,
      longestLeaseMs: settings.longest_lease,
      stateDir: settings.state,
      logLevel: settings.log,
      clusters: settings.clusters.map(({ name, key }) => ({ name, keyFile: key })),
    };
  });
}

function checkUniqueClusters(document: SettingsDocument): void {
  const names = document.extract(VALID_CLUSTER_NAMES)?.clusters.map((cluster) => cluster?.name) ?? [];
  for (const [index, name] of names.entries())
    if (name && names.indexOf(name) < index) document.report(["clusters", index], `cluster ${name} is listed twice`);
}
