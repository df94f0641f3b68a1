/** Docker, containerd and a standalone kubelet on nodes of the image `host-tools`, which have no cgroup controllers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runOrFail } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";
import { KUBERNETES_PROGRAMS } from "../../../lab/services/kubernetes.js";
import type { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { systemdHost } from "../../../lab/systemd/host.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";

/** The path of the saved image. Set it to reuse one between runs. */
const VARIABLE = "QUORATE_TEST_IMAGE_ARCHIVE";

/** The engines keep their data below /lab, because overlays do not nest. */
const containerdConfig = (node: string) => `version = 2
root = "/lab/${node}/containerd"
[plugins."io.containerd.grpc.v1.cri"]
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "localhost/pause:latest"
`;

const KUBELET_CONFIG = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
staticPodPath: /etc/kubernetes/manifests
readOnlyPort: 10255
authentication: { webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
featureGates: { KubeletInUserNamespace: true }
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
localStorageCapacityIsolation: false
evictionHard: {}
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
`;

/** The kubelet insists on the kernel's log and on three settings. They belong to the host, so it gets stand-ins. */
const KUBELET_SCRIPT = `
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  file=$(mktemp)
  echo "\${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/\${setting%=*}"
done
mkfifo /dev/kmsg
exec kubelet --config /etc/kubelet.yaml "$@" 3<>/dev/kmsg
`;

const IMPORT_IMAGES_SCRIPT = `
tar -C /usr/bin -c busybox | docker import --change 'ENTRYPOINT ["/busybox", "sleep", "inf"]' - localhost/pause
docker save localhost/pause | ctr -n k8s.io images import -
ctr -n k8s.io images import - </lab/quorate.tar`;

/** Call it outside the lab, which cannot reach a mirror, and after `prepareSystemdLab`. */
export async function buildImageWithDocker(): Promise<void> {
  if (process.env[VARIABLE] !== undefined) return;
  const directory = mkdtempSync(join(tmpdir(), "quorate-docker-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const script = join(PROJECT, "scripts/docker-archive.sh");
  await runOrFail([script, directory, systemdHost().cgroup], { timeoutMs: 1_200_000 });
  process.env[VARIABLE] = join(directory, "quorate.tar");
}

/** Enables Docker on all nodes, and loads the image. The nodes find deploy/container in /lab/container. */
export async function startDocker({ nodes, sharedDirectory }: SystemdCluster): Promise<void> {
  await runOrFail(["cp", process.env[VARIABLE] ?? "", join(sharedDirectory, "quorate.tar")]);
  await runOrFail(["cp", "-r", join(PROJECT, "deploy/container"), sharedDirectory]);
  await Promise.all(
    nodes.map(async (node, index) => {
      const settings = { "data-root": `/lab/${node.name}/docker`, bip: `198.19.${index}.1/24` };
      await node.writeFile("/etc/docker/daemon.json", JSON.stringify(settings));
      await node.writeFile("/etc/containerd/config.toml", containerdConfig(node.name));
      await node.sh("systemctl enable --now containerd docker; docker load </lab/quorate.tar");
    }),
  );
}

/** Puts the host's Kubernetes and etcd into the PATH of all nodes. */
export async function installKubernetes({ nodes, sharedDirectory }: SystemdCluster): Promise<void> {
  const programs = ["kubeadm", "kube-apiserver", "kubectl", "kubelet"].map((name) => join(KUBERNETES_PROGRAMS, name));
  await runOrFail(["install", "-D", "-t", join(sharedDirectory, "bin"), "/usr/bin/etcd", ...programs]);
  for (const node of nodes) await node.sh("ln -s /lab/bin/* /usr/local/bin");
}

/** Needs `startDocker` and `installKubernetes`. The kubelet lists its pods at http://127.0.0.1:10255/pods. */
export async function startKubelet(node: SystemdNode): Promise<void> {
  await node.sh(IMPORT_IMAGES_SCRIPT);
  await node.writeFile("/etc/kubelet.yaml", KUBELET_CONFIG);
  await node.writeFile("/etc/kubelet.sh", KUBELET_SCRIPT);
  const options = `--node-ip ${node.machine.address} --root-dir /lab/${node.name}/kubelet`;
  await node.sh(`systemd-run --unit kubelet sh -e /etc/kubelet.sh ${options}`);
}
