/**
 * Decodes heartbeats. The same heartbeat arrives on every link, so identical bytes are decoded once and yield the same
 * object, which callers can compare by identity.
 */

import type { Heartbeat } from "../../core/cluster/membership/heartbeat.js";
import type { NodeName } from "../../core/model/names.js";
import { type Decoded, heartbeatCodec } from "../../wire/message-codecs.js";

export class HeartbeatReader {
  private readonly latest = new Map<NodeName, { readonly payload: Buffer; readonly decoded: Decoded<Heartbeat> }>();

  /**
   * Returns the decoded heartbeat, from a cache if it equals the sender's previous one. `from` must be a configured
   * node, which bounds the cache.
   */
  read(from: NodeName, payload: Buffer): Decoded<Heartbeat> {
    const previous = this.latest.get(from);
    if (previous?.payload.equals(payload)) return previous.decoded;
    const decoded = heartbeatCodec.decode(payload);
    this.latest.set(from, { payload, decoded });
    return decoded;
  }
}
