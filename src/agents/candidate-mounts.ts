/**
 * Tells a validating agent how its view of the candidate files is made (daemon/files/candidate-view.ts). A program that
 * systemd starts for the agent does not inherit that view.
 */

export type Mount = readonly [source: string, target: string];

/** The variable that names a JSON file with a list of `Mount`. Each source is a path outside the view. */
export const CANDIDATE_MOUNTS = "QUORATE_CANDIDATE_MOUNTS";
