/**
 * Translates requests and results to and from etcd's JSON gateway (https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway).
 *
 * The gateway uses the JSON mapping of protobuf: bytes are base64, 64-bit integers are strings, and fields with default
 * values are omitted.
 */
import * as z from "zod/mini";
import type { EtcdEntry, EtcdOperation, EtcdRequest, EtcdSuccess } from "../../core/cluster/etcd/messages.js";

export interface GatewayCall {
  readonly path: string;
  readonly body: object;
}

export function encodeRequest(request: EtcdRequest, prefix: string): GatewayCall {
  switch (request.kind) {
    case "txn": {
      const compare = request.compare.map(({ key, revision }) => ({
        key: toBase64(prefix + key),
        result: "EQUAL",
        target: "MOD",
        mod_revision: revision,
      }));
      const encode = (operation: EtcdOperation) => encodeOperation(operation, prefix);
      const body = { compare, success: request.success.map(encode), failure: request.failure.map(encode) };
      return { path: "/v3/kv/txn", body };
    }
    case "lease-grant":
      return { path: "/v3/lease/grant", body: { TTL: request.ttlSeconds } };
    case "lease-keepalive":
      return { path: "/v3/lease/keepalive", body: { ID: request.lease } };
    case "lease-revoke":
      return { path: "/v3/lease/revoke", body: { ID: request.lease } };
  }
}

function encodeOperation(operation: EtcdOperation, prefix: string): object {
  const key = prefix + operation.key;
  if (operation.kind === "put")
    return { request_put: { key: toBase64(key), value: toBase64(operation.value), lease: operation.lease } };
  const range = { key: toBase64(key), range_end: operation.prefix ? rangeEnd(key) : undefined };
  return operation.kind === "get" ? { request_range: range } : { request_delete_range: range };
}

/**
 * Returns the first key after all that start with `key`. The last byte cannot overflow, because UTF-8 never contains
 * 0xff.
 */
function rangeEnd(key: string): string {
  const bytes = Buffer.from(key);
  bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) + 1, bytes.length - 1);
  return bytes.toString("base64");
}

function toBase64(text: string): string {
  return Buffer.from(text).toString("base64");
}

function fromBase64(text = ""): string {
  return Buffer.from(text, "base64").toString();
}

const INTEGER = z.string().check(z.regex(/^-?\d+$/));

const KEY_VALUE = z.object({
  key: z.string(),
  value: z.optional(z.string()),
  mod_revision: INTEGER,
  lease: z.optional(INTEGER),
});

const RESPONSE = z.object({
  header: z.object({ cluster_id: INTEGER, revision: INTEGER }),
  succeeded: z.optional(z.boolean()),
  responses: z.optional(
    z.array(z.object({ response_range: z.optional(z.object({ kvs: z.optional(z.array(KEY_VALUE)) })) })),
  ),
  ID: z.optional(INTEGER),
  TTL: z.optional(INTEGER),
});

/** A streaming call, such as a keepalive, wraps its responses and errors. */
const STREAM_RESPONSE = z.object({ result: RESPONSE });
const ERROR = z.object({ error: z.union([z.string(), z.object({ message: z.string() })]) });
/** etcd 3.6 and later. */
const STATUS = z.object({ code: z.number(), message: z.string() });
const TOKEN = z.object({ token: z.string().check(z.regex(/^[!-~]+$/)) });

/** Returns the decoded response, or undefined if `json` is not a valid one. An expired lease has a TTL of 0 or less. */
export function decodeResponse(request: EtcdRequest, json: unknown, prefix: string): EtcdSuccess | undefined {
  const response =
    request.kind === "lease-keepalive" ? STREAM_RESPONSE.safeParse(json).data?.result : RESPONSE.safeParse(json).data;
  if (!response) return undefined;
  const { header, responses = [], ID: id } = response;
  return {
    kind: "ok",
    header: { clusterId: header.cluster_id, revision: Number(header.revision) },
    succeeded: request.kind !== "txn" || response.succeeded === true,
    entries: responses.flatMap((each) => each.response_range?.kvs ?? []).map((each) => decodeEntry(each, prefix)),
    ...(id !== undefined && { lease: { id, ttlSeconds: Number(response.TTL ?? 0) } }),
  };
}

function decodeEntry(entry: z.infer<typeof KEY_VALUE>, prefix: string): EtcdEntry {
  return {
    key: fromBase64(entry.key).slice(prefix.length),
    value: fromBase64(entry.value),
    modRevision: Number(entry.mod_revision),
    ...(entry.lease !== undefined && { lease: entry.lease }),
  };
}

/** Returns the message of an error response, or undefined if `json` is not one. */
export function decodeError(json: unknown): string | undefined {
  const error = ERROR.safeParse(json).data?.error ?? STATUS.safeParse(json).data;
  return typeof error === "object" ? error.message : error;
}

export function encodeLogin(name: string, password: string): GatewayCall {
  return { path: "/v3/auth/authenticate", body: { name, password } };
}

export function decodeToken(json: unknown): string | undefined {
  return TOKEN.safeParse(json).data?.token;
}
