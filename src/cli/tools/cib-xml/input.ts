/** Parses the XML that cibadmin and crm_diff are given. */
import { LineTable, type XmlElement } from "../../../formats/xml/element.js";
import { readXml } from "../../../formats/xml/reader.js";
import { CommandError } from "../../common/command-error.js";
import { readText } from "../../operations/configuration-text.js";

/**
 * Returns the root element of an XML text, or throws CommandError. `source` names the text in a syntax error. The tools
 * differ in their `exitCode` for bad input.
 */
export function parseXmlInput(text: string, source: string, exitCode: number): XmlElement {
  const result = readXml(text);
  if (result.kind === "ok") return result.root;
  const { line, column } = new LineTable(text).position(result.offset);
  throw new CommandError(exitCode, `${source}:${line}:${column}: ${result.message}`);
}

/** Reads a file, or standard input for `-`. */
export async function readXmlInput(file: string, exitCode: number): Promise<XmlElement> {
  const text = await readText(file).catch((error: Error) => {
    throw new CommandError(exitCode, error.message);
  });
  return parseXmlInput(text, file === "-" ? "standard input" : file, exitCode);
}
