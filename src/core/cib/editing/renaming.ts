/** Renames an object and updates all references to it. Validation detects a clash with an existing id. */
import type { Configuration } from "../configuration.js";
import { mapResources } from "./map-resources.js";
import { rewriteReferences } from "./references.js";

export function renameObject(configuration: Configuration, from: string, to: string): Configuration {
  const rename = <T extends { readonly id: string }>(object: T): T =>
    object.id === from ? { ...object, id: to } : object;
  const resources = mapResources(configuration, (each) => {
    const own = rename(each);
    return own.kind === "primitive" && own.template === from ? { ...own, template: to } : own;
  });
  const { templates, tags, alerts, aclRoles } = configuration;
  const objects: Configuration = {
    ...resources,
    constraints: configuration.constraints.map(rename),
    ...(templates ? { templates: templates.map(rename) } : {}),
    ...(tags ? { tags: tags.map(rename) } : {}),
    ...(alerts ? { alerts: alerts.map(rename) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.map(rename) } : {}),
  };
  return rewriteReferences(objects, (id) => (id === from ? to : id));
}
