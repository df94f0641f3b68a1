import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SEARCH_PATH } from "../../../src/agents/agent-files.js";
import { asUser } from "../../../src/agents/as-user.js";
import { findUser, runProgram } from "../../../src/agents/builtin/programs.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const USER = { name: "nobody", uid: 65534, group: "65534", home: "/nowhere" };

test("a program's variables take effect only after the change of user, and arrive unchanged", (context) => {
  const path = join(temporaryDirectory(context), "a=b");
  symlinkSync("/usr/bin", path);
  const variables = { PATH: "/theirs", LD_LIBRARY_PATH: "/theirs", text: "a  'b' \\c $HOME #\n\"", empty: "" };
  for (const program of ["/usr/bin/printenv", `${path}/printenv`]) {
    const own = { command: [program, "--null", "HOME", ...Object.keys(variables)], environment: variables };
    const { command, environment } = asUser(USER, own);
    assert.equal(environment.PATH, SEARCH_PATH);
    assert.equal(environment.LD_LIBRARY_PATH, undefined);
    assert.doesNotMatch(command.join(" "), /theirs/);
    const [unprivileged = "", ...args] = command.slice(command.indexOf("--init-groups") + 1);
    const output = execFileSync(unprivileged, args, { env: environment, encoding: "utf8" });
    assert.deepEqual(output.split("\0"), [USER.home, ...Object.values(variables), ""]);
  }
});

test("no parameter of the resource is passed towards another user's program", async () => {
  const environment = {
    OCF_RESOURCE_INSTANCE: "shop",
    OCF_RESKEY_token: "hunter2",
    OCF_RESKEY_CRM_meta_check: "hunter2",
  };
  const options = { user: USER, wrapper: ["/bin/sh", "-c", "env"] };
  const { stdout } = await runProgram({ environment, remainingMs: 60_000 }, ["true"], options);
  assert.match(stdout, /OCF_RESOURCE_INSTANCE=shop/);
  assert.doesNotMatch(stdout, /hunter2/);
});

// user-groups.test.ts checks the effect, but only as root.
test("the change of user also sets the primary and supplementary groups", async () => {
  const primaryGroup = execFileSync("id", ["-g", "nobody"], { encoding: "utf8" }).trim();
  for (const [specification, group] of Object.entries({ nobody: primaryGroup, "nobody:mail": "mail" })) {
    const user = await findUser({ environment: {}, remainingMs: 60_000 }, specification);
    assert.ok(user);
    const { command } = asUser(user, { command: ["true"], environment: {} });
    const changeOfUser = command.slice(0, command.indexOf("/usr/bin/env"));
    assert.deepEqual(changeOfUser, ["setpriv", "--reuid", String(user.uid), "--regid", group, "--init-groups"]);
  }
});
