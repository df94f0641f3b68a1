/**
 * Private node attributes (attrd_updater(8), `--private`), which agents use to exchange values during a transition.
 *
 * They are transient attributes whose stored name has a prefix, so replication needs no special case and rules do not
 * match them. They do not appear in the CIB, and changing them does not run the scheduler.
 */
const PREFIX = "#private-";

export function privateAttributeName(name: string): string {
  return PREFIX + name;
}

export function isPrivateAttribute(storedName: string): boolean {
  return storedName.startsWith(PREFIX);
}
