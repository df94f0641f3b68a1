/** The state directory is unusable until an administrator acts. The message names the file, the problem and the fix. */
export class StateDirectoryError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "StateDirectoryError";
  }
}

/** The node that owns the state. It is stored in the files in order to detect a copied disk or directory. */
export interface StateOwner {
  readonly cluster: string;
  readonly node: string;
}

/** Throws StateDirectoryError if the record was written by another node or in another cluster. */
export function checkOwner(path: string, owner: StateOwner, record: Partial<StateOwner>): void {
  if (record.cluster === owner.cluster && record.node === owner.node) return;
  throw new StateDirectoryError(
    `${path} is of node ${record.node} in cluster ${record.cluster}, and this is ${owner.node} in ${owner.cluster}: ` +
      `if it was copied, move the directory away (the node is given everything by the others); if this one was renamed, ` +
      `give it back its name`,
  );
}
