/** Recognizes a public cloud by the names in the firmware (SMBIOS). ARP moves no address there. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { unlessThrown } from "../../core/model/invariant.js";

/** The files are in /sys/class/dmi/id. Hypervisors that people run themselves, such as OpenStack or Hyper-V, are no clouds. */
const CLOUDS: readonly (readonly [name: string, file: string, pattern: RegExp])[] = [
  ["Amazon EC2", "sys_vendor", /^Amazon EC2/],
  // The older instance types, which run on Xen.
  ["Amazon EC2", "bios_version", /\.amazon$/],
  ["Google Cloud", "product_name", /^Google Compute Engine/],
  ["Azure", "chassis_asset_tag", /^7783-7084-3265-9085-8269-3286-77$/],
  ["Hetzner", "sys_vendor", /^Hetzner/],
  ["DigitalOcean", "sys_vendor", /^DigitalOcean/],
  ["Oracle Cloud", "chassis_asset_tag", /^OracleCloud\.com/],
  ["Alibaba Cloud", "sys_vendor", /^Alibaba Cloud/],
  ["Scaleway", "sys_vendor", /^Scaleway/],
  ["Vultr", "sys_vendor", /^Vultr/],
  ["Akamai (Linode)", "sys_vendor", /^(Linode|Akamai)/],
  ["UpCloud", "sys_vendor", /^UpCloud/],
  ["Exoscale", "product_name", /^Exoscale/],
];

/**
 * Returns the name of the cloud, or undefined if there is none. A container that has only virtual interfaces sees its
 * host's firmware, but is not on the provider's network. `root` is prefixed to the paths below /sys.
 */
export function findCloud(root = ""): string | undefined {
  const interfaces = unlessThrown(() => readdirSync(`${root}/sys/class/net`)) ?? [];
  if (!interfaces.some((name) => existsSync(`${root}/sys/class/net/${name}/device`))) return undefined;
  const read = (file: string) => unlessThrown(() => readFileSync(`${root}/sys/class/dmi/id/${file}`, "latin1")) ?? "";
  return CLOUDS.find(([, file, pattern]) => pattern.test(read(file).trim()))?.[0];
}
