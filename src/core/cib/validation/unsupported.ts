/**
 * Pacemaker options that Quorate does not implement yet. They are refused, so that an administrator cannot rely on an
 * option that is silently ignored.
 */

export type OptionScope = "property" | "resource-meta" | "operation" | "fence-device";

const UNSUPPORTED_META: ReadonlyMap<string, string> = new Map([
  ["remote-node", "guest nodes"],
  ["container", "resources inside another resource"],
]);

/** The error message for an unsupported option. Undefined if it is supported. */
export function unsupportedReason(scope: OptionScope, name: string): string | undefined {
  const feature = scope === "resource-meta" ? UNSUPPORTED_META.get(name) : undefined;
  return feature && `${name} is not supported yet: Quorate has no ${feature}`;
}

/** The configuration model cannot hold a bundle, so the readers refuse it with this message. */
export function bundleRefusal(id: string): string {
  return `bundle ${id}: bundles are not supported; run the container with ocf:heartbeat:podman instead`;
}
