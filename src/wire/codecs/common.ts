/** Codecs for the types shared by all protocols (proto/common.proto). */

import * as enums from "#enums";
import type { Values } from "../../core/cib/configuration.js";
import type { RevisionVersion } from "../../core/cib/revisions/revision.js";
import type { Member, View } from "../../core/cluster/membership/view.js";
import { REFUSAL_CODES } from "../../core/model/refusal.js";
import type { Timing } from "../../core/model/timing.js";
import type { ViewId } from "../../core/model/view-id.js";
import { type Codec, count, dictionary, enumeration, list, name, number, optional, record, text } from "../codec.js";

export const stringMap: Codec<Values> = dictionary(text);

/** A list of names in a wrapper message, so that it can be optional. */
export const nameList: Codec<readonly string[]> = {
  toWire: (names) => ({ names }),
  fromWire: (wire) => record<{ names: readonly string[] }>({ names: list(text) }).fromWire(wire).names,
};

export const viewId = record<ViewId>({ epoch: count, node: name, incarnation: count });

export const member = record<Member>({ node: name, incarnation: count });

export const view = record<View>({ id: viewId, members: list(member) });

export const revisionVersion = record<RevisionVersion>({ generation: optional(count), epoch: count, number: count });

export const role = enumeration(enums.Role, ["Stopped", "Started", "Unpromoted", "Promoted"]);

export const refusalCode = enumeration(enums.RefusalCode, REFUSAL_CODES);

export const timing = record<Timing>({ minMs: number, tokenMs: number, maxMs: number });
