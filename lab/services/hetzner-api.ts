/**
 * A stand-in for the part of Hetzner Cloud's API that `hcloud floating-ip` uses, and for the metadata server. It follows
 * the published API reference, and has never been compared with the real service.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";

export const TOKEN = "lab-token-".padEnd(64, "w");
export const READ_ONLY_TOKEN = "lab-token-".padEnd(64, "r");
const CREATED = "2020-01-01T00:00:00Z";

export interface CloudServer {
  readonly id: number;
  readonly name: string;
  readonly address: string;
}

/** `error` answers with status 503, `hang` never answers, `locked` refuses assignments, and `revoked` refuses all tokens. */
export const API_FAULTS = ["error", "hang", "locked", "revoked"] as const;
export type ApiFault = (typeof API_FAULTS)[number];

interface FloatingIp {
  readonly id: number;
  /** An IPv4 address, or an IPv6 network with its prefix length. */
  readonly ip: string;
  server: CloudServer | undefined;
  isSwitching: boolean;
}

type Reply = readonly [status: number, body: object];

export class HetznerApi {
  readonly servers: CloudServer[] = [];
  /** All requests to the API, oldest first, as `SERVER METHOD PATH`. */
  readonly requests: string[] = [];
  /** The fault that each server sees, by its name. */
  readonly faults = new Map<string, ApiFault>();
  /** By the name of a server: for how long its next assignment is held up. It then takes effect even if its client has gone. */
  readonly lateCalls = new Map<string, Millis>();
  /** The time from an accepted assignment to its effect. The address is locked meanwhile. */
  switchMs: Millis = 1000;
  private readonly floatingIps: readonly FloatingIp[];
  private readonly actions: { readonly id: number; status: "running" | "success" | "error" }[] = [];

  /** `deliver` makes the router send the packets for a floating IP to the server. */
  constructor(
    ips: readonly string[],
    private readonly deliver: (ip: string, server: CloudServer) => Promise<void>,
  ) {
    this.floatingIps = ips.map((ip, index) => ({ id: index + 1, ip, server: undefined, isSwitching: false }));
  }

  /** Returns the name of the server that has the floating IP, or undefined if none does. */
  ownerOf(ip: string): string | undefined {
    return this.floatingIps.find((each) => each.ip === ip)?.server?.name;
  }

  /** Assigns a floating IP at once, as a person does in the provider's console. Rejects if a name is unknown. */
  async assign(ip: string, serverName: string): Promise<void> {
    const floatingIp = this.floatingIps.find((each) => each.ip === ip);
    const server = this.servers.find(({ name }) => name === serverName);
    if (!floatingIp || !server) throw new Error(floatingIp ? `no server ${serverName}` : `no floating IP ${ip}`);
    await this.deliver(ip, server);
    floatingIp.server = server;
  }

  serveMetadata(request: IncomingMessage, response: ServerResponse): void {
    const id = request.url === "/hetzner/v1/metadata/instance-id" ? this.senderOf(request)?.id : undefined;
    response.writeHead(id === undefined ? 404 : 200).end(String(id ?? ""));
  }

  async serveApi(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const sender = this.senderOf(request)?.name ?? "unknown";
    const { method = "", url = "" } = request;
    this.requests.push(`${sender} ${method} ${url}`);
    const body = await text(request);
    const lateMs = method === "POST" ? this.lateCalls.get(sender) : undefined;
    if (lateMs !== undefined) {
      this.lateCalls.delete(sender);
      await delay(lateMs, undefined, { ref: false });
    }
    const fault = this.faults.get(sender);
    if (fault === "hang") return;
    const [status, reply] = findRefusal(request, fault) ?? this.route(method, new URL(url, "http://api"), body);
    response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(reply));
  }

  private senderOf({ socket }: IncomingMessage): CloudServer | undefined {
    return this.servers.find(({ address }) => address === socket.remoteAddress);
  }

  private route(method: string, { pathname, searchParams }: URL, body: string): Reply {
    const id = Number(pathname.split("/")[3] ?? searchParams.get("id"));
    const floatingIp = this.floatingIps.find((each) => each.id === id);
    const server = this.servers.find((each) => each.id === id);
    const notFound = failure(404, "not_found", "resource not found");
    switch (`${method} ${pathname.replace(/\/\d+/, "/ID")}`) {
      case "GET /v1/floating_ips":
        return [200, { floating_ips: this.floatingIps.map(describeFloatingIp) }];
      case "GET /v1/floating_ips/ID":
      case "PUT /v1/floating_ips/ID":
        return floatingIp ? [200, { floating_ip: describeFloatingIp(floatingIp) }] : notFound;
      case "POST /v1/floating_ips/ID/actions/assign": {
        const target = this.servers.find((each) => each.id === JSON.parse(body).server);
        return floatingIp && target ? this.beginAssignment(floatingIp, target) : notFound;
      }
      case "GET /v1/servers":
        return [200, { servers: this.servers.filter(({ name }) => name === (searchParams.get("name") ?? name)) }];
      case "GET /v1/servers/ID":
        return server ? [200, { server }] : notFound;
      case "GET /v1/actions":
        return [200, { actions: this.actions.filter((each) => each.id === id) }];
      default:
        return notFound;
    }
  }

  private beginAssignment(floatingIp: FloatingIp, server: CloudServer): Reply {
    if (floatingIp.isSwitching) return LOCKED;
    const action: (typeof this.actions)[number] = { id: this.actions.length + 1, status: "running" };
    this.actions.push(action);
    floatingIp.isSwitching = true;
    void delay(this.switchMs, undefined, { ref: false }).then(async () => {
      action.status = await this.assign(floatingIp.ip, server.name).then(
        () => "success" as const,
        () => "error" as const,
      );
      floatingIp.isSwitching = false;
    });
    return [201, { action }];
  }
}

const LOCKED = failure(423, "locked", "there is already an action running for this resource");

function findRefusal({ method, headers }: IncomingMessage, fault: ApiFault | undefined): Reply | undefined {
  if (fault === "error") return failure(503, "unavailable", "the service is unavailable");
  const token = headers.authorization?.replace("Bearer ", "");
  if (fault === "revoked" || (token !== TOKEN && token !== READ_ONLY_TOKEN))
    return failure(401, "unauthorized", "unable to authenticate");
  if (token === READ_ONLY_TOKEN && method !== "GET") return failure(403, "token_readonly", "the token is read-only");
  return fault === "locked" && method === "POST" ? LOCKED : undefined;
}

function failure(status: number, code: string, message: string): Reply {
  return [status, { error: { code, message } }];
}

function describeFloatingIp({ id, ip, server }: FloatingIp): object {
  const type = ip.includes(":") ? "ipv6" : "ipv4";
  return {
    id,
    name: `ip-${id}`,
    ip,
    type,
    server: server?.id ?? null,
    created: CREATED,
    home_location: { name: "lab" },
  };
}
