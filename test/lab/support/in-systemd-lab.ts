/** Like `inLab`, for tests that use a `SystemdCluster`. */
import { test } from "node:test";
import { insideLab } from "../../../lab/namespaces/isolation.js";
import { prepareSystemdLab, type SystemdLabOptions, whySystemdLabUnavailable } from "../../../lab/systemd/host.js";
import { inLab } from "./in-lab.js";

export async function inSystemdLab(url: string, tests: () => void, options?: SystemdLabOptions): Promise<void> {
  if (!insideLab()) {
    const reason = whySystemdLabUnavailable();
    if (reason) {
      test("systemd lab tests", { skip: reason });
      return;
    }
    await prepareSystemdLab(options);
  }
  await inLab(url, tests);
}
