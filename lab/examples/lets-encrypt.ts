/** certbot on a pair, through HAProxy or nginx. Pebble stands in for Let's Encrypt, and validates real HTTP challenges. */
import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { NodeName } from "../../src/core/model/names.js";
import { LabError } from "../common/command.js";
import { PROJECT } from "../common/project.js";
import { CertificateAuthority } from "../services/certificate-authority.js";
import { exampleDirectory, type Setup, type Site } from "./site.js";

type Proxy = "haproxy" | "nginx";

const FOLDER = "lets-encrypt";
const VIP = "198.18.0.100";
const NAMES = ["example.com", "www.example.com"];
const SETTINGS = "/etc/quorate-certbot/site.conf";
const CONFIGURATIONS = { haproxy: "haproxy.cfg", nginx: "nginx.conf" };
/** Every request has a TLS connection of its own. */
const HANDSHAKES_PER_SECOND = 50;
const TIMEOUT_MS = 180_000;

export const letsEncrypt = createSetup("lets-encrypt", "haproxy");
export const letsEncryptNginx = createSetup("lets-encrypt-nginx", "nginx");

function createSetup(name: string, proxy: Proxy): Setup {
  return {
    name,
    folder: FOLDER,
    title: `Let's Encrypt through ${proxy}: the first certificate, and renewals under load and with a node missing`,
    files: { [CONFIGURATIONS[proxy]]: proxy },
    resources: { setup: ["load-balancer", "--vip", VIP, "--proxy", proxy] },
    servers: ["web1", "web2"],
    needsRoot: true,
    run: async (site) => renewWithoutNodes(site, await issueAndRenew(site, proxy)),
  };
}

/** Gets the first certificate, and renews it under load. The load goes on. */
export async function issueAndRenew(site: Site, proxy: Proxy): Promise<Certificates> {
  const certificates = await Certificates.start(site, proxy);
  const holder = await site.holder("lb-vip");
  const standby = site.otherNode(holder);

  await certificates.addSettings(holder);
  site.expect("certificates that the standby requests", await certificates.runCertbot(standby), 0);
  site.log("* the first certificate");
  site.expect("certificates that the holder requests", await certificates.runCertbot(holder), 1);
  await certificates.enableTls(holder);
  await certificates.expectNewest([holder, standby]);
  site.expect("certificates that another run requests", await certificates.runCertbot(holder), 0);

  await certificates.age(holder);
  site.startRequests(VIP, 443, HANDSHAKES_PER_SECOND);
  await certificates.renew("a renewal under load", holder);
  await certificates.expectNewest([holder, standby]);
  return certificates;
}

async function renewWithoutNodes(site: Site, certificates: Certificates): Promise<void> {
  const { cluster } = site;
  const first = await site.holder("lb-vip");
  const second = site.otherNode(first);
  const moveTo = async (node: NodeName) => {
    await cluster.crm("--wait", "resource", "move", "lb", node);
    await site.waitForMove("lb-vip", node);
  };

  await certificates.age(first);
  await site.machine(second).cutPower();
  await cluster.waitFor(`${first} is alone`, ({ state }) => state.view?.members.length === 1);
  await certificates.renew(`a renewal while ${second} is off`, first);
  const served = await certificates.watch(() =>
    site.step(`${second} returns and takes the address`, "planned", async () => {
      await site.powerOn(second);
      await moveTo(second);
    }),
  );
  site.expect("different certificates that clients got meanwhile", served.size, 1);
  await certificates.expectNewest([first, second]);
  site.expect(`certificates that ${second} requests`, await certificates.runCertbot(second), 0);

  await moveTo(first);
  await certificates.age(first);
  await site.step(`${first} is lost for good`, "unplanned", async () => {
    await site.machine(first).cutPower();
    await site.waitForMove("lb-vip", second);
  });
  await certificates.renew(`a renewal on ${second}, which has never run certbot`, second);
  await certificates.expectNewest([second]);
}

/** The certificate authority, and what the administrator and the timer do on the nodes. */
class Certificates {
  private readonly path: string;
  private readonly rootFile: string;

  private constructor(
    private readonly site: Site,
    private readonly proxy: Proxy,
    private readonly formerAuthority: CertificateAuthority,
  ) {
    this.path = `/etc/${proxy}/site.pem`;
    this.rootFile = join(site.lab.settings.directory, "pebble-root.crt");
  }

  /** Starts Pebble on the client, and makes certbot use it on every node. */
  static async start(site: Site, proxy: Proxy): Promise<Certificates> {
    const { client, cluster, lab } = site;
    const { directory } = lab.settings;
    client.startLogged("pebble", [join(PROJECT, "lab/programs/pebble.sh"), join(directory, "pebble"), VIP]);
    const input = `server = https://${client.address}:14000/dir\nno-verify-ssl = true\n`;
    for (const { machine } of cluster.nodes) await machine.runOrFail(["tee", "/etc/letsencrypt/cli.ini"], { input });
    const certificates = new Certificates(site, proxy, await CertificateAuthority.create(join(directory, "former")));
    const options = ["--insecure", "--retry", "30", "--retry-delay", "1", "--retry-connrefused"];
    const root = await site.get("https://127.0.0.1:15000/roots/0", options);
    if (root === "") throw new LabError("Pebble has not started (as root: apt-get install certbot pebble)");
    writeFileSync(certificates.rootFile, `${root}\n`);
    return certificates;
  }

  async addSettings(node: NodeName): Promise<void> {
    const source = join(exampleDirectory({ name: FOLDER }), `site-${this.proxy}.conf`);
    await this.site.machine(node).runOrFail(["install", "-D", "-m", "644", source, SETTINGS]);
    await this.run(node, "crm", "--yes", "file", "add", "--resource", "lb");
    if (this.proxy === "haproxy") await this.run(node, "crm", "backend", "expect", "certbot", "optional");
    await this.run(node, "crm", "file", "add", SETTINGS);
  }

  async enableTls(node: NodeName): Promise<void> {
    await this.run(
      node,
      "sed",
      "-Ei",
      "s/#(bind|listen|ssl_)/\\1/",
      `/etc/${this.proxy}/${CONFIGURATIONS[this.proxy]}`,
    );
    await this.run(node, "crm", "file", "push");
  }

  /** Runs the timer's command, and returns the number of certificates that it has ordered from Pebble. */
  async runCertbot(node: NodeName): Promise<number> {
    const countOrders = () => this.readPebbleLog().match(/Added order/g)?.length ?? 0;
    const before = countOrders();
    await this.run(node, join(PROJECT, "bin/quorate-certbot"));
    return countOrders() - before;
  }

  renew(label: string, holder: NodeName): Promise<void> {
    return this.site.step(label, "planned", async () => {
      this.site.expect("certificates that the holder requests", await this.runCertbot(holder), 1);
    });
  }

  /** Stands in for 70 days: rolls out a certificate that has 20 of its 90 days left. */
  async age(node: NodeName): Promise<void> {
    const authority = this.formerAuthority;
    const { certFile, keyFile } = await authority.issue("aged", { names: NAMES, days: { from: -70, to: 20 } });
    const sources = [certFile, authority.caFile, keyFile].flatMap((file) => ["--from", file]);
    await this.run(node, "crm", "file", "push", this.path, ...sources);
  }

  /** Checks that clients and these nodes have the certificate that Pebble has issued last. */
  async expectNewest(nodes: readonly NodeName[]): Promise<void> {
    const { site } = this;
    const issued = [...this.readPebbleLog().matchAll(/Issued certificate serial ([0-9a-f]+)/g)].at(-1)?.[1];
    const newest = BigInt(`0x${issued}`).toString(16);
    site.expect("serial number that clients get", await this.servedSerial(), newest);
    for (const name of NAMES) {
      const options = ["--cacert", this.rootFile, "--resolve", `${name}:443:${VIP}`];
      site.expect(`verified reply from ${name}`, await site.httpStatus(`https://${name}/`, ...options), "200");
    }
    for (const node of nodes) {
      const permissions = await this.run(node, "stat", "--format", "%U %a", this.path);
      const stored = [serialOf(await this.run(node, "cat", this.path)), permissions.trim()];
      site.expect(`file on ${node}`, stored, [newest, "root 600"]);
    }
  }

  /** Returns the serial numbers that a client gets while the action runs. */
  async watch(action: () => Promise<void>): Promise<Set<string>> {
    const serials = new Set<string>();
    let isRunning = true;
    const sample = async () => {
      for (; isRunning; await delay(250)) serials.add(await this.servedSerial());
    };
    const stop = () => {
      isRunning = false;
    };
    await Promise.all([sample(), action().finally(stop)]);
    return serials;
  }

  private async servedSerial(): Promise<string> {
    return serialOf(await this.site.client.runOrFail(["openssl", "s_client", "-connect", `${VIP}:443`], { input: "" }));
  }

  private readPebbleLog(): string {
    return readFileSync(join(this.site.client.disk, "pebble.log"), "utf8");
  }

  private run(node: NodeName, ...argv: readonly string[]): Promise<string> {
    const path = `PATH=${join(PROJECT, "bin/agent")}:${process.env.PATH}`;
    return this.site.machine(node).runOrFail(["env", path, ...argv], { timeoutMs: TIMEOUT_MS });
  }
}

/** Returns the serial number of the first certificate in the text, in hexadecimal without leading zeros. */
function serialOf(text: string): string {
  return BigInt(`0x${new X509Certificate(text).serialNumber}`).toString(16);
}
