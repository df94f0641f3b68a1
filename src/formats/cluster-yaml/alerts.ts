/**
 * Parses and prints alerts in cluster YAML.
 *
 *     alerts:
 *       log: { path: /srv/alert.sh, recipients: [/var/log/cluster-alerts.log] }
 *       mail:
 *         path: /srv/mail.sh
 *         select: [nodes, fencing]
 *         meta: { timeout: 10s }
 *         recipients:
 *           - { value: ops@example.com, attributes: { lang: en } }
 */
import { ALERT_SUBJECTS, type Alert, type AlertRecipient } from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { defined } from "../common/defined.js";
import type { YamlFields } from "../common/yaml-fields.js";
import type { YamlEntry, YamlItem } from "../common/yaml-item.js";
import { sections, type Tree } from "../common/yaml-printer.js";
import { valuesTree } from "./print-options.js";

const OPTION_KEYS = ["description", "attributes", "meta"] as const;
const KEYS = ["path", "select", "select-attributes", "recipients", ...OPTION_KEYS] as const;

export function readAlert(fields: YamlFields, { key: id, value }: YamlEntry, path: Path): Alert {
  const found = fields.record(value, `alert ${id}`, path, KEYS);
  const select = fields
    .list(found.select, "select", [...path, "select"])
    .flatMap(([each]) => fields.choice(each, "select", ALERT_SUBJECTS) ?? []);
  const names = found["select-attributes"];
  const recipients = fields.list(found.recipients, "recipients", [...path, "recipients"]);
  return {
    id,
    path: fields.needed(value, found.path, "path") ?? "",
    ...readOptions(fields, found, path),
    ...defined({
      select: found.select && select,
      selectAttributes: names && fields.texts(names, "select-attributes", [...path, "select"]),
    }),
    recipients: recipients.map(([each, place]) => readRecipient(fields, each, place)),
  };
}

function readRecipient(fields: YamlFields, item: YamlItem, path: Path): AlertRecipient {
  if (item.kind !== "mapping") return { value: fields.text(item, "a recipient") ?? "", attributes: {}, meta: {} };
  const found = fields.record(item, "a recipient", path, ["id", "value", ...OPTION_KEYS]);
  const value = fields.needed(item, found.value, "value") ?? "";
  return { value, ...readOptions(fields, found, path), ...defined({ id: fields.text(found.id, "id") }) };
}

function readOptions(
  fields: YamlFields,
  found: { readonly [K in (typeof OPTION_KEYS)[number]]?: YamlItem },
  path: Path,
): Pick<Alert, (typeof OPTION_KEYS)[number]> {
  return {
    attributes: fields.values(found.attributes, "attributes", [...path, "attributes"]),
    meta: fields.values(found.meta, "meta", [...path, "meta"]),
    ...defined({ description: fields.text(found.description, "description") }),
  };
}

export function alertTree({ path, select, selectAttributes, recipients, ...options }: Alert): Tree {
  return sections({
    path,
    ...optionTrees(options),
    select,
    "select-attributes": selectAttributes,
    recipients: recipients.length > 0 ? recipients.map(recipientTree) : undefined,
  });
}

function recipientTree({ id, value, ...options }: AlertRecipient): Tree {
  const more = sections({ id, ...optionTrees(options) });
  return more.size === 0 ? value : new Map([["value", value], ...more]);
}

function optionTrees({ description, attributes, meta }: Pick<Alert, (typeof OPTION_KEYS)[number]>) {
  return { description, attributes: valuesTree(attributes), meta: valuesTree(meta) };
}
