/** The SELinux label of a file, which is its extended attribute `security.selinux`. */
import { readAttribute, writeAttribute } from "./file-attributes.js";

const ATTRIBUTE = "security.selinux";

/**
 * Returns the label as `USER:ROLE:TYPE:LEVEL`, one character per byte, with its final NUL if it has one. Returns
 * undefined if the file is missing or has no label. Rejects with a SystemError.
 */
export function readLabel(path: string): Promise<string | undefined> {
  return readAttribute(path, ATTRIBUTE);
}

/** Gives the file a label that `readLabel` has returned. Rejects with a SystemError. */
export function writeLabel(path: string, label: string): Promise<void> {
  return writeAttribute(path, ATTRIBUTE, label);
}
