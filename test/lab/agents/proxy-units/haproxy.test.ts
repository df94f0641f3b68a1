// Tags: long
/** HAProxy in Debian's unit. The remaining cases are in haproxy-occasional.test.ts. */
import { EVERYDAY_CASES } from "./cases.js";
import { testProxyUnit } from "./pair.js";
import { HAPROXY } from "./proxies.js";

await testProxyUnit(import.meta.url, HAPROXY, EVERYDAY_CASES);
