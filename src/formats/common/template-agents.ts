import type { AgentName, Configuration } from "../../core/cib/configuration.js";
import { mapResources } from "../../core/cib/editing/map-resources.js";

const UNKNOWN_AGENT: AgentName = { class: "ocf", provider: "heartbeat", type: "unknown" };

/** Gives each primitive the agent of its template. An unknown template is reported later, by validation. */
export function withTemplateAgents(configuration: Configuration): Configuration {
  return mapResources(configuration, (resource) => {
    if (resource.kind !== "primitive" || resource.template === undefined) return resource;
    const template = configuration.templates?.find(({ id }) => id === resource.template);
    return { ...resource, agent: template?.agent ?? UNKNOWN_AGENT };
  });
}
