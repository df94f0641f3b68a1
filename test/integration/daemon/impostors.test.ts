// Tags: safety
/** A user without any rights leaves sudo blocked, which then has root's user ids, and a name and arguments of her choice. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { findHostProcesses } from "../../../src/agents/host-programs.js";
import { SbdFinder } from "../../../src/daemon/system/machine-watch.js";
import { userOf } from "../../../src/linux/programs.js";
import { eventually } from "../../lab/support/eventually.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

const SUDO = "/usr/bin/sudo";
const NOBODY = 65534;
const skip = (process.getuid?.() !== 0 && "needs root") || (!existsSync(SUDO) && "sudo is not installed");

/** Runs $ARGV[0] under the title $ARGV[1], with a full pipe for its error message. */
const BLOCK = `pipe my $reader, my $writer; fcntl $reader, F_SETFD, 0;
  fcntl $writer, F_SETFL, O_NONBLOCK; 1 while syswrite $writer, "x" x 4096; fcntl $writer, F_SETFL, 0;
  open STDOUT, ">&", $writer; open STDERR, ">&", $writer;
  exec { $ARGV[0] } $ARGV[1], qw(-n -h a..b -l -- true)`;

async function startImpostor(context: TestContext, name: string, title: string): Promise<number> {
  const directory = temporaryDirectory(context);
  chmodSync(directory, 0o755);
  symlinkSync(SUDO, join(directory, name));
  const args = ["-MFcntl", "-e", BLOCK, join(directory, name), title];
  const child = spawn("perl", args, { uid: NOBODY, gid: NOBODY, cwd: "/", stdio: "ignore" });
  context.after(() => child.kill("SIGKILL"));
  const pid = child.pid ?? 0;
  await eventually("sudo has made itself root", () => assert.equal(userOf(pid), 0));
  assert.equal(readFileSync(`/proc/${pid}/comm`, "utf8"), `${name}\n`);
  return pid;
}

test("a blocked sudo does not pass for sbd", { skip }, async (context) => {
  const pid = await startImpostor(context, "sbd", "sbd: inquisitor");
  assert.ok(!findHostProcesses("sbd").includes(pid));
  // The sbd of a lab that runs at the same time is visible here, so the finder gets a process table of its own.
  const root = temporaryDirectory(context);
  mkdirSync(join(root, "proc"));
  symlinkSync(`/proc/${pid}`, join(root, `proc/${pid}`));
  assert.equal(await new SbdFinder(root).find(), undefined);
  assert.ok(await new SbdFinder(root, () => true).find(), "the title alone would have been accepted");
});

test("a blocked sudo does not pass for keepalived", { skip }, async (context) => {
  const pid = await startImpostor(context, "keepalived", "keepalived");
  assert.ok(!findHostProcesses("keepalived").includes(pid));
});
