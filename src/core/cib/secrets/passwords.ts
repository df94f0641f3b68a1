/**
 * Passwords: parameters of resources and alerts whose names start with `passw`, API tokens, and the URLs of webhooks. They are shown
 * as `******`. When an edited configuration is loaded again, obscured values are restored from the current one.
 */

import { mapValues } from "../../model/records.js";
import type { Alert, Configuration, Resource, Template, Values, XmlNote } from "../configuration.js";
import { mapChildren } from "../editing/map-resources.js";
import { mapSets } from "../options/attribute-sets.js";

export const OBSCURED = "******";

/** The attribute of an alert that has the URL of a webhook. Whoever knows that URL can post to it. */
export const WEBHOOK_URL = "webhook_url";

export function isSecretName(name: string): boolean {
  return name.startsWith("passw") || name === "token" || name === WEBHOOK_URL;
}

/** Returns whether the configuration contains masked values, as in a report or the output for an unprivileged user. */
export function isRedacted(configuration: Configuration): boolean {
  const text = JSON.stringify(configuration);
  // A whole value, the password of a URL, and the path of a webhook.
  return [`:"${OBSCURED}"`, `:${OBSCURED}@`, `/${OBSCURED}"`].some((form) => text.includes(form));
}

/** Obscures the parameters whose names satisfy `isSecret`. */
export function obscureSecrets(configuration: Configuration, isSecret = isSecretName): Configuration {
  const obscured = mapParams(configuration, (_id, name, value) => (isSecret(name) ? OBSCURED : value));
  const { xmlNotes } = configuration;
  return xmlNotes ? { ...obscured, xmlNotes: xmlNotes.map(obscureNote) } : obscured;
}

/** Restores obscured values from `base`. A value that `base` lacks stays obscured, and validation refuses it. */
export function restoreSecrets(configuration: Configuration, base: Configuration): Configuration {
  const passwords = new Map<string, string>();
  mapParams(base, (owner, name, value, set) => {
    if (isSecretName(name)) passwords.set(`${owner} ${set} ${name}`, value);
    return value;
  });
  return mapParams(configuration, (owner, name, value, set) => {
    return isSecretName(name) && value === OBSCURED ? (passwords.get(`${owner} ${set} ${name}`) ?? value) : value;
  });
}

/**
 * Returns the new value of a parameter. `owner` is the id of a resource, template or alert. `set` is the index of the
 * set that holds the value.
 */
type ParamReplacer = (owner: string, name: string, value: string, set: number) => string;

/** Applies `replace` to every parameter of the resources, templates and alerts. */
export function mapParams(configuration: Configuration, replace: ParamReplacer): Configuration {
  const { resources, templates, alerts } = configuration;
  return {
    ...configuration,
    resources: resources.map((resource) => mapResource(resource, replace)),
    ...(templates ? { templates: templates.map((template) => mapOwnParams(template, replace)) } : {}),
    ...(alerts ? { alerts: alerts.map((alert) => mapAlert(alert, replace)) } : {}),
  };
}

/** Returns an owner from `mapParams` for a message. That of a recipient's attribute contains the secret recipient. */
export function describeParamOwner(owner: string): string {
  return owner.replace(/^(\S+) to .*/s, "a recipient of $1");
}

function mapResource(resource: Resource, replace: ParamReplacer): Resource {
  return mapChildren(mapOwnParams(resource, replace), (child) => mapResource(child, replace));
}

function mapAlert(alert: Alert, replace: ParamReplacer): Alert {
  const { id, attributes, recipients } = alert;
  return {
    ...alert,
    attributes: mapValueSet(attributes, id, replace),
    recipients: recipients.map((each) => ({
      ...each,
      attributes: mapValueSet(each.attributes, `${id} to ${each.value}`, replace),
    })),
  };
}

function mapOwnParams<T extends Resource | Template>(owner: T, replace: ParamReplacer): T {
  const { id, params } = owner;
  return params ? { ...owner, params: mapSets(params, (values, set) => mapValueSet(values, id, replace, set)) } : owner;
}

function mapValueSet(values: Values, owner: string, replace: ParamReplacer, set = 0): Values {
  return mapValues(values, (value, name) => replace(owner, name, value, set));
}

/**
 * Returns the note with its passwords masked. XML notes contain the text of duplicate and referenced parameters, so
 * they can contain passwords too.
 */
function obscureNote(note: XmlNote): XmlNote {
  const obscureChild = <T extends { readonly xml?: string }>(child: T): T =>
    child.xml === undefined ? child : { ...child, xml: child.xml.replace(/<nvpair [^>]*>/g, obscureNvpair) };
  return {
    ...note,
    ...(note.children ? { children: note.children.map(obscureChild) } : {}),
    ...(note.without ? { without: note.without.map(obscureChild) } : {}),
  };
}

function obscureNvpair(pair: string): string {
  const [, name = ""] = / name="([^"]*)"/.exec(pair) ?? [];
  return isSecretName(name) ? pair.replace(/ value="[^"]*"/, ` value="${OBSCURED}"`) : pair;
}
