/** Like `inLab`, for tests that use a `SystemdCluster`. */
import { test } from "node:test";
import { insideLab } from "../../../lab/namespaces/isolation.js";
import { prepareSystemdLab, type SystemdLabOptions, whySystemdLabUnavailable } from "../../../lab/systemd/host.js";
import { inLab } from "./in-lab.js";

interface Options extends SystemdLabOptions {
  /** Runs last before the lab is entered, while a mirror can still be reached. */
  readonly prepare?: () => Promise<void>;
}

export async function inSystemdLab(url: string, tests: () => void, options?: Options): Promise<void> {
  if (!insideLab()) {
    const reason = whySystemdLabUnavailable();
    if (reason) {
      test("systemd lab tests", { skip: reason });
      return;
    }
    await prepareSystemdLab(options);
    await options?.prepare?.();
  }
  await inLab(url, tests);
}
