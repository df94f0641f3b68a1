/**
 * `hetzner assign|owner|ready ADDRESS`: the driver for the floating IPs of Hetzner Cloud. It calls Hetzner's `hcloud`.
 * docs/reference/provider-drivers.md has the protocol, and the number of API requests of each operation.
 */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { get as httpGet, type IncomingMessage } from "node:http";
import { get as httpsGet } from "node:https";
import { BlockList, isIPv6 } from "node:net";
import { text } from "node:stream/consumers";

const DEFAULT_METADATA_URL = "http://169.254.169.254";
const INSTANCE_ID_PATH = "/hetzner/v1/metadata/instance-id";
const METADATA_TIMEOUT_MS = 3000;
const TOKEN_ADVICE = "create a token with the permission Read & Write in the project of the servers";

/** A part of an entry of `hcloud floating-ip list -o json`. */
interface FloatingIp {
  readonly id: number;
  /** An IPv4 address, or an IPv6 /64 network with or without its prefix length. */
  readonly ip: string;
  readonly server: number | null;
}

/** A failure that a repetition would not cure. */
class Refusal extends Error {}

/** Returns the exit code. */
export async function hetznerDriver([operation = "", address = ""]: readonly string[]): Promise<number> {
  if (!["assign", "owner", "ready"].includes(operation)) {
    console.error("usage: hetzner assign|owner|ready ADDRESS <TOKEN_FILE");
    return 3;
  }
  try {
    console.log(await run(operation, address, (await text(process.stdin)).trim()));
    return 0;
  } catch (error) {
    console.error((error as Error).message);
    return error instanceof Refusal ? 2 : 1;
  }
}

async function run(operation: string, address: string, token: string): Promise<string> {
  if (token === "") throw new Refusal(`Hetzner's API needs a token: ${TOKEN_ADVICE}`);
  // `hcloud` prints null for an empty list.
  const listed: FloatingIp[] | null = JSON.parse(hcloud(token, "floating-ip", "list", "-o", "json"));
  const floatingIp = listed?.find((each) => contains(each, address));
  if (!floatingIp)
    throw new Refusal(`${address} is not a floating IP of the token's project: check the address and the token`);
  const self = await readOwnId();
  const owner = floatingIp.server === null ? undefined : String(floatingIp.server);
  if (operation === "owner") return owner === self ? "self" : owner ? `server ${owner}` : "nobody";
  if (operation === "assign")
    return owner === self ? "" : hcloud(token, "floating-ip", "assign", String(floatingIp.id), self);
  // The API has no dry run. An update without values changes nothing, but fails for a token that can only read.
  // The permissions of a token never change, so that test is not repeated.
  if (!process.env.QUORATE_REPEAT) hcloud(token, "floating-ip", "update", String(floatingIp.id));
  return self;
}

function contains({ ip }: FloatingIp, address: string): boolean {
  const [network = ""] = ip.split("/");
  if (!isIPv6(network) || !isIPv6(address)) return network === address;
  const range = new BlockList();
  range.addSubnet(network, 64, "ipv6");
  return range.check(address, "ipv6");
}

/** Returns the standard output of `hcloud`, and throws its error. */
function hcloud(token: string, ...args: readonly string[]): string {
  const endpoint = process.env.QUORATE_ENDPOINT;
  const env = { ...process.env, HCLOUD_TOKEN: token, ...(endpoint && { HCLOUD_ENDPOINT: endpoint }) };
  const { status, stdout, stderr, error } = spawnSync("hcloud", args, { env, encoding: "utf8" });
  if (error && "code" in error && error.code === "ENOENT")
    throw new Refusal("hcloud is not installed: install it on every node (on Debian, the package hcloud-cli)");
  if (error) throw new Error(`cannot run hcloud: ${error.message}`);
  if (status === 0) return stdout.trim();
  const message = stderr.trim().split("\n").at(-1) || "hcloud has failed without a message";
  // The API's error code follows its message, in parentheses.
  if (/\((unauthorized|forbidden|token_readonly)\b/.test(message)) throw new Refusal(`${message}: ${TOKEN_ADVICE}`);
  if (/server not found/i.test(message))
    throw new Refusal(`${message}: the server and the floating IP must be in the same project`);
  throw new Error(message);
}

/** Returns the id of this server, which the metadata server tells. */
async function readOwnId(): Promise<string> {
  const configured = process.env.QUORATE_METADATA_URL;
  const url = (configured || DEFAULT_METADATA_URL).replace(/\/+$/, "") + INSTANCE_ID_PATH;
  try {
    const get = url.startsWith("https:") ? httpsGet : httpGet;
    const request = get(url, { signal: AbortSignal.timeout(METADATA_TIMEOUT_MS), agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const id = (await text(response)).trim();
    if (response.statusCode === 200 && /^\d+$/.test(id)) return id;
    throw new Error(`HTTP status ${response.statusCode} without an id`);
  } catch (error) {
    const { message } = error as Error;
    const advice = configured ? "check the parameter metadata_url" : "check that this node is a Hetzner Cloud server";
    throw new Error(`cannot read ${url} (${message}): ${advice}`);
  }
}
