/** The state directory is unusable until an administrator acts. The message names the file, the problem and the fix. */
export class StateDirectoryError extends Error {
  override readonly name = "StateDirectoryError";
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
    `${path} belongs to node ${record.node} in cluster ${record.cluster}, ` +
      `but this is node ${owner.node} in cluster ${owner.cluster}. ` +
      "If the state directory was copied, move it away; the node will fetch its state from its peers. " +
      "If the node or cluster was renamed, restore the old name in quorate.yaml",
  );
}
