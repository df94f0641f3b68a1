/** The trace of a simulation: the nodes' trace events and the simulator's own, and how scenarios print them. */

import type { Millis } from "../src/core/model/duration.js";
import { compareNames, type NodeName } from "../src/core/model/names.js";
import type { TraceEvent, TraceFields, TraceName, TraceValue } from "../src/core/model/trace.js";
import { VIEW_CHANGED } from "../src/core/resources/fencing/outcome.js";

export interface TraceLine extends Omit<TraceEvent, "name"> {
  readonly at: Millis;
  readonly node: NodeName;
  /** `world.*` events happen outside the daemons; `command.*` events are the results of commands. */
  readonly name: TraceName | `world.${string}` | `command.${string}`;
}

/** Identical events of different nodes within this time are printed as one line. */
const FOLD_WINDOW_MS = 500;

/**
 * Formats events as names and fields instead of log messages, so that rewording a message changes no scenario. The
 * journal and revisions store only the text of a cause, so the formatter remembers the code of each text that it sees.
 */
export class TraceFormatter {
  readonly #codes = new Map([[VIEW_CHANGED.text, VIEW_CHANGED.code]]);

  /**
   * Records the code of each coded text in the line. Must be called for every line of the trace in order, including the
   * lines that are not printed.
   */
  learn({ fields }: TraceLine): void {
    for (const value of Object.values(fields).flat()) {
      if (typeof value === "object" && "code" in value) this.#codes.set(value.text, value.code);
    }
  }

  isKnown(text: string): boolean {
    return this.#codes.has(text);
  }

  /** Returns `a=1 b=x,y`. Leaves out empty fields, and stored text whose cause is unknown. */
  fields(fields: TraceFields): string {
    return Object.entries(fields)
      .map(([name, value]) => [
        name,
        [value]
          .flat()
          .flatMap((each) => this.#value(each) || [])
          .join(","),
      ])
      .flatMap(([name, value]) => (value ? `${name}=${value}` : []))
      .join(" ");
  }

  /** Returns `name a=1 b=x,y`. */
  event(name: string, fields: TraceFields): string {
    return `${name} ${this.fields(fields)}`.trimEnd();
  }

  #value(value: TraceValue): string {
    if (typeof value === "object") return "code" in value ? value.code : this.#lookUp(value.text);
    return quoteIfNeeded(`${value ?? ""}`);
  }

  /** Returns the code of a stored text, ignoring any prefixes that end in a colon. Empty if the text is unknown. */
  #lookUp(text: string): string {
    const colon = text.indexOf(": ");
    return this.#codes.get(text) ?? (colon < 0 ? "" : this.#lookUp(text.slice(colon + 2)));
  }
}

export function quoteIfNeeded(text: string): string {
  return /\s/.test(text) ? `"${text}"` : text;
}

/** A line of the trace with its event already formatted. */
export interface FormattedLine {
  readonly at: Millis;
  readonly node: NodeName;
  readonly event: string;
}

/** Merges the same event on several nodes, such as the installation of a view, into the first node's line. */
export function foldTrace(lines: readonly FormattedLine[]): readonly FormattedLine[] {
  const folded: { readonly line: FormattedLine; readonly also: NodeName[] }[] = [];
  const latest = new Map<string, (typeof folded)[number]>();
  for (const line of lines) {
    const previous = latest.get(line.event);
    if (previous && previous.line.node !== line.node && line.at - previous.line.at <= FOLD_WINDOW_MS)
      previous.also.push(line.node);
    else {
      const entry = { line, also: [] };
      folded.push(entry);
      latest.set(line.event, entry);
    }
  }
  return folded.map(({ line, also }) =>
    also.length === 0 ? line : { ...line, event: `${line.event} [also ${also.sort(compareNames).join(" ")}]` },
  );
}

/** Returns `+1.3s  beta  dc.ready`, with the time counted from `since`. */
export function formatLine({ at, node, event }: FormattedLine, since: Millis, nodeWidth: number): string {
  const time = `+${((at - since) / 1000).toFixed(1)}s`.padEnd(6);
  return `${time} ${node.padEnd(nodeWidth)} ${event}`;
}

/** Returns the event name and the log message, for debugging. Scenarios do not compare this form. */
export function formatLogLine({ at, node, name, text }: TraceLine, since: Millis, nodeWidth: number): string {
  return formatLine({ at, node, event: `${name}: ${text}` }, since, nodeWidth);
}
