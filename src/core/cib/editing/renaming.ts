/** Renames an object and updates all references to it. Validation detects a clash with an existing id. */
import type { Configuration } from "../configuration.js";
import { mapResources } from "./map-resources.js";
import { rewriteReferences } from "./references.js";

export function renameObject(configuration: Configuration, from: string, to: string): Configuration {
  const rename = <T extends { readonly id: string }>(object: T): T =>
    object.id === from ? { ...object, id: to } : object;
  const withRenamedResources = mapResources(configuration, (each) => {
    const renamed = rename(each);
    return renamed.kind === "primitive" && renamed.template === from ? { ...renamed, template: to } : renamed;
  });
  const { templates, tags, alerts, aclRoles } = configuration;
  const withRenamedObjects: Configuration = {
    ...withRenamedResources,
    constraints: configuration.constraints.map(rename),
    ...(templates ? { templates: templates.map(rename) } : {}),
    ...(tags ? { tags: tags.map(rename) } : {}),
    ...(alerts ? { alerts: alerts.map(rename) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.map(rename) } : {}),
  };
  return rewriteReferences(withRenamedObjects, (id) => (id === from ? to : id));
}
