import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { basename, dirname } from "node:path";
import { test } from "node:test";
import { readHaproxyArguments, readNginxArguments } from "../../../../src/agents/builtin/servers/unit-arguments.js";
import { translateUnit, withLimits } from "../../../../src/agents/builtin/servers/unit-options.js";

const UNIT = `[Service]
EnvironmentFile=-/etc/default/haproxy
Environment="CONFIG=/etc/main.cfg" "EXTRAOPTS=-S /run/master.sock"
ExecStart=/usr/sbin/haproxy -Ws -f $CONFIG -p /run/pid $EXTRAOPTS
ExecStartPre=/usr/sbin/haproxy -f $CONFIG -c -q
BindReadOnlyPaths=/dev/log:/var/lib/haproxy/dev/log
`;
const DROP_IN = "/etc/systemd/system/haproxy.service.d/own.conf";

function translate(added: Record<string, string>, conf?: string) {
  const all: Record<string, string> = { "/lib/systemd/system/haproxy.service": UNIT, ...added };
  const files = {
    read: async (path: string) => all[path],
    list: async (directory: string) =>
      Object.keys(all).flatMap((path) => (dirname(path) === directory ? basename(path) : [])),
  };
  return translateUnit(files, "haproxy.service", {
    conf: conf ?? "/etc/main.cfg",
    binary: "haproxy",
    isSet: (name) => name === "conf" && conf !== undefined,
    readArguments: readHaproxyArguments,
  });
}

test("arguments, variables and limits are carried over, even from a masked unit", async () => {
  const options = await translate({
    "/etc/systemd/system/haproxy.service": "",
    "/etc/default/haproxy": '#CONFIG=/other\nEXTRAOPTS="-L lb1 \\\n -f /etc/conf.d"\nPORT=81\n',
    [DROP_IN]: "[Unit]\nAfter=x\n[Service]\nLimitNOFILE=100:200\nLimitMEMLOCK=1K\nRestart=always\n",
  });
  assert.deepEqual(options.files, ["/etc/main.cfg", "/etc/conf.d"]);
  assert.deepEqual(options.args, [["-L", "lb1"]]);
  assert.equal(options.environment.PORT, "81");
  assert.deepEqual(options.unsupported, []);
  const [shell = "", ...args] = withLimits(options, ["sh", "-c", "ulimit -Sn; ulimit -Hn; ulimit -l"]);
  assert.equal(execFileSync(shell, args, { encoding: "utf8" }), "100\n200\n1\n");
});

test("whatever else the administrator has added is unsupported", async () => {
  const { unsupported } = await translate({
    "/etc/systemd/system/haproxy.service": UNIT,
    [DROP_IN]: "[Service]\nUser=proxy\nExecStart=\nExecStart=/opt/haproxy -f $CONFIG -C /srv\n",
  });
  assert.deepEqual(unsupported, [
    `the program /opt/haproxy in ${DROP_IN} or /etc/default/haproxy`,
    `the option -C in ${DROP_IN} or /etc/default/haproxy`,
    `User= in ${DROP_IN}`,
  ]);
  assert.deepEqual(readNginxArguments(["-g", "daemon on; master_process on;"]).unsupported, []);
  assert.deepEqual(readNginxArguments(["-g", "daemon on; user web;"]).unsupported, ["the option -g"]);
});

test("another configuration file must be named, and a second instance gets no arguments", async () => {
  const moved = { "/etc/default/haproxy": "CONFIG=/srv/lb.cfg" };
  assert.match((await translate(moved)).unsupported.join(), /^\/srv\/lb.cfg \(name it/);
  assert.deepEqual((await translate(moved, "/srv/lb.cfg")).unsupported, []);
  assert.deepEqual((await translate(moved, "/srv/second.cfg")).args, []);
});

test("a distribution's sandbox is unsupported until the administrator removes it", async () => {
  const file = "/lib/systemd/system/haproxy.service";
  const sandboxed = { [file]: `${UNIT}User=proxy\nPrivateTmp=yes\nExecStartPre=/bin/prepare\n` };
  assert.deepEqual(
    (await translate(sandboxed)).unsupported,
    ["User", "PrivateTmp", "ExecStartPre"].map((name) => `${name}= in ${file}`),
  );
  assert.deepEqual((await translate({ ...sandboxed, "/etc/systemd/system/haproxy.service": UNIT })).unsupported, []);
});
