import { FIRST_RELEASE } from "../compatibility/releases.js";
import { testUpgrade } from "./support/upgrade-tests.js";

await testUpgrade(import.meta.url, FIRST_RELEASE, "three nodes");
