// Tags: nightly, long
/** The validation of nginx in a hardened unit. */
import assert from "node:assert/strict";
import { testProxyUnit } from "./pair.js";
import { NGINX } from "./proxies.js";

const SANDBOX = `ProtectSystem=strict
ReadWritePaths=/run -/var/lib/nginx
LogsDirectory=nginx
InaccessiblePaths=-/srv
TemporaryFileSystem=/mnt:ro
BindReadOnlyPaths=/opt
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
NoNewPrivileges=yes
CapabilityBoundingSet=~CAP_SYS_ADMIN
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
SystemCallArchitectures=native
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6
RestrictNamespaces=yes
IPAddressDeny=198.19.0.0/16`;
const FILE = "/etc/nginx/conf.d/extra.conf";
const OUTSIDE_SANDBOX = "proxy_temp_path /etc/marker;";

await testProxyUnit(import.meta.url, NGINX, {
  async "a validation sees new and changed candidates, and cannot write outside the sandbox"(pair) {
    const lb1 = pair.cluster.node("lb1");
    const rollOut = async (command: string, text: string) => {
      await lb1.writeFile("/root/candidate", `${text}\n`);
      return lb1.sh(`crm --yes file ${command} --from /root/candidate 2>&1 && echo accepted || true`);
    };
    await pair.withDropIn(lb1, SANDBOX, () =>
      pair.withDropIn(pair.cluster.node("lb2"), SANDBOX, async () => {
        for (const command of [`add ${FILE} --resource lb-proxy`, `push ${FILE}`]) {
          assert.match(await rollOut(command, OUTSIDE_SANDBOX), /Read-only\s+file\s+system/);
          assert.match(await rollOut(command, `# ${command}`), /^accepted$/m);
        }
      }),
    );
    await pair.onBoth("test ! -e /etc/marker");
  },

  async "a push names the node that cannot copy the sandbox"(pair) {
    const lb2 = pair.cluster.node("lb2");
    await lb2.writeFile("/root/candidate", "# not validated\n");
    await pair.withDropIn(lb2, SANDBOX, async () => {
      await lb2.sh("mount --bind /bin/false /usr/bin/systemd-run");
      const output = await lb2
        .sh("crm --yes file add /etc/nginx/conf.d/skipped.conf --resource lb-proxy --from /root/candidate 2>&1")
        .finally(() => lb2.sh("umount /usr/bin/systemd-run"));
      assert.match(output.replace(/\s+/g, " "), /the validation of lb-proxy was skipped on lb2: the sandbox/);
    });
  },

  async "a path that the workers' user can redirect is refused in a push, and reported after an edit"(pair, holder) {
    await pair.onBoth("install -d -o www-data /var/cache/open");
    await holder.writeFile("/root/open.conf", "proxy_temp_path /var/cache/open/site;\n");
    const push = "crm --yes file add /etc/nginx/conf.d/open.conf --resource lb-proxy --from /root/open.conf";
    assert.match(await holder.sh(`${push} 2>&1 || true`), /rejected.*gives\s+root\s+access/s);
    await holder.sh("cp /root/open.conf /etc/nginx/conf.d/");
    const health = await holder.sh(
      "crm cluster health || true; rm /etc/nginx/conf.d/open.conf; crm cluster health || true",
    );
    assert.match(health, /gives\s+root\s+access/);
    await pair.onBoth("test ! -e /var/cache/open/site");
  },

  async "the daemon's own validation cannot write outside the sandbox"(pair, holder) {
    await pair.withDropIn(holder, SANDBOX, async () => {
      await holder.writeFile("/etc/nginx/conf.d/edit.conf", OUTSIDE_SANDBOX);
      await pair.expectStatus(/Read-only\s+file\s+system/).finally(() => holder.sh("rm /etc/nginx/conf.d/edit.conf"));
      await holder.sh("test ! -e /etc/marker");
    });
  },
});
