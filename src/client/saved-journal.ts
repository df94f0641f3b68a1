/** Decodes journal data from reports, which may have been written by an older version. */
export { legacyReason } from "../wire/codecs/reason.js";
