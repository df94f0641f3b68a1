/**
 * A cluster whose nodes, lb1, lb2 and so on, boot systemd and run the Debian package. It is set up with the commands
 * that a user runs. Every fencing really cuts the power, and is recorded in `lab.powerSwitch.history`.
 */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { RunningCluster } from "../cluster/running-cluster.js";
import { LONG_TOKEN_MS, requireSuitableToken } from "../cluster/token.js";
import { LabError } from "../common/command.js";
import type { SharedDisk } from "../devices/shared-disk.js";
import type { Lab } from "../lab.js";
import { systemdHost } from "./host.js";
import { POWER_DIRECTORY, type SharedPaths } from "./init.js";
import { PACKAGE_NAME, SystemdNode } from "./node.js";

export class SystemdCluster extends RunningCluster<SystemdNode> {
  private constructor(
    nodes: readonly SystemdNode[],
    /** The lab's path of the directory that every node sees as /lab. */
    readonly sharedDirectory: string,
  ) {
    super(nodes);
  }

  /** Boots the nodes, without installing anything. They see `disk` as `SHARED_DISK`. */
  static async boot(lab: Lab, size = 3, disk?: SharedDisk): Promise<SystemdCluster> {
    const shared = join(lab.settings.directory, "shared");
    mkdirSync(shared);
    copyFileSync(systemdHost().packageFile, join(shared, PACKAGE_NAME));
    const paths: SharedPaths = { shared, power: lab.powerDirectory, disk: disk?.directory };
    const nodes = Array.from({ length: size }, (_, index) => {
      return new SystemdNode(lab.addMachine(`lb${index + 1}`, "node"), paths);
    });
    await Promise.all(nodes.map((node) => node.powerOn()));
    return new SystemdCluster(nodes, shared);
  }

  /** Returns the cluster of only these machines, for a lab in which another one is the witness. */
  only(nodes: readonly SystemdNode[]): SystemdCluster {
    return new SystemdCluster(nodes, this.sharedDirectory);
  }

  /** Installs the package and forms the cluster. */
  async form(tokenMs = LONG_TOKEN_MS): Promise<void> {
    requireSuitableToken(tokenMs);
    await Promise.all(this.nodes.map((node) => node.installPackage()));
    const [first, ...others] = this.nodes;
    if (!first) throw new LabError("a cluster needs at least one node");
    // A user who wants the default sets no property.
    const timing = tokenMs === TIMING_PROFILES.default ? "" : `--timing ${tokenMs}ms`;
    await first.sh(`crm cluster init --yes --name lab --interface eth0 ${timing}`);
    for (const node of others) {
      const output = await first.sh("crm cluster token");
      await node.sh(/crm cluster join .*/.exec(output)?.[0] ?? "false");
    }
  }

  /** Forms the cluster, and adds the fence device `power`. */
  async setUp(tokenMs = LONG_TOKEN_MS): Promise<void> {
    await this.form(tokenMs);
    const hosts = this.nodes.map((node) => node.name).join(" ");
    await this.configure(`
      primitive power stonith:fence_lab params switch=${POWER_DIRECTORY} pcmk_host_list="${hosts}"
      property stonith-enabled=true
    `);
  }

  /** Adds or replaces configuration elements, given in crm syntax, and waits until the cluster has settled. */
  async configure(text: string): Promise<void> {
    const { state } = await this.waitFor("a DC in a quorate partition", () => true);
    await this.node(state.self).sh("crm --wait --no-undo configure load update -", text.replace(/^ +/gm, ""));
    await this.waitUntilSettled();
  }
}
