import { md5 as hash } from "@noble/hashes/legacy.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

/** Returns the MD5 digest of the text in UTF-8, as 32 hexadecimal digits. Only for formats that prescribe MD5. */
export function md5(text: string): string {
  return bytesToHex(hash(utf8ToBytes(text)));
}
