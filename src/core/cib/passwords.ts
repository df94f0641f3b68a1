/**
 * Passwords: parameters of resources and alerts whose names start with `passw`. They are shown as `******`. When an
 * edited configuration is loaded again, obscured values are restored from the current one.
 */
import type { Alert, AttributeSet, Clone, Configuration, Group, Resource, Values, XmlNote } from "./configuration.js";

export const OBSCURED = "******";

export function isSecretName(name: string): boolean {
  return name.startsWith("passw");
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
  mapParams(base, (owner, name, value) => {
    if (isSecretName(name)) passwords.set(`${owner} ${name}`, value);
    return value;
  });
  return mapParams(configuration, (owner, name, value) => {
    return isSecretName(name) && value === OBSCURED ? (passwords.get(`${owner} ${name}`) ?? value) : value;
  });
}

/** `owner` is the id of a resource, template or alert, followed by the set's index if the value is in a set. */
type ParamReplacer = (owner: string, name: string, value: string) => string;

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

function mapResource(resource: Resource, replace: ParamReplacer): Resource {
  switch (resource.kind) {
    case "primitive":
      return mapOwnParams(resource, replace);
    case "group":
      return mapGroup(resource, replace);
    case "clone":
      return { ...mapOwnParams(resource, replace), child: mapChild(resource.child, replace) };
  }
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

function mapChild(child: Clone["child"], replace: ParamReplacer): Clone["child"] {
  return child.kind === "primitive" ? mapOwnParams(child, replace) : mapGroup(child, replace);
}

function mapGroup(group: Group, replace: ParamReplacer): Group {
  return { ...mapOwnParams(group, replace), members: group.members.map((member) => mapOwnParams(member, replace)) };
}

interface WithParams {
  readonly id: string;
  readonly params?: Values;
  readonly paramSets?: readonly AttributeSet[];
}

function mapOwnParams<T extends WithParams>(owner: T, replace: ParamReplacer): T {
  const { id, params, paramSets } = owner;
  return {
    ...owner,
    ...(params ? { params: mapValueSet(params, id, replace) } : {}),
    ...(paramSets
      ? {
          paramSets: paramSets.map((set, index) => ({
            ...set,
            values: mapValueSet(set.values, `${id} ${index}`, replace),
          })),
        }
      : {}),
  };
}

function mapValueSet(values: Values, owner: string, replace: ParamReplacer): Values {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, replace(owner, name, value)]));
}

/** XML notes contain the text of duplicate and referenced parameters, so they can contain passwords too. */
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
