/** What a tool answers to programs, or why it has no answer: the envelope of the field's tools (`--output-as xml`). */

import type { CommandError } from "../../cli/common/command-error.js";
import type { CommandOutput } from "../../cli/common/command-output.js";
import { exitCodeText } from "../../cli/common/exit-codes.js";
import { element, textElement, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";

/** Of the elements that are here, as Pacemaker 2.1 describes them (xml/api). */
export const API_VERSION = "2.25";

export function resultXml(request: string, { xml, exitCode = 0 }: CommandOutput): string {
  return envelope(request, [...xml, element("status", { code: String(exitCode), message: exitCodeText(exitCode) })]);
}

export function failureXml(request: string, { exitCode, message }: CommandError): string {
  const errors = element("errors", {}, [textElement("error", message)]);
  return envelope(request, [element("status", { code: String(exitCode), message: exitCodeText(exitCode) }, [errors])]);
}

function envelope(request: string, parts: readonly XmlElement[]): string {
  return printXml(element("pacemaker-result", { "api-version": API_VERSION, request }, parts)).trimEnd();
}
