/** The key bindings listed on the help screen. */
export const HELP: readonly (readonly [key: string, does: string])[] = [
  ["arrows PgUp PgDn", "go to a node or a resource; Home and End"],
  ["Enter", "why: what is known of it; Esc closes"],
  ["a", "act: what can be done about it, with a question before"],
  ["space", "fold what is below it, and unfold"],
  ["/", "search; / and Enter again goes on"],
  ["n", "resources below their nodes"],
  ["r", "also what is stopped"],
  ["f  o  t", "fail counts, operations, operations with times"],
  ["A  L", "node attributes; where resources may not be"],
  ["D  R  b", "the whole summary, more details, counts per agent"],
  ["m", "fencing: none, what is open, last of each kind, all"],
  ["J", "the journal"],
  ["?", "this help, and back"],
  ["q  Ctrl-C", "quit"],
];
