/**
 * A Kubernetes control plane with etcd and an API server on each machine. kubeadm creates the certificates and the
 * command lines. The programs run as plain processes, because the lab has no registry for their images.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { Machine } from "../namespaces/machine.js";

/** Where `scripts/setup.sh --kubernetes` installs the programs. */
export const KUBERNETES_PROGRAMS = join(
  process.env.QUORATE_LAB_CACHE || "/var/cache/quorate-lab",
  "kubernetes-1.34/bin",
);
/** The address in the manual's recipe. */
export const API_ADDRESS = "198.18.0.102";
/** The administrator's credentials on each machine. They name `API_ADDRESS` as the server. */
export const KUBECONFIG = "/etc/kubernetes/super-admin.conf";

const TIMEOUT_MS = 180_000;
/** The files in /etc/kubernetes that are the same on all machines of a control plane. */
const SHARED_FILES = "pki/ca.* pki/sa.* pki/front-proxy-ca.* pki/etcd/ca.*";
/** kubeadm expects a newer etcd than Debian's. */
const UNKNOWN_ETCD_OPTIONS = /^--(feature-gates|watch-progress|experimental)/;

const KUBEADM_SCRIPT = `
cat >kubeadm.yaml
for phase in 'certs all' 'kubeconfig super-admin' 'etcd local' 'control-plane apiserver'; do
  kubeadm init phase $phase --config kubeadm.yaml
done
# A kubelet would try to run these.
mv manifests/*.yaml .`;

/** Returns why Kubernetes cannot run on this host, or undefined if it can. */
export function whyKubernetesUnavailable(): string | undefined {
  if (existsSync(join(KUBERNETES_PROGRAMS, "kubelet"))) return undefined;
  return "Kubernetes is not installed (as root, with micromamba in PATH: scripts/setup.sh --kubernetes)";
}

/** Resolves when all API servers are ready. The machines need kubeadm, kube-apiserver and etcd in their PATH. */
export async function startControlPlane(machines: readonly Machine[]): Promise<void> {
  let sharedFiles: string | undefined;
  for (const machine of machines) {
    if (sharedFiles !== undefined) await sh(machine, "base64 --decode | tar -x", sharedFiles);
    const version = await sh(machine, "kubeadm version --output short");
    await sh(machine, KUBEADM_SCRIPT, kubeadmConfiguration(machine, machines, version.replace(/[-+\n].*/s, "")));
    sharedFiles ??= await sh(machine, `tar -c ${SHARED_FILES} | base64`);
  }
  for (const machine of machines) {
    const command = await readCommand(machine, "etcd");
    machine.startLogged(
      "etcd",
      command.filter((word) => !UNKNOWN_ETCD_OPTIONS.test(word)),
    );
  }
  await Promise.all(machines.map(startApiServer));
}

/** Resolves when the server is ready. Its output goes to kube-apiserver.log on the machine's disk. */
export async function startApiServer(machine: Machine): Promise<void> {
  machine.startLogged("kube-apiserver", await readCommand(machine, "kube-apiserver"));
  const retries = "--retry 150 --retry-delay 1 --retry-max-time 150 --retry-all-errors --max-time 10";
  await sh(machine, `curl --silent --fail ${retries} --cacert pki/ca.crt https://${machine.address}:6443/readyz`);
}

async function readCommand(machine: Machine, pod: string): Promise<string[]> {
  return parse(await sh(machine, `cat ${pod}.yaml`)).spec.containers[0].command;
}

function kubeadmConfiguration(machine: Machine, members: readonly Machine[], version: string): string {
  const peers = members.map(({ name, address }) => `${name}=https://${address}:2380`);
  return `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${machine.address} }
nodeRegistration: { name: ${machine.name}, criSocket: "unix:///run/containerd/containerd.sock" }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${version}
controlPlaneEndpoint: ${API_ADDRESS}:6443
encryptionAlgorithm: ECDSA-P256
etcd:
  local:
    dataDir: /run/etcd
    extraArgs: [{ name: initial-cluster, value: "${peers.join(",")}" }]
`;
}

function sh(machine: Machine, script: string, input = ""): Promise<string> {
  const inDirectory = `mkdir -p /etc/kubernetes; cd /etc/kubernetes; ${script}`;
  return machine.runOrFail(["sh", "-ec", inDirectory], { input, timeoutMs: TIMEOUT_MS });
}
