/** The key bindings listed on the help screen. */
export const KEY_BINDINGS: readonly (readonly [key: string, description: string])[] = [
  ["Up Down  j k", "select a row, or scroll (also PgUp, PgDn, Home, End)"],
  ["Tab", "go to the next table"],
  ["Enter", "show details: why a resource is here, an incident's timeline"],
  ["a", "choose an action (asks for confirmation)"],
  ["/", "filter the rows as you type"],
  ["p", "show only rows with problems"],
  ["w", "list all problems and warnings in full"],
  ["J", "show or hide the incidents"],
  ["Esc", "go back, or clear the filters"],
  ["v", "switch between the tables and the text of crm_mon -1, where:"],
  ["  n  r", "group by node, show inactive resources"],
  ["  f  o  t", "show fail counts, operations, operation timing"],
  ["  A  L  c  m", "show node attributes, bans, tickets, more fencing history"],
  ["  D  R  b", "show the summary, more detail, counts per agent"],
  ["q  Ctrl-C", "quit"],
  ["Symbols", "● good  ▲ warning  ✗ bad  ○ inactive  lb1* promoted"],
];
