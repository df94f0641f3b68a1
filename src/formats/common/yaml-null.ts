/** The unquoted YAML scalars that mean no value. The printers quote these, so that the reader takes them as text. */

/** YAML's spellings of null, and what Jinja and Go templates render for a variable without a value. */
const NULL_WORDS = new Set(["", "~", "null", "Null", "NULL", "None", "<no value>", "<nil>"]);

export function isNullWord(text: string): boolean {
  return NULL_WORDS.has(text);
}
