/** The options that Quorate acts on and Pacemaker ignores. An export drops them, and an import reports them. */

import { PACEMAKER_ALERT_USER } from "../../core/cib/alert-users.js";
import type { Configuration } from "../../core/cib/configuration.js";
import { BACKEND_EXPECT } from "../../core/cib/health/backend-expectations.js";
import { CLIENT_PORTS } from "../../core/cib/health/client-ports.js";
import { SETUP_META } from "../../core/cib/setups/setup-owner.js";
import { STANDBY_COMMENT, STANDBY_DRAIN } from "../../core/cib/standby.js";
import { getOwn } from "../../core/model/records.js";
import type { XmlElement } from "../xml/element.js";
import { configurationElement } from "./printer.js";

interface QuorateOption {
  /** The behaviour under Pacemaker, which lacks the option. */
  readonly consequence: string;
  /** It makes root run a command, open a connection or write a file. */
  readonly actsAsRoot?: true;
}

const TOLERANCE = { consequence: "the first failure of the monitor counts" };

/** By `NAME` or `NAME=VALUE`. `check` also stands for every `check-*`. */
const OPTIONS: Readonly<Record<string, QuorateOption>> = {
  "two-node-mode": { consequence: "two nodes need two_node in corosync.conf, and a fence device" },
  "two-node-gateway": { consequence: "the gateway does not decide a network partition" },
  "unmerged-revisions": { consequence: "the status does not warn about them" },
  "readiness-check-interval": { consequence: "Pacemaker has no readiness tests" },
  "failure-retry-max-delay": { consequence: "a resource that has failed everywhere waits for its failure-timeout" },
  "failure-retry-promote": { consequence: "a clone that has failed everywhere waits for its failure-timeout" },
  "daemon-restart-timeout": { consequence: "a node whose daemon exits is fenced" },
  [STANDBY_DRAIN]: { consequence: "Pacemaker does not drain connections" },
  [STANDBY_COMMENT]: { consequence: "the status shows it only among the node attributes" },
  timing: { consequence: "set totem.token in corosync.conf" },
  "requires=lease": {
    consequence:
      "the resource needs a fence device; remove the option in Quorate too, or the address disappears when quorated stops",
  },
  [SETUP_META]: { consequence: "Pacemaker has no set-ups" },
  [CLIENT_PORTS]: { consequence: "Pacemaker does not probe addresses", actsAsRoot: true },
  [BACKEND_EXPECT]: { consequence: "Pacemaker does not watch backends" },
  trace: { consequence: "use the parameter trace_ra", actsAsRoot: true },
  "trace-directory": { consequence: "use the parameter trace_dir", actsAsRoot: true },
  check: { consequence: "Pacemaker has no health checks, so only the agent's monitor remains", actsAsRoot: true },
  fails: TOLERANCE,
  timeouts: TOLERANCE,
};

const ALERT_USER_OPTION: QuorateOption = {
  consequence: `the alert runs as ${PACEMAKER_ALERT_USER}, who may change the whole cluster`,
  actsAsRoot: true,
};

/**
 * Returns the description of an option that only Quorate has, or undefined for any other option. `ownerTag` is the tag
 * of the element that has the option.
 */
export function findQuorateOption(name: string, value: string, ownerTag = ""): QuorateOption | undefined {
  if (ownerTag === "alert" && name === "user") return value === PACEMAKER_ALERT_USER ? undefined : ALERT_USER_OPTION;
  return getOwn(OPTIONS, /^check[-_]/.test(name) ? "check" : name) ?? getOwn(OPTIONS, `${name}=${value.toLowerCase()}`);
}

/** `owner` is the id of the enclosing object, or the tag of a section. */
interface QuorateSetting extends QuorateOption {
  readonly owner: string;
  readonly name: string;
  readonly value: string;
}

/**
 * Returns the uses of options that only Quorate has. Includes templates, defaults, operations, and sets whose rules do
 * not apply now.
 */
export function listQuorateSettings(configuration: Configuration): QuorateSetting[] {
  return settingsIn(configurationElement(configuration, {}));
}

function settingsIn(parent: XmlElement): QuorateSetting[] {
  const { tag, attributes, children } = parent;
  const sets = children.filter((set) => tag === "op" || ["meta_attributes", "cluster_property_set"].includes(set.tag));
  const pairs = [
    ...(tag === "op" ? Object.entries(attributes) : []),
    ...sets.flatMap((set) => set.children.map((pair) => [pair.attributes.name, pair.attributes.value])),
  ];
  const own = pairs.flatMap(([name = "", value = ""]) => {
    const option = findQuorateOption(name, value, tag);
    return option ? { ...option, owner: attributes.id ?? tag, name, value } : [];
  });
  return [...own, ...children.flatMap(settingsIn)];
}
