/**
 * Converts alerts to YAML trees for printing.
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
import type { Alert, AlertRecipient } from "../../core/cib/configuration.js";
import { mappingTree, type YamlTree } from "../common/yaml-printer.js";
import { valuesTree } from "./print-options.js";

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

function optionTrees({ description, attributes, meta }: Pick<Alert, "description" | "attributes" | "meta">) {
  return { description, attributes: valuesTree(attributes), meta: valuesTree(meta) };
}
