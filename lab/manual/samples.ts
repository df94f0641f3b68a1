/** Compares a sample in the manual with the output of its command. */
import type { Sample } from "./page.js";

const DURATION = String.raw`\d+(?:\.\d+)? ?(?:ms|s|min|m|h|d|days?)`;

/** Text that differs between runs, and the placeholder that both sides get for it. The order matters. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [/\b[A-Z][a-z]{2} [A-Z][a-z]{2} \d\d? \d\d:\d\d:\d\d \d{4}\b/g, "DATE TIME"],
  [/\b\d{4}-\d\d-\d\d|\b[A-Z][a-z]{2} \d\d?(?= \d\d:)/g, "DATE"],
  [/(?<![\d.])\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?!\d)/g, "TIME"],
  [new RegExp(String.raw`\b${DURATION}(?: ?${DURATION})*\b`, "g"), "DURATION"],
  [/(?<![\d.])\d+\.\d+(?!\.?\d)/g, "REVISION"],
  [/\b[0-9a-f]{8,}\b/g, "DIGEST"],
  [/(?<=\[|\bpid )\d+/g, "PID"],
];

/** A line break in a sample wraps a long line, or ends a line. Further lines may be left out there. */
const LINE_BREAK = String.raw`(?: |\n(?:.*\n)*?)`;

/** Returns the first line of the sample that the output lacks at its place, or undefined if the sample is right. */
export function findWrongLine({ text, anyNode }: Sample, output: string): string | undefined {
  const actual = output
    .split("\n")
    .map((line) => normalize(line, anyNode))
    .join("\n");
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const patterns = lines.map((line) => normalize(line, anyNode).split("...").map(escapePattern).join(".*"));
  return lines.find((_, index) => {
    const end = index === lines.length - 1 ? "$" : "";
    return !new RegExp(`^${patterns.slice(0, index + 1).join(LINE_BREAK)}${end}`, "m").test(actual);
  });
}

function normalize(line: string, anyNode: boolean): string {
  let text = line.trim().replace(/\s+/g, " ");
  for (const [pattern, placeholder] of VARYING) text = text.replace(pattern, placeholder);
  return anyNode ? text.replace(/\b(lb|web)\d\b/g, "$1N") : text;
}

function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}
