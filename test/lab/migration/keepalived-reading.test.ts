/**
 * Runs keepalived on files with mistakes, and compares its dump with what the import expects. The dump comes from a
 * running keepalived, because `--config-test` reads numbers more strictly.
 */
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, describe, test } from "node:test";
import { examineScript } from "../../../src/agents/keepalived-scripts.js";
import type { ScriptFault } from "../../../src/formats/keepalived/disabled-scripts.js";
import { DEFAULT_SCRIPT_USERS } from "../../../src/formats/keepalived/settings.js";
import { describeReading, type InstanceReading, MISTAKES } from "../../unit/formats/keepalived/mistakes.js";
import { inLab } from "../support/in-lab.js";

const isInstalled = /v2\.2\.7/.test(spawnSync("keepalived", ["--version"], { encoding: "utf8" }).stderr ?? "");
const skip = isInstalled ? false : "keepalived 2.2.7 is not installed";
const TIMEOUT_MS = 20_000;
const NOBODY = 65_534;

/** Runs keepalived in a network of its own. The pid namespace ends its children with it. */
const RUN = `mount -t tmpfs tmpfs /run && ip link set lo up && ip link add eth0 up type veth peer name eth1 && ip link set eth1 up &&
  ip address add 198.18.0.1/24 dev eth0 && keepalived --dont-fork --vrrp --log-console --no-syslog --log-detail --dump-conf -f "$0" 2>&1`;

/** Returns keepalived's log up to the line that matches `end`. */
async function runKeepalived(file: string, end: RegExp): Promise<string> {
  const namespaces = ["--net", "--mount", "--pid", "--fork", "--kill-child"];
  const child = spawn("unshare", [...namespaces, "sh", "-c", RUN, file], {
    timeout: TIMEOUT_MS,
    killSignal: "SIGKILL",
  });
  const closed = once(child, "close");
  let log = "";
  for await (const line of createInterface(child.stdout)) {
    log += `${line.replace(/^.*? \d{4}: */, "")}\n`;
    if (end.test(line)) break;
  }
  child.kill("SIGKILL");
  child.stdout.resume();
  await closed;
  assert.match(log, end);
  return log;
}

function readDump(log: string): readonly InstanceReading[] {
  const sections = log.split(/^(?=VRRP (?:Instance|Script|Sync Group) = |-+<)/m);
  const field = (section: string, name: string) => new RegExp(`^${name} = (.*)`, "m").exec(section)?.[1];
  const describeTracked = (name: string, weight: string) => {
    const script = sections.find((section) => field(section, "VRRP Script") === name);
    if (!script) return `${name}=${weight}`;
    const interval = field(script, "Interval")?.replace(" sec", "s");
    return `${name}=${weight},${interval},${field(script, "Fall")},${field(script, "Command")?.replaceAll("'", "")}`;
  };
  return sections
    .filter((section) => section.startsWith("VRRP Instance"))
    .map((section) => ({
      name: field(section, "VRRP Instance") ?? "",
      routerId: field(section, "Virtual Router ID") ?? "",
      priority: Number(field(section, "Priority")),
      nopreempt: field(section, "Preempt") === "disabled",
      preemptDelay: Math.round(Number.parseFloat(field(section, "Preempt delay") ?? "0")),
      addresses: [...section.matchAll(/^([\d.]+)(\/\d+)? dev /gm)].map(([, ip, prefix = "/32"]) => ip + prefix),
      tracked: [...section.matchAll(/^(\w+) weight (-?\d+)/gm)].map(([, name = "", weight = ""]) =>
        describeTracked(name, weight),
      ),
      group: field(section, "Sync group"),
    }));
}

await inLab(import.meta.url, () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-keepalived-"));
  const path = (name: string) => join(directory, name);
  after(() => rmSync(directory, { recursive: true }));

  function run(text: string, end: RegExp): Promise<string> {
    writeFileSync(path("keepalived.conf"), text);
    return runKeepalived(path("keepalived.conf"), end);
  }

  describe("keepalived reads a file as the import does", { skip }, () => {
    for (const { name, text, reading } of MISTAKES)
      test(name, async () => assert.equal(describeReading(readDump(await run(text, /< Interfaces >/))), reading));
  });

  const hasOtherUsers = spawnSync("setpriv", ["--reuid", String(NOBODY), "true"]).status === 0;
  describe("keepalived runs the scripts that the takeover expects", {
    skip: skip || (!hasOtherUsers && "needs root"),
  }, () => {
    /** Every script fails, so keepalived becomes the master only if it does not run the script. */
    function createScript(name: string, mode: number, text = "#!/bin/sh\nexit 1\n"): void {
      writeFileSync(path(name), text);
      chmodSync(path(name), mode);
    }

    before(() => {
      chmodSync(directory, 0o755);
      for (const [name, mode] of Object.entries({ private: 0o700, open: 0o777 })) {
        mkdirSync(path(name));
        chmodSync(path(name), mode);
        createScript(`${name}/script`, 0o755);
      }
      for (const mode of ["755", "644", "700", "757", "775"]) createScript(mode, Number.parseInt(mode, 8));
      createScript("foreign", 0o755);
      chownSync(path("foreign"), NOBODY, 0);
      createScript("bare", 0o755, "exit 1\n");
      createScript("crlf", 0o755, "#!/bin/sh\r\nexit 1\r\n");
      symlinkSync(path("757"), path("link"));
    });

    const hasDefaultUser = execFileSync("getent", ["passwd"], { encoding: "utf8" }).includes("keepalived_script:");
    const cases: readonly (readonly [command: string, user: string, isSecure: boolean, fault?: ScriptFault["kind"]])[] =
      [
        ["./755", "root", true],
        ["false", "root", true],
        ["false", "nobody", true, "no-directory"],
        ["./755", DEFAULT_SCRIPT_USERS, false],
        hasDefaultUser
          ? ["./755", DEFAULT_SCRIPT_USERS, true]
          : ["./755", DEFAULT_SCRIPT_USERS, true, "no-default-user"],
        ["./755", "no-such-user", false, "no-user"],
        ["./755", "65534", false, "no-user"],
        ["./755", "nobody:no-such-group", false, "no-group"],
        ["./none", "root", false, "missing"],
        ["exit 1", "root", false, "missing"],
        ["./private/script", "nobody", false, "missing"],
        ["./644", "root", false, "not-executable"],
        ["./700", "nobody", false, "not-executable"],
        ["./private", "root", false, "not-executable"],
        ["sh ./644", "root", false],
        ["./757", "root", true, "insecure"],
        ["./link", "root", true, "insecure"],
        ["./foreign", "root", true, "insecure"],
        ["./open/script", "root", true, "insecure"],
        ["./757", "nobody", true],
        ["./757", "root", false, "unprotected"],
        ["./775", "root", true, "unprotected"],
        ["./bare", "root", false, "no-interpreter"],
        ["./crlf", "root", false, "no-interpreter"],
      ];
    for (const [written, user, isSecure, expected] of cases) {
      test(`${written} as ${user}${isSecure ? ", with enable_script_security" : ""}: ${expected ?? "runs"}`, async () => {
        const command = written.replace("./", `${directory}/`);
        assert.equal((await examineScript({ command, user, isSecure })).fault?.kind, expected);
        const log = await run(
          `global_defs {\n${isSecure ? "enable_script_security" : ""}\n}
          vrrp_script s {\nscript "${command}"\n${user === DEFAULT_SCRIPT_USERS ? "" : `user ${user.replace(":", " ")}`}\ntimeout 10\n}
          vrrp_instance A {\ninterface eth0\nvirtual_router_id 7\nversion 3\nadvert_int 0.1
            virtual_ipaddress {\n198.18.0.7\n}\ntrack_script {\ns\n}\n}\n`,
          /Entering MASTER|VRRP_Script\(s\) failed/,
        );
        assert.equal(log.includes("VRRP_Script(s) failed"), expected === undefined || expected === "unprotected", log);
      });
    }
  });
});
