/** The `pacemaker-result` document in which Pacemaker's tools wrap results and errors for `--output-as=xml`. */

import { element, textElement, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";

/** The version of Pacemaker 2.1's XML API schema that the output conforms to. */
const API_VERSION = "2.25";

interface ExitStatus {
  readonly code: number;
  /** Pacemaker's description of the exit code, such as `OK`. */
  readonly message: string;
  readonly error?: string;
}

/** Wraps `content` in a result document. `request` is the command line that produced it. */
export function resultXml(
  request: string,
  content: readonly XmlElement[],
  { code, message, error }: ExitStatus,
): string {
  const errors = error === undefined ? [] : [element("errors", {}, [textElement("error", error)])];
  const children = [...content, element("status", { code, message }, errors)];
  return printXml(element("pacemaker-result", { "api-version": API_VERSION, request }, children)).trimEnd();
}

/** Returns the exit code and output of an agent, as part of a result document. */
export function commandXml(code: number, stdout: string, stderr: string): XmlElement {
  const streams = Object.entries({ stdout, stderr }).filter(([, text]) => text !== "");
  const outputs = streams.map(([source, text]) => textElement("output", text, { source }));
  return element("command", { code }, outputs);
}
