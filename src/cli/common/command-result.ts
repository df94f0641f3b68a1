/** What somebody is told who asked for something: lines for people, and elements for programs (`--output-as xml`). */
import type { XmlElement } from "../../formats/xml/element.js";

export interface Answer {
  readonly lines: readonly string[];
  readonly xml: readonly XmlElement[];
  /** 0 where it is not said. */
  readonly exitCode?: number;
}
