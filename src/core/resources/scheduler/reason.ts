/**
 * One cause of a scheduling decision, as a clause that can follow "because": `lb1 is in standby`.
 *
 * Reasons are stored in the journal and sent to peers. They are text, so that a new kind of cause needs no change to
 * the wire format and every version can display the reasons of every other.
 */
export type Reason = string;
