/** Prints crm syntax and parses it again, so that text that would be loaded with another meaning is never trusted. */
import type { Configuration } from "../../core/cib/configuration.js";
import { differingObjects } from "../../core/cib/objects.js";
import type { Path } from "../../core/cib/path.js";
import type { NodeName } from "../../core/model/names.js";
import { readCrmText } from "./parser.js";
import { printCrmText } from "./printer.js";

interface CheckedText {
  readonly text: string;
  /** The objects in the whole configuration that do not parse back to their value. */
  readonly misread: readonly Path[];
}

/**
 * Returns the configuration as crm text with its passwords, and the paths of the objects that would not read back the
 * same. As in crmsh, an object that the syntax cannot express is printed as an `xml` statement. Examples are a location
 * rule without a score, and fencing levels with a gap in their numbers.
 */
export function printCheckedCrmText(
  configuration: Configuration,
  nodeIds: Readonly<Record<NodeName, number>>,
  ids?: readonly string[],
): CheckedText {
  const attempt = (asXml: readonly string[]) => {
    const text = printCrmText(configuration, nodeIds, { secrets: true, asXml });
    return { text, asXml, misread: differingObjects(configuration, readCrmText(text, "", nodeIds).configuration) };
  };
  const plain = attempt([]);
  const { text, asXml, misread } = plain.misread.length === 0 ? plain : attempt(plain.misread.map(statementId));
  return { text: ids ? printCrmText(configuration, nodeIds, { secrets: true, asXml, ids }) : text, misread };
}

function statementId(path: Path): string {
  return (path[0] === "fencing_topology" ? path[0] : path.at(-1)) ?? "";
}
