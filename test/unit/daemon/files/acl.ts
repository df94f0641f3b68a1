import { writeAttribute } from "../../../../src/linux/file-attributes.js";

/** Gives a file an ACL with a named entry for this user, and no access for its group. Its mode becomes 640. */
export function grantOneUser(path: string, kind: "access" | "default" = "access"): Promise<void> {
  const NO_ID = 0xffffffff;
  const entries = [
    [0x01, kind === "access" ? 6 : 7, NO_ID],
    [0x02, 4, process.getuid?.() ?? 0],
    [0x04, 0, NO_ID],
    [0x10, 4, NO_ID],
    [0x20, 0, NO_ID],
  ] as const;
  const words = Uint32Array.of(2, ...entries.flatMap(([tag, bits, id]) => [tag | (bits << 16), id]));
  return writeAttribute(path, `system.posix_acl_${kind}`, Buffer.from(words.buffer).toString("latin1"));
}
