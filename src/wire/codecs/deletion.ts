/** The codec for what a change has removed from the configuration (proto/revision.proto). */

import * as enums from "#enums";
import type { DeletedPrimitive, Deletion, StopOrder, StopOrderSide } from "../../core/cib/revisions/deletion.js";
import { enumeration, flag, list, optional, record, text } from "../codec.js";

const side = record<StopOrderSide>({
  primitives: list(text),
  action: enumeration(enums.StopAction, ["stop", "demote"]),
});

const primitive = record<DeletedPrimitive>({
  id: text,
  clone: optional(record({ id: text, notify: flag, promotable: flag })),
  operations: list(
    record<DeletedPrimitive["operations"][number]>({ name: text, timeout: optional(text), onFail: optional(text) }),
  ),
});

export const deletion = record<Deletion>({
  primitives: list(primitive),
  orders: list(record<StopOrder>({ id: text, first: side, then: side, mandatory: flag })),
});
