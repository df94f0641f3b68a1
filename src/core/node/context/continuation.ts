/** The work that remains after a broadcast. A subsystem handles each kind in its `continuations`. */
import type { MachineFacts } from "../../cib/health/conditions.js";
import type { Revision, RevisionVersion } from "../../cib/revisions/revision.js";
import type { NodeName } from "../../model/names.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import type { FenceAgentSpec } from "../../resources/fencing/agent-call.js";

/** The action that the DC takes when all recipients have acknowledged a broadcast. */
export type Continuation =
  | { readonly kind: "nothing" }
  | { readonly kind: "join" }
  | { readonly kind: "recovered"; readonly to: readonly NodeName[] }
  | { readonly kind: "history-sync"; readonly to: readonly NodeName[]; readonly version: RevisionVersion }
  | {
      readonly kind: "execute-fence";
      readonly node: NodeName;
      readonly correlationId: number;
      readonly run: FenceAgentSpec;
    }
  | { readonly kind: "execute"; readonly calls: readonly { readonly action: number; readonly callId: number }[] }
  /** `isOwnAttribute`: the client has changed an attribute of its own node, which is the authority on it. */
  | {
      readonly kind: "reply";
      readonly to: RequestOrigin;
      readonly message: string;
      readonly isOwnAttribute?: boolean;
      /** A cleanup or refresh while a deleted resource may be active. */
      readonly mayClearDeleted?: boolean;
    }
  /** In this and the next four variants, `to` is absent if the DC made the change automatically. */
  | {
      readonly kind: "commit-revision";
      readonly to?: RequestOrigin;
      readonly revision: Revision;
      readonly message: string;
    }
  /** The second revision of a change of protection. */
  | {
      readonly kind: "change-completed";
      readonly to?: RequestOrigin;
      readonly revision: Revision;
      readonly message: string;
    }
  /** The joint and the final revision of a membership change. Single-revision automatic changes use the second too. */
  | {
      readonly kind: "joint-written";
      readonly to?: RequestOrigin;
      readonly revision: Revision;
      readonly message: string;
    }
  | {
      readonly kind: "final-written";
      readonly to?: RequestOrigin;
      readonly revision: Revision;
      readonly message: string;
    }
  /** `error` is the reason for the rollback. */
  | {
      readonly kind: "rollback-written";
      readonly to?: RequestOrigin;
      readonly revision: Revision;
      readonly error: string;
    }
  | {
      readonly kind: "quorum-forced";
      readonly to: RequestOrigin;
      readonly revision: Revision;
      readonly message: string;
    }
  | { readonly kind: "machine-facts-stored"; readonly node: NodeName; readonly facts: MachineFacts }
  | { readonly kind: "watchdog-released"; readonly node: NodeName }
  | { readonly kind: "grant-shutdown" | "grant-restart"; readonly node: NodeName };
