/** The key bindings listed on the help screen. */
export const KEY_BINDINGS: readonly (readonly [key: string, description: string])[] = [
  ["arrows PgUp PgDn", "select a node or resource (also Home, End)"],
  ["Enter", "show details of the selection; Esc closes them"],
  ["a", "choose an action (asks for confirmation)"],
  ["space", "fold or unfold the selection"],
  ["/", "search; / then Enter finds the next match"],
  ["n", "group resources by node"],
  ["r", "show inactive resources"],
  ["f  o  t", "show fail counts, operations, operation timing"],
  ["A  L", "show node attributes, negative location constraints"],
  ["D  R  b", "show the summary, more detail, counts per agent"],
  ["m", "fencing history: none, failed/pending, latest, all"],
  ["J", "show or hide the journal"],
  ["?", "show or hide this help"],
  ["q  Ctrl-C", "quit"],
];
