/**
 * HAProxy's main process can lose a signal that arrives just after it starts (seen with 2.6, once in 300 stops on a
 * busy machine). This cannot be reproduced on demand, so the test uses a fake server that ignores the first signal.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AgentUnderTest, alive } from "./agent-under-test.js";

const FAKE_SERVER = `#!/bin/sh
case $1 in
  -c) exit 0 ;;
  main)
    trap 'signals=$signals.; [ "$signals" != .. ] || exit 0' USR1
    echo $$ >"$2"
    while :; do sleep 0.05; done
    ;;
esac
for pidfile; do :; done
setsid "$0" main "$pidfile" </dev/null >/dev/null 2>&1 &
`;

test("stop repeats the signal if the server misses the first one", async () => {
  const subject = new AgentUnderTest("haproxy");
  const binary = join(subject.directory, "fake-haproxy");
  const conf = join(subject.directory, "haproxy.cfg");
  writeFileSync(binary, FAKE_SERVER, { mode: 0o755 });
  writeFileSync(conf, "");
  const run = (action: string) => subject.run(action, { binary, conf });
  try {
    const started = await run("start");
    assert.equal(started.rc, 0, started.stderr);
    const stopped = await run("stop");
    assert.equal(stopped.rc, 0, stopped.stderr);
    assert.doesNotMatch(stopped.stderr, /closing them/);
    assert.ok(!alive(subject.watchedPid()));
  } finally {
    await subject.dispose();
  }
});
