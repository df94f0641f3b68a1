import type { Clone, Primitive, Resource, Template } from "../../core/cib/configuration.js";

/** Gives each primitive the agent of its template. An unknown template is reported later, by validation. */
export function withTemplateAgents(resource: Resource, templates: readonly Template[]): Resource {
  const resolvePrimitive = (original: Primitive): Primitive => {
    if (original.template === undefined) return original;
    return {
      ...original,
      agent: templates.find(({ id }) => id === original.template)?.agent ?? {
        class: "ocf",
        provider: "heartbeat",
        type: "unknown",
      },
    };
  };
  const resolvePrimitiveOrGroup = (original: Clone["child"]): Clone["child"] =>
    original.kind === "primitive"
      ? resolvePrimitive(original)
      : { ...original, members: original.members.map(resolvePrimitive) };
  switch (resource.kind) {
    case "primitive":
    case "group":
      return resolvePrimitiveOrGroup(resource);
    case "clone":
      return { ...resource, child: resolvePrimitiveOrGroup(resource.child) };
  }
}
