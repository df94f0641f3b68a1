import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { findBusActivation } from "../../../../src/agents/systemd/bus-activation.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

test("an activation file is found by any name of its unit", async (context) => {
  const directory = temporaryDirectory(context);
  const file = join(directory, "org.example.App.service");
  writeFileSync(file, "[D-BUS Service]\nName=org.example.App\nSystemdService=dbus-app.service\n");
  const directories = [join(directory, "absent"), directory];
  assert.equal(await findBusActivation(["app.service", "dbus-app.service"], directories), file);
  assert.equal(await findBusActivation(["app.service"], directories), undefined);
});
