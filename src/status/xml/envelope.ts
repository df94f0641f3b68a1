/** The `pacemaker-result` document in which Pacemaker's tools wrap results and errors for `--output-as=xml`. */

import type { CommandError } from "../../cli/common/command-error.js";
import type { CommandOutput } from "../../cli/common/command-output.js";
import { exitCodeText } from "../../cli/common/exit-codes.js";
import { element, textElement, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";

/** The version of Pacemaker 2.1's XML API schema that the output conforms to. */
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
