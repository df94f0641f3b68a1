/** Tells the node attributes that mean something to the cluster from those that are only stored. */

import { isObject, memoize } from "../model/records.js";
import type { Configuration } from "./configuration.js";
import { listChecks } from "./health/checks.js";
import { failureAttributeResource } from "./operations/failure-attributes.js";

/** The scheduler or the status reads these as numbers or keywords. */
const INTERPRETED_ATTRIBUTE =
  /^(?:(?:standby|standby-drain|maintenance|shutdown|terminate|pingd|#node-unfenced)$|#health|master-|(?:servers-(?:up|down|backup|disabled|unused|changed|interval)|held-connections|drain-deadline|stop-limit|resumable-stop|unloaded-files)\.)/;
/** The cluster reads these too, but their values are free text. */
const TEXT_ATTRIBUTE = /^(?:#|(?:site-name|standby-comment)$|(?:servers|handover-fallback)\.)/;

/** Returns whether the attribute has a number or a keyword that the cluster interprets in every configuration. */
export function isInterpretedAttribute(name: string): boolean {
  return INTERPRETED_ATTRIBUTE.test(name) || failureAttributeResource(name) !== undefined;
}

/**
 * Returns false only if no value of the attribute can change what the cluster does. Rules can occur anywhere, so any
 * string of the configuration that equals the name counts, and so does one that a rule could expand with `%1`.
 */
export function mayReadAttribute(configuration: Configuration, name: string): boolean {
  if (isInterpretedAttribute(name) || TEXT_ATTRIBUTE.test(name)) return true;
  const sections = Object.values(configuration).filter(isObject).map(stringsIn);
  if (sections.some(({ strings, hasCaptures }) => hasCaptures || strings.has(name))) return true;
  return configuration.resources.length > 0 && listChecks(configuration).some(({ attribute }) => attribute === name);
}

/** A change of an attribute keeps the other sections, so each has its own entry. */
const stringsIn = memoize((section: object) => {
  const strings = new Set<string>();
  let hasCaptures = false;
  const collect = (owner: object): void => {
    for (const [key, value] of Object.entries(owner)) {
      if (isObject(value)) collect(value);
      else if (typeof value === "string") {
        strings.add(value);
        hasCaptures ||= (key === "attribute" || key === "scoreAttribute") && value.includes("%");
      }
    }
  };
  collect(section);
  return { strings, hasCaptures };
});
