/** Converts the set-ups of earlier builds, which marked their resources only with a description. */
import { allResources, type Configuration, type Resource } from "../configuration.js";
import { mapResources } from "../editing/map-resources.js";
import { parseSetupOwner, type SetupOwner } from "../setups/setup-owner.js";
import { listSetups, withSetupOwner } from "../setups/setups.js";

/** Returns the same object if there is nothing to convert. A configuration that has a set-up is not from such a build. */
export function upgradeSetups(configuration: Configuration): Configuration {
  if (listSetups(configuration).length > 0 || !allResources(configuration).some(describedOwner)) return configuration;
  return mapResources(configuration, (resource) => {
    const owner = describedOwner(resource);
    return owner ? withSetupOwner(resource, owner) : resource;
  });
}

function describedOwner({ kind, id, description = "" }: Resource): SetupOwner | undefined {
  const setupKind = /^created by crm setup (.+)$/.exec(description)?.[1];
  const name = kind === "group" ? id : /^(.+)-(vip6?|proxy|proxies|unit|check\d*(-clone)?)$/.exec(id)?.[1];
  return setupKind && name ? parseSetupOwner(`${setupKind}:${name}`) : undefined;
}
