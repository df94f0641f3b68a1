/** The codec for announcements (proto/announcement.proto). */

import * as enums from "#enums";
import { type Announcement, REJECTION_REASONS } from "../../core/protocol/announcement.js";
import { enumeration, name, number, optional, record, union } from "../codec.js";
import { revisionVersion } from "./common.js";
import { membershipConfig } from "./membership-config.js";

export const announcement = record<Announcement>({
  from: name,
  revision: revisionVersion,
  content: union<Announcement["content"]>({
    "node-list": { membership: membershipConfig },
    rejection: {
      node: name,
      reason: enumeration(enums.NodeRejectionReason, REJECTION_REASONS),
      removedAt: optional(number),
    },
    removed: {},
  }),
});
