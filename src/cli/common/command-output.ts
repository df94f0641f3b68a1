/** The output of a command, as text and as elements for `--output-as xml`. */

import type { XmlElement } from "../../formats/xml/element.js";
import type { Output } from "./output.js";

export interface CommandOutput<T extends Output = Output> {
  readonly lines: readonly T[];
  readonly xml: readonly XmlElement[];
  /** Defaults to 0. */
  readonly exitCode?: number;
}
