/**
 * The options of an operation that the cluster interprets (Pacemaker Explained, "Operation Properties"). Any other
 * option, such as `OCF_CHECK_LEVEL`, is passed to the agent as a parameter.
 *
 * `fails` and `timeouts` are Quorate extensions (monitor-tolerance.ts).
 */
export const OPERATION_ATTRIBUTES: ReadonlySet<string> = new Set([
  ...["description", "start-delay", "interval-origin", "timeout", "enabled", "record-pending", "role", "on-fail"],
  ...["requires", "prereq", "interval", "name", "id", "role-after-failure", "fails", "timeouts"],
]);
