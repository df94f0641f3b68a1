/** The valid values of enumerated settings, which are the same in crm syntax, cluster YAML and CIB XML. */

export const ORDER_KINDS = ["Mandatory", "Optional", "Serialize"] as const;
export const ORDER_ACTIONS = ["start", "stop", "promote", "demote"] as const;
export const DISCOVERY_MODES = ["always", "never", "exclusive"] as const;
export const LOSS_POLICIES = ["fence", "stop", "freeze", "demote"] as const;

export const ATTRIBUTE_OPERATIONS = ["lt", "gt", "lte", "gte", "eq", "ne", "defined", "not_defined"] as const;
export const VALUE_TYPES = ["string", "integer", "number", "version"] as const;
export const VALUE_SOURCES = ["literal", "param", "meta"] as const;
export const DATE_OPERATIONS = ["gt", "lt", "in_range", "date_spec"] as const;
