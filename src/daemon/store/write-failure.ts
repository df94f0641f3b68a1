/** How the store reports a write that has failed. */

export interface WriteFailure {
  readonly error: string;
  /** A restart might nevertheless find the record on disk. */
  readonly isInDoubt: boolean;
}

/** A write has failed, and could not be taken back. */
export class WriteInDoubtError extends Error {
  constructor(reason: string) {
    super(`${reason}; the write may have reached the disk`);
  }
}
