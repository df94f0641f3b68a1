import { closeSync } from "node:fs";

/** Wraps a file descriptor for `using`, which closes it at the end of the block. */
export function owned(fd: number): { readonly fd: number } & Disposable {
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
