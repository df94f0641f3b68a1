/** The messages of the view change protocol. */
import type { ViewId } from "../../model/view-id.js";
import type { Member } from "./view.js";

export type MembershipMessage =
  | { readonly kind: "propose"; readonly view: ViewId; readonly members: readonly Member[] }
  | { readonly kind: "promise"; readonly view: ViewId; readonly allSeen: boolean }
  /** `promised` is the highest epoch that the sender has promised. `isImpaired`: it refuses because of a bad path. */
  | { readonly kind: "refuse"; readonly view: ViewId; readonly promised: number; readonly isImpaired?: boolean }
  | {
      readonly kind: "install";
      readonly view: ViewId;
      readonly members: readonly Member[];
      readonly allSeen: boolean;
    }
  /** The sender has stopped its resources and is exiting. Peers drop it without waiting for a timeout. */
  | { readonly kind: "leave" };
