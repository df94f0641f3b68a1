/** Finds the bytes of an XML file that `decodeText` could not decode. */
import { resemblesUtf16, UNDECODABLE, UNDECODABLE_MESSAGE, UTF16_MESSAGE } from "../../core/model/text.js";
import { formatProblem, START_OF_FILE } from "../common/problem.js";
import { LineTable } from "./element.js";

/** The status of a CIB is skipped like a comment, because it holds whatever an agent has printed. */
const SKIPPED_OR_UNDECODABLE = /<!--.*?(?:-->|$)|<status>.*?(?:<\/status>|$)|\ufffd/gs;

/** Returns the message that refuses the text, with the position, or undefined. */
export function findXmlEncodingProblem(text: string, file: string): string | undefined {
  if (resemblesUtf16(text)) return formatProblem({ file, ...START_OF_FILE, message: UTF16_MESSAGE });
  if (!text.includes(UNDECODABLE)) return undefined;
  const match = text.matchAll(SKIPPED_OR_UNDECODABLE).find(([token]) => token === UNDECODABLE);
  if (!match) return undefined;
  const message = `${UNDECODABLE_MESSAGE}, for example with \`xmllint --encode UTF-8 FILE\``;
  return formatProblem({ file, ...new LineTable(text).position(match.index), message });
}
