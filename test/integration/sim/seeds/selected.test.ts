// Tags: nightly
/** Simulator seeds that draw a rare feature or check. */
import { textMatches } from "../../../../sim/fuzz/selectors.js";
import { testSeeds } from "./test-seeds.js";

const FEATURES = ["witness=etcd", "witness=198", "stonith-watchdog-timeout", "routed-vip", "file push"];
const CHECKS = ["partial-failure", "service-recovery", "sound-majority", "resumed-node", "availability"].map(
  (name) => `check ${name}`,
);

for (const text of [...FEATURES, ...CHECKS])
  testSeeds(`with ${text}`, { from: 101, count: 8, select: textMatches(new RegExp(text)) });
