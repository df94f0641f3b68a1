/** Debian's podman on lab machines, without a registry, systemd or delegated cgroups. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { debianImage } from "../../../lab/common/debian-package.js";
import { PROJECT } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { run } from "./releases.js";

const VARIABLE = "QUORATE_TEST_IMAGES";

/** podman insists on cgroups for a pod. It gets an empty directory for them, and a runtime that ignores them. */
const HIDE_CGROUPS = "mount -t tmpfs tmpfs /sys/fs/cgroup";
const RUNTIME = '#!/bin/sh\nexec /usr/bin/crun --cgroup-manager=disabled "$@"\n';

/** podman's default limits exceed those that a sandbox may raise. */
const CONTAINERS_CONF = `[containers]
pids_limit = 0
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
lock_type = "file"
`;

/** Writes podman's settings to `directory`, and returns the variables that select them. */
function configure(directory: string, sharedImages?: string): Record<string, string> {
  mkdirSync(directory, { recursive: true });
  const stores = sharedImages === undefined ? "" : `additionalimagestores = ["${sharedImages}"]`;
  const storage = `[storage]\ndriver = "overlay"\ngraphroot = "${directory}/store"\nrunroot = "${directory}/run"\n`;
  const files = {
    CONTAINERS_CONF: join(directory, "containers.conf"),
    CONTAINERS_STORAGE_CONF: join(directory, "storage.conf"),
  };
  writeFileSync(
    files.CONTAINERS_CONF,
    `${CONTAINERS_CONF}tmp_dir = "${directory}/tmp"\nruntime = "${directory}/crun"\n`,
  );
  writeFileSync(join(directory, "crun"), RUNTIME, { mode: 0o755 });
  writeFileSync(files.CONTAINERS_STORAGE_CONF, `${storage}[storage.options]\n${stores}\n`);
  return files;
}

/** Builds the image with the project's script. Call it outside the lab, which cannot reach a mirror. */
export function buildImage(): void {
  if (process.env[VARIABLE] !== undefined) return;
  const directory = mkdtempSync(join(tmpdir(), "quorate-images-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const variables = Object.entries(configure(directory)).map((entry) => entry.join("="));
  const script = `${HIDE_CGROUPS}
    tar -C "$0" -c . | podman import - localhost/debian
    scripts/container-image.sh --build-arg BASE=localhost/debian --network host --isolation chroot`;
  run(PROJECT, "env", ...variables, "unshare", "--mount", "sh", "-ec", script, debianImage("container"));
  process.env[VARIABLE] = join(directory, "store");
}

/** Powers on a machine that has the image, and its own /etc/quorate and /var/lib. */
export async function startContainerHost(machine: Machine): Promise<void> {
  machine.init = { ...machine.init, env: configure(join(machine.disk, "podman"), process.env[VARIABLE]) };
  const script = `${HIDE_CGROUPS}
    mount -t tmpfs tmpfs /dev/shm
    mkdir -p "$0"/etc/quorate "$0/work" "$0/lib/quorate"
    mount -t overlay overlay -o "lowerdir=/etc,upperdir=$0/etc,workdir=$0/work" /etc
    mount --bind "$0/lib" /var/lib`;
  machine.boot = async () => void (await machine.runOrFail(["sh", "-ec", script, machine.disk]));
  await machine.powerOn();
}
