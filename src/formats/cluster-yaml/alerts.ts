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
import { mappingTree, type YamlTree } from "../common/yaml-printer.js";
import { valuesTree } from "./print-options.js";

const OPTION_KEYS = ["description", "attributes", "meta"] as const;
const ALERT_KEYS = ["path", "select", "select-attributes", "recipients", ...OPTION_KEYS] as const;

export function readAlert(fields: YamlFields, { key: id, value }: YamlEntry, path: Path): Alert {
  const record = fields.record(value, `alert ${id}`, path, ALERT_KEYS);
  const select = fields
    .list(record.select, "select", [...path, "select"])
    .flatMap(([item]) => fields.choice(item, "select", ALERT_SUBJECTS) ?? []);
  const attributeNames = record["select-attributes"];
  const recipients = fields.list(record.recipients, "recipients", [...path, "recipients"]);
  return {
    id,
    path: fields.required(value, record.path, "path") ?? "",
    ...readOptions(fields, record, path),
    ...defined({
      select: record.select && select,
      selectAttributes: attributeNames && fields.texts(attributeNames, "select-attributes", [...path, "select"]),
    }),
    recipients: recipients.map(([item, itemPath]) => readRecipient(fields, item, itemPath)),
  };
}

function readRecipient(fields: YamlFields, item: YamlItem, path: Path): AlertRecipient {
  if (item.kind !== "mapping") return { value: fields.text(item, "a recipient") ?? "", attributes: {}, meta: {} };
  const record = fields.record(item, "a recipient", path, ["id", "value", ...OPTION_KEYS]);
  const value = fields.required(item, record.value, "value") ?? "";
  return { value, ...readOptions(fields, record, path), ...defined({ id: fields.text(record.id, "id") }) };
}

function readOptions(
  fields: YamlFields,
  record: { readonly [K in (typeof OPTION_KEYS)[number]]?: YamlItem },
  path: Path,
): Pick<Alert, (typeof OPTION_KEYS)[number]> {
  return {
    attributes: fields.values(record.attributes, "attributes", [...path, "attributes"]),
    meta: fields.values(record.meta, "meta", [...path, "meta"]),
    ...defined({ description: fields.text(record.description, "description") }),
  };
}

export function alertTree({ path, select, selectAttributes, recipients, ...options }: Alert): YamlTree {
  return mappingTree({
    path,
    ...optionTrees(options),
    select,
    "select-attributes": selectAttributes,
    recipients: recipients.length > 0 ? recipients.map(recipientTree) : undefined,
  });
}

function recipientTree({ id, value, ...options }: AlertRecipient): YamlTree {
  const optionalFields = mappingTree({ id, ...optionTrees(options) });
  return optionalFields.size === 0 ? value : new Map([["value", value], ...optionalFields]);
}

function optionTrees({ description, attributes, meta }: Pick<Alert, (typeof OPTION_KEYS)[number]>) {
  return { description, attributes: valuesTree(attributes), meta: valuesTree(meta) };
}
