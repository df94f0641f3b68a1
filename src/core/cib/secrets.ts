/**
 * Passwords in a configuration: parameters, also of alerts, whose name begins with `passw`. They are shown as `******`, and a
 * configuration that was shown, edited and given back takes them from the one in force.
 */
import type { Alert, AttributeSet, Clone, Configuration, Group, Resource, Values, XmlNote } from "./configuration.js";

export const OBSCURED = "******";

export function isSecretName(name: string): boolean {
  return name.startsWith("passw");
}

/** `isSecret`: of a parameter, by its name. */
export function obscureSecrets(configuration: Configuration, isSecret = isSecretName): Configuration {
  const obscured = withParams(configuration, (_id, name, value) => (isSecret(name) ? OBSCURED : value));
  const { xmlNotes } = configuration;
  return xmlNotes ? { ...obscured, xmlNotes: xmlNotes.map(obscuredNote) } : obscured;
}

/** An obscured value that `base` does not know stays as it is: validation refuses it. */
export function restoreSecrets(configuration: Configuration, base: Configuration): Configuration {
  const known = new Map<string, string>();
  withParams(base, (owner, name, value) => {
    if (isSecretName(name)) known.set(`${owner} ${name}`, value);
    return value;
  });
  return withParams(configuration, (owner, name, value) => {
    return isSecretName(name) && value === OBSCURED ? (known.get(`${owner} ${name}`) ?? value) : value;
  });
}

/** `owner`: the resource, template or alert, and the number of the set where there are several. */
type Replace = (owner: string, name: string, value: string) => string;

export function withParams(configuration: Configuration, replace: Replace): Configuration {
  const { resources, templates, alerts } = configuration;
  return {
    ...configuration,
    resources: resources.map((resource) => inResource(resource, replace)),
    ...(templates ? { templates: templates.map((template) => inParams(template, replace)) } : {}),
    ...(alerts ? { alerts: alerts.map((alert) => inAlert(alert, replace)) } : {}),
  };
}

function inResource(resource: Resource, replace: Replace): Resource {
  switch (resource.kind) {
    case "primitive":
      return inParams(resource, replace);
    case "group":
      return inGroup(resource, replace);
    case "clone":
      return { ...inParams(resource, replace), child: inChild(resource.child, replace) };
  }
}

function inAlert(alert: Alert, replace: Replace): Alert {
  const { id, attributes, recipients } = alert;
  return {
    ...alert,
    attributes: inValues(attributes, id, replace),
    recipients: recipients.map((each) => ({
      ...each,
      attributes: inValues(each.attributes, `${id} to ${each.value}`, replace),
    })),
  };
}

function inChild(child: Clone["child"], replace: Replace): Clone["child"] {
  return child.kind === "primitive" ? inParams(child, replace) : inGroup(child, replace);
}

function inGroup(group: Group, replace: Replace): Group {
  return { ...inParams(group, replace), members: group.members.map((member) => inParams(member, replace)) };
}

interface WithParams {
  readonly id: string;
  readonly params?: Values;
  readonly paramSets?: readonly AttributeSet[];
}

function inParams<T extends WithParams>(owner: T, replace: Replace): T {
  const { id, params, paramSets } = owner;
  return {
    ...owner,
    ...(params ? { params: inValues(params, id, replace) } : {}),
    ...(paramSets
      ? { paramSets: paramSets.map((set, at) => ({ ...set, values: inValues(set.values, `${id} ${at}`, replace) })) }
      : {}),
  };
}

function inValues(values: Values, owner: string, replace: Replace): Values {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, replace(owner, name, value)]));
}

/** Of a parameter that is written twice, or elsewhere by reference, the text is in the notes, too. */
function obscuredNote(note: XmlNote): XmlNote {
  const obscured = <T extends { readonly xml?: string }>(child: T): T =>
    child.xml === undefined ? child : { ...child, xml: child.xml.replace(/<nvpair [^>]*>/g, obscuredPair) };
  return {
    ...note,
    ...(note.children ? { children: note.children.map(obscured) } : {}),
    ...(note.without ? { without: note.without.map(obscured) } : {}),
  };
}

function obscuredPair(pair: string): string {
  const [, name = ""] = / name="([^"]*)"/.exec(pair) ?? [];
  return isSecretName(name) ? pair.replace(/ value="[^"]*"/, ` value="${OBSCURED}"`) : pair;
}
