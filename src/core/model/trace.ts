/**
 * Trace events: what a node did and why. The core never reads them back.
 *
 * The daemon logs the `text` of an event. Scenarios print only its `name` and `fields`, so rewording a message never
 * changes a scenario. Treat names, field names and cause codes as an interface, and never put a sentence of the core
 * into a field as a plain string: use a `Cause` or `storedText`.
 */
export interface TraceEvent {
  readonly name: TraceName;
  readonly level: TraceLevel;
  readonly fields: TraceFields;
  readonly text: string;
}

type Subsystem =
  | "membership"
  | "quorum"
  | "dc"
  | "config"
  | "transition"
  | "operation"
  | "fencing"
  | "links"
  | "alert"
  | "node"
  // The events of this node, for its own log. The DC reports the same facts for the cluster.
  | "local"
  | "provider"
  | "ticket"
  | "etcd"
  | "witness";

/** `SUBSYSTEM.EVENT`, as in `transition.started`. */
export type TraceName = `${Subsystem}.${string}`;

export type TraceLevel = "debug" | "info" | "warn" | "error";

/** Fields that are undefined or empty are not printed. */
export type TraceFields = Readonly<Record<string, TraceValue | readonly TraceValue[]>>;

export type TraceValue = string | number | boolean | undefined | Cause | StoredText;

/** The cause of an event: a stable code with its arguments, as in `standby(lb1)`, and a message for the log. */
export interface Cause {
  readonly code: string;
  readonly text: string;
}

/**
 * The text of a cause that was read from the status, a revision, the journal or a message, which keep no codes. The
 * simulator finds the code in the earlier event that carried the whole `Cause`.
 */
export interface StoredText {
  readonly text: string;
}

type CauseArgument = string | number | undefined | readonly string[];

/** Returns `kind(a,b+c)` for the arguments `a` and `[b, c]`. Undefined and empty arguments are left out. */
export function causeCode(kind: string, ...args: readonly CauseArgument[]): string {
  const parts = args.map((arg) => (typeof arg === "object" ? arg.join("+") : `${arg ?? ""}`)).filter(Boolean);
  return parts.length === 0 ? kind : `${kind}(${parts.join(",")})`;
}

export function cause(kind: string, args: readonly CauseArgument[], text: string): Cause {
  return { code: causeCode(kind, ...args), text };
}

export function joinCauses(causes: readonly Cause[]): Cause {
  return { code: causes.map(({ code }) => code).join(","), text: causes.map(({ text }) => text).join("; ") };
}

export function storedText(text: string): StoredText {
  return { text };
}

interface Tracer {
  trace(level: TraceLevel, name: TraceName, fields: TraceFields, text: string): void;
}

/** Emits a debug event for a cause of which only the text will be stored, and returns that text. */
export function traceCause(tracer: Tracer, cause: Cause): string {
  tracer.trace("debug", "node.cause", { cause }, cause.text);
  return cause.text;
}

/** Returns the effect with which a state machine reports an event. */
export function trace(
  level: TraceLevel,
  name: TraceName,
  fields: TraceFields,
  text: string,
): { readonly kind: "trace"; readonly event: TraceEvent } {
  return { kind: "trace", event: { name, level, fields, text } };
}
