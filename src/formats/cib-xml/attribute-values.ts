/** Typed access to XML attributes. An invalid value causes a warning and is treated as absent. */

import { parseBoolean } from "../../core/model/boolean.js";
import { type Millis, parseDuration } from "../../core/model/duration.js";
import { parseRole, type Role } from "../../core/model/role.js";
import { parseScore, type Score } from "../../core/model/score.js";
import { quoted } from "../common/problem.js";
import type { Written } from "../common/spelling.js";
import type { XmlElement } from "../xml/element.js";
import type { CibProblems } from "./problems.js";

/** Returns undefined if the text is absent or not an integer. */
export function optionalInteger(text: string | undefined): number | undefined {
  return text !== undefined && /^\s*[+-]?\d{1,15}\s*$/.test(text) ? Number(text) : undefined;
}

/** Returns the attributes of the element that can have several spellings. */
export function writtenIn({ attributes }: XmlElement): Written {
  const { interval, score, symmetrical, influence, sequential } = attributes;
  const role = attributes["rsc-role"] ?? attributes.role;
  const withRole = attributes["with-rsc-role"];
  const requireAll = attributes["require-all"];
  return { interval, score, role, withRole, symmetrical, influence, requireAll, sequential };
}

/** Returns the target of the element's `id-ref`, or the element itself if there is no target with the same tag. */
export function resolveIdRef(element: XmlElement, byId: ReadonlyMap<string, XmlElement>): XmlElement {
  const reference = element.attributes["id-ref"];
  const target = reference === undefined ? undefined : byId.get(reference);
  return target?.tag === element.tag ? target : element;
}

/** The context of all functions that read a configuration. `byId` holds the possible targets of a reference. */
export class ElementReader {
  constructor(
    readonly problems: CibProblems,
    readonly byId: ReadonlyMap<string, XmlElement> = new Map(),
  ) {}

  /**
   * Returns the target of the element's `id-ref`, or else the element itself. Unlike `resolveIdRef`, reports a missing
   * target.
   */
  resolve(element: XmlElement): XmlElement {
    const reference = element.attributes["id-ref"];
    const target = resolveIdRef(element, this.byId);
    if (reference !== undefined && target === element)
      this.problems.error(element, `id-ref to ${quoted(reference)}, but no <${element.tag}> has this id`, "id-ref");
    return target;
  }

  /** Reports an error and returns "" if the attribute is missing or empty. */
  required(element: XmlElement, attribute: string): string {
    const value = element.attributes[attribute];
    if (value) return value;
    this.problems.error(element, `<${element.tag}> has no ${attribute} attribute`);
    return "";
  }

  score(element: XmlElement): Score | undefined {
    return this.parse(element, "score", "score", parseScore);
  }

  boolean(element: XmlElement, attribute: string): boolean | undefined {
    return this.parse(element, attribute, "boolean", parseBoolean);
  }

  role(element: XmlElement, attribute: string): Role | undefined {
    return this.parse(element, attribute, "role", parseRole);
  }

  interval(element: XmlElement): Millis | undefined {
    return this.parse(element, "interval", "duration", parseDuration);
  }

  choice<T extends string>(element: XmlElement, attribute: string, choices: readonly T[]): T | undefined {
    return this.parse(element, attribute, attribute, (text) => choices.find((choice) => choice === text));
  }

  private parse<T>(
    element: XmlElement,
    attribute: string,
    typeName: string,
    parse: (text: string) => T | undefined,
  ): T | undefined {
    const text = element.attributes[attribute];
    if (text === undefined) return undefined;
    const value = parse(text);
    if (value !== undefined) return value;
    const message = `${quoted(text)} is not a valid ${typeName}`;
    const isInRule = attribute === "score" || /^rule$|expression$/.test(element.tag);
    if (isInRule && this.problems.refusesInRule(text)) this.problems.error(element, message, attribute);
    else this.problems.warning(element, `${message} and is ignored`, attribute);
    return undefined;
  }
}
