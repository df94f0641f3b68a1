/**
 * Contents travel in chunks: between a command and its daemon, and between members. They pass through the daemon's main
 * process, so one message is kept small enough not to delay a heartbeat.
 */
import type { ContentRef } from "../cib/files/managed-files.js";

/** The length of every chunk but the last of a content, and the limit for all chunks of one message. */
export const CHUNK_BYTES = 256 * 1024;
/** Each can cost a disk sync. */
const CHUNKS_PER_MESSAGE = 32;

/** Names the chunk that begins at `offset`, in bytes. An empty content has one empty chunk. */
export interface ChunkRef extends ContentRef {
  readonly offset: number;
}

export interface Chunk extends ChunkRef {
  /** Base64. */
  readonly data: string;
}

export function isLastChunk({ size, offset }: ChunkRef): boolean {
  return offset + CHUNK_BYTES >= size;
}

export function chunksOf({ hash, size }: ContentRef): ChunkRef[] {
  const length = Math.max(1, Math.ceil(size / CHUNK_BYTES));
  return Array.from({ length }, (_, index) => ({ hash, size, offset: index * CHUNK_BYTES }));
}

/** Divides chunks among messages, in their order. */
export function batchChunks<T extends ChunkRef>(chunks: readonly T[]): T[][] {
  const batches: T[][] = [];
  let bytes = 0;
  for (const chunk of chunks) {
    const length = Math.min(CHUNK_BYTES, chunk.size - chunk.offset);
    const last = batches.at(-1);
    if (last && last.length < CHUNKS_PER_MESSAGE && bytes + length <= CHUNK_BYTES) {
      last.push(chunk);
      bytes += length;
    } else {
      batches.push([chunk]);
      bytes = length;
    }
  }
  return batches;
}
