// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { Haproxy } from "../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { readServiceCommand } from "../../../../src/agents/systemd/service-command.js";

test("an environment file overrides the unit's variables, and can name further configuration files", async () => {
  const unit = {
    ExecStart: [["/usr/sbin/haproxy", ["haproxy", "-f", "$CONFIG", "$EXTRAOPTS", "$UNSET"]]],
    Environment: ["CONFIG=/etc/main.cfg", "EXTRAOPTS=-S /run/master.sock"],
    EnvironmentFiles: [["/etc/default/haproxy", true]],
  } as const;
  const file = '#CONFIG=/other\nEXTRAOPTS="-C /srv \\\n -f conf.d"\nPORT=81\n';
  const { words, environment } = await readServiceCommand(
    unit,
    async () => file,
    async () => [],
  );
  assert.deepEqual(words, ["/usr/sbin/haproxy", "-f", "/etc/main.cfg", "-C", "/srv", "-f", "conf.d"]);
  assert.equal(environment.PORT, "81");
  assert.deepEqual(new Haproxy().units.filesIn(words), ["/etc/main.cfg", "/srv/conf.d"]);
});

test("a wildcard names several environment files, of which the last wins", async () => {
  const unit = {
    ExecStart: [["/usr/sbin/haproxy", ["haproxy", "-f", "$CONFIG"]]],
    EnvironmentFiles: [["/etc/lb/*.env", true]],
  } as const;
  const files = ["/etc/lb/a.env", "/etc/lb/b.env"];
  const read = async (path: string) => `CONFIG=${path}.cfg`;
  const { words, environmentFiles } = await readServiceCommand(unit, read, async () => files);
  assert.deepEqual([words.at(-1), environmentFiles], ["/etc/lb/b.env.cfg", files]);
});
