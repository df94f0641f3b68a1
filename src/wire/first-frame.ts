/** Reads a single frame, for protocols with one request and one response. */
import type { Duplex } from "node:stream";
import { FrameReader } from "./framing.js";

export interface FrameLimits {
  readonly maxBytes: number;
  readonly timeoutMs: number;
}

/** Rejects if the stream closes or fails, the frame exceeds `maxBytes`, or `timeoutMs` passes. */
export function readFirstFrame(stream: Duplex, { maxBytes, timeoutMs }: FrameLimits): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const reader = new FrameReader(maxBytes);
    const timeout = setTimeout(() => reject(new Error("timed out")), timeoutMs);
    stream.on("data", (chunk: Buffer) => {
      try {
        reader.push(chunk);
        const payload = reader.next();
        if (!payload) return;
        stream.removeAllListeners("data");
        clearTimeout(timeout);
        resolve(payload);
      } catch (error) {
        reject(error);
      }
    });
    stream.on("error", reject);
    stream.on("close", () => {
      clearTimeout(timeout);
      reject(new Error("the connection was closed"));
    });
  });
}
