/** The output of a command, as text and as elements for `--output-as xml`. */
import type { XmlElement } from "../../formats/xml/element.js";

export interface CommandOutput {
  readonly lines: readonly string[];
  readonly xml: readonly XmlElement[];
  /** Defaults to 0. */
  readonly exitCode?: number;
}
