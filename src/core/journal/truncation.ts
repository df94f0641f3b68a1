/** Bounds the text that a client can put into the journal. */
import { mapValues } from "../model/records.js";
import type { CommandSummary } from "./event.js";

export interface TextLimits {
  /** The maximum length of a comment or message. */
  readonly text: number;
  /** The maximum length of a name, and the maximum number of names. */
  readonly name: number;
  readonly names: number;
}

/** The limits for requests that passed the access check. */
export const PERMITTED_LIMITS: TextLimits = { text: 2000, name: 255, names: 32 };
/** The limits for denied requests, which any local user can cause. */
export const DENIED_LIMITS: TextLimits = { text: 200, name: 64, names: 4 };

export function truncate(text: string, length: number): string {
  // Half of a surrogate pair would not survive the encoding to UTF-8.
  return text.length > length ? `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, "")}…` : text;
}

export function truncateCommand(command: CommandSummary, limits: TextLimits): CommandSummary {
  const { request, names, comment, ...subject } = command;
  const truncateName = (text: string) => truncate(text, limits.name);
  return {
    ...mapValues(subject, truncateName),
    request,
    names: [...names.slice(0, limits.names).map(truncateName), ...(names.length > limits.names ? ["…"] : [])],
    comment: truncate(comment, limits.text),
  };
}
