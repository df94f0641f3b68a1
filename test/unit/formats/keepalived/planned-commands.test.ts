import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCommands } from "../../../../src/formats/keepalived/planned-commands.js";
import { runImport } from "./run-import.js";

const TEXT = `vrrp_script alive {
  script "/srv/alive now"
  user www-data
}
vrrp_instance VI {
  interface eth0
  virtual_router_id 1
  virtual_ipaddress {
    198.18.0.100/24
  }
  track_script {
    alive
  }
  notify_master /srv/start root
  @lb2 notify_fault /srv/only-here
}
virtual_server 198.18.0.100 80 {
  real_server 198.18.0.21 80 {
    MISC_CHECK {
      misc_path /srv/backend
    }
  }
}
`;

test("every command of an import is listed with its user, even if only one node has it", () => {
  const { configuration, files } = runImport(["lb1", "lb2"].map((node) => ({ node, file: "k.conf", text: TEXT })));
  assert.deepEqual(describeCommands(configuration, files).toSorted(), [
    "/etc/keepalived/lvs.conf: misc_path /srv/backend",
    "VI-notify (fault), as keepalived_script or else root: /srv/only-here",
    "VI-notify (master), as root: /srv/start",
    "alive, as www-data: /srv/alive now",
  ]);
});

test("a check keeps the user that keepalived used", () => {
  const describeCheck = (text: string) =>
    describeCommands(runImport([{ node: "lb1", file: "k.conf", text }]).configuration).find((line) =>
      line.startsWith("alive"),
    ) ?? "";
  const withoutUser = TEXT.replace("user www-data", "");
  const process = withoutUser.replaceAll("_script", "_process").replace("vrrp_process", "vrrp_track_process");
  assert.match(describeCheck(TEXT.replace("www-data", "root")), /^alive, as root:/);
  assert.match(describeCheck(withoutUser), /^alive, as keepalived_script or else root:/);
  assert.match(describeCheck(`global_defs {\nscript_user root\n}\n${withoutUser}`), /^alive, as root:/);
  assert.match(describeCheck(process.replace('script "/srv/alive now"', "process java -jar")), /^alive, as root:/);
});
