/** Renames an object and updates all references to it. Validation detects a clash with an existing id. */
import type { Configuration } from "./configuration.js";
import { withEachResource } from "./each-resource.js";
import { withReferences } from "./references.js";

export function renamed(configuration: Configuration, from: string, to: string): Configuration {
  const named = <T extends { readonly id: string }>(object: T): T =>
    object.id === from ? { ...object, id: to } : object;
  const resources = withEachResource(configuration, (each) => {
    const own = named(each);
    return own.kind === "primitive" && own.template === from ? { ...own, template: to } : own;
  });
  const { templates, tags, alerts, aclRoles } = configuration;
  const objects: Configuration = {
    ...resources,
    constraints: configuration.constraints.map(named),
    ...(templates ? { templates: templates.map(named) } : {}),
    ...(tags ? { tags: tags.map(named) } : {}),
    ...(alerts ? { alerts: alerts.map(named) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.map(named) } : {}),
  };
  return withReferences(objects, (id) => (id === from ? to : id));
}
