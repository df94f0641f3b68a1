// Tags: nightly, long
/** Apache in Debian's unit. */
import { EVERYDAY_CASES, LAST_CASES, OCCASIONAL_CASES, restartAndReloadByCluster } from "./cases.js";
import { testProxyUnit } from "./pair.js";
import { APACHE } from "./proxies.js";

await testProxyUnit(import.meta.url, APACHE, {
  ...EVERYDAY_CASES,

  async "the server is found although systemd does not know its main process"(pair, holder) {
    await pair.withDropIn(holder, "GuessMainPID=no", () => restartAndReloadByCluster(pair, holder));
    await holder.sh("systemctl restart apache2");
  },

  ...OCCASIONAL_CASES,
  ...LAST_CASES,
});
