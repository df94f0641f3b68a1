import { PREVIOUS_RELEASE } from "../compatibility/releases.js";
import { testUpgrade } from "./support/upgrade-tests.js";

await testUpgrade(import.meta.url, PREVIOUS_RELEASE, "pair with a witness");
