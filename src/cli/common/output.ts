/**
 * A command's output, and how it is made safe. Much of the text comes from other users, agents and peers, so every
 * stream escapes unprintable characters here: such text cannot move the cursor, change colours or forge a line.
 */
import { printable } from "../../core/model/printable.js";
import type { XmlElement } from "../../formats/xml/element.js";
import { colouredText, type Line } from "../../status/text/lines.js";

/** A string is one line, and so is a `Line`, which is printed in colour. A line break is added to each output. */
export type Output = string | Line | { readonly text: string; readonly isExact: boolean };

/** Returns output for a text whose line breaks are our own, such as help, XML or JSON. */
export function multiLine(text: string): Output {
  return { text: text.trimEnd(), isExact: false };
}

/** Returns output for a value that a script has asked for. It is escaped only on a screen. */
export function exactValue(text: string): Output {
  return { text, isExact: true };
}

export function splitLines(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}

/** Returns the text to write, with its final line break. `isScreen` says whether the stream is a terminal. */
export function formatOutput(output: Output, isScreen = false): string {
  if (typeof output === "string") return `${printable(output)}\n`;
  if (!("text" in output)) return `${colouredText(output)}\n`;
  return `${output.isExact && !isScreen ? output.text : output.text.split("\n").map(printable).join("\n")}\n`;
}

// The output of a command, as text and as elements for `--output-as xml`.

export interface CommandOutput<T extends Output = Output> {
  readonly lines: readonly T[];
  readonly xml: readonly XmlElement[];
  /** Defaults to 0. */
  readonly exitCode?: number;
}
