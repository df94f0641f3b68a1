/** Parses true/yes/on/y/1 and false/no/off/n/0, ignoring case. Returns undefined for anything else. */
export function parseBoolean(text: string): boolean | undefined {
  const word = text.trim().toLowerCase();
  if (["true", "yes", "on", "y", "1"].includes(word)) return true;
  if (["false", "no", "off", "n", "0"].includes(word)) return false;
  return undefined;
}

/** Parses a switch as the fence agents do. They ignore one whose value they do not know, and do not know y and n. */
export function parseFenceSwitch(text: string): boolean | undefined {
  return /^[yn]$/i.test(text.trim()) ? undefined : parseBoolean(text);
}
