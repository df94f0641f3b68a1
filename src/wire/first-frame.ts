/** Reads a single frame, for protocols with one request and one response. */
import type { Duplex } from "node:stream";
import { FrameReader } from "./framing.js";

export interface FrameLimits {
  readonly sizeBytes: number;
  readonly withinMs: number;
}

/** Rejects if the stream closes or fails, the frame exceeds `maxBytes`, or `timeoutMs` passes. */
export function firstFrame(stream: Duplex, { sizeBytes, withinMs }: FrameLimits): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const reader = new FrameReader(sizeBytes);
    const timeout = setTimeout(() => reject(new Error("no answer in time")), withinMs);
    stream.on("data", (piece: Buffer) => {
      try {
        reader.push(piece);
        const whole = reader.next();
        if (!whole) return;
        stream.removeAllListeners("data");
        clearTimeout(timeout);
        resolve(whole);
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
