/** Finds the metadata of built-in agents, without loading their code or koffi. */

import type { AgentName } from "../../core/cib/configuration.js";
import { OWN_PROVIDER } from "../agent-files.js";
import { CHECK_DESCRIPTION, PING_DESCRIPTION } from "./checks/description.js";
import type { AgentDescription } from "./description.js";
import { NOTIFY_DESCRIPTION } from "./notify/description.js";
import { PROCESS_DESCRIPTION } from "./process/description.js";
import { PROVIDER_VIP_DESCRIPTION } from "./provider-vip/description.js";
import { ROUTE_DESCRIPTION } from "./route/description.js";
import { ROUTED_VIP_DESCRIPTION } from "./routed-vip/description.js";
import { HAPROXY_DESCRIPTION, HTTPD_DESCRIPTION, LVS_DESCRIPTION, NGINX_DESCRIPTION } from "./servers/descriptions.js";
import { VIP_DESCRIPTION } from "./vip/description.js";

const DESCRIPTIONS: readonly AgentDescription[] = [
  // In alphabetical order.
  CHECK_DESCRIPTION,
  HAPROXY_DESCRIPTION,
  HTTPD_DESCRIPTION,
  LVS_DESCRIPTION,
  NGINX_DESCRIPTION,
  NOTIFY_DESCRIPTION,
  PING_DESCRIPTION,
  PROCESS_DESCRIPTION,
  PROVIDER_VIP_DESCRIPTION,
  ROUTE_DESCRIPTION,
  ROUTED_VIP_DESCRIPTION,
  VIP_DESCRIPTION,
];

/** Returns the description of a built-in agent, or undefined for any other agent. */
export function builtInDescription({ class: agentClass, provider, type }: AgentName): AgentDescription | undefined {
  return agentClass === "ocf" && provider === OWN_PROVIDER
    ? DESCRIPTIONS.find((each) => each.type === type)
    : undefined;
}
