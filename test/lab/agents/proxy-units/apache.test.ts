// Tags: nightly, long
/** Apache in Debian's unit. */
import { EVERYDAY_CASES, LAST_CASES, OCCASIONAL_CASES } from "./cases.js";
import { testProxyUnit } from "./pair.js";
import { APACHE } from "./proxies.js";

await testProxyUnit(import.meta.url, APACHE, { ...EVERYDAY_CASES, ...OCCASIONAL_CASES, ...LAST_CASES });
