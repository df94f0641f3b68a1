/** One description of each route serves for registering it, validating its parameters and generating OpenAPI. */
import type { FastifyInstance, FastifyReply } from "fastify";
import { z } from "zod";
import { HttpError } from "./http-error.js";

declare module "fastify" {
  interface FastifyContextConfig {
    isPublic?: boolean;
  }
}

export interface Route<Query extends z.ZodObject = z.ZodObject> {
  /** In Fastify's syntax, such as `/health/resources/:id`. */
  readonly path: string;
  readonly summary: string;
  /** A health endpoint needs no token, and also answers OPTIONS, which is HAProxy's default method. */
  readonly isHealthCheck?: boolean;
  /** Without it, the query string is ignored. */
  readonly query?: Query;
  /** The default is application/json. */
  readonly contentType?: string;
  readonly response: z.ZodType;
  /** The meaning of each status code that the handler can throw. */
  readonly errors: Readonly<Record<number, string>>;
  /** Returns the serialized body, or nothing if it has taken over the reply. */
  handle(request: RouteRequest<z.output<Query>>): Body | Promise<Body>;
}

type Body = string | Buffer | undefined;

interface RouteRequest<Query> {
  readonly params: Readonly<Record<string, string>>;
  readonly query: Query;
  readonly reply: FastifyReply;
}

/** Infers the type of the query. */
export function route<Query extends z.ZodObject>(definition: Route<Query>): Route {
  return definition;
}

export function addRoutes(app: FastifyInstance, routes: readonly Route[]): void {
  for (const { path, isHealthCheck = false, query, contentType = "application/json", handle } of routes) {
    app.route<{ Params: Record<string, string> }>({
      method: isHealthCheck ? ["GET", "HEAD", "OPTIONS"] : ["GET", "HEAD"],
      url: path,
      config: { isPublic: isHealthCheck },
      handler: async (request, reply) => {
        const body = await handle({ params: request.params, query: parseQuery(query, request.query), reply });
        return body === undefined ? reply : reply.type(contentType).send(body);
      },
    });
  }
}

function parseQuery(schema: z.ZodObject | undefined, query: unknown): Record<string, unknown> {
  const result = schema?.safeParse(query);
  if (!result || result.success) return result?.data ?? {};
  const problems = result.error.issues.map(({ path, message }) => [...path, message].join(": "));
  throw new HttpError(400, `invalid query: ${problems.join("; ")}`);
}

export function openApiDocument(routes: readonly Route[], version: string) {
  return {
    openapi: "3.1.0",
    info: { title: "quorate-web", version, description: "Read-only. Later versions may add fields to any object." },
    security: [{ bearer: [] }, { basic: [] }],
    paths: Object.fromEntries(routes.map((each) => [each.path.replace(/:(\w+)/g, "{$1}"), pathItem(each)])),
    components: {
      securitySchemes: { bearer: { type: "http", scheme: "bearer" }, basic: { type: "http", scheme: "basic" } },
      schemas: { Error: jsonSchema(z.object({ error: z.string() })) },
    },
  };
}

function pathItem({ path, summary, isHealthCheck, query, contentType = "application/json", response, errors }: Route) {
  const parameters = [
    ...[...path.matchAll(/:(\w+)/g)].map(([, name]) => ({
      name,
      in: "path",
      required: true,
      schema: { type: "string" },
    })),
    ...Object.entries(query?.shape ?? {}).map(([name, type]) => ({ name, in: "query", schema: jsonSchema(type) })),
  ];
  const failures = {
    ...(query && { 400: "The query is invalid." }),
    ...(!isHealthCheck && {
      401: "The access token is missing or wrong.",
      403: "The Host header is not a loopback address.",
    }),
    ...errors,
  };
  const schema = jsonSchema(response);
  const errorContent = { "application/json": { schema: { $ref: "#/components/schemas/Error" } } };
  const responses = {
    200: { description: "Success.", content: { [contentType.replace(/;.*/, "")]: { schema } } },
    ...Object.fromEntries(
      Object.entries(failures).map(([code, description]) => [code, { description, content: errorContent }]),
    ),
  };
  const operation = { summary, parameters, responses, ...(isHealthCheck && { security: [] }) };
  return { get: operation, ...(isHealthCheck && { options: operation }) };
}

/** Describes the input side, which allows additional properties. */
function jsonSchema(type: z.ZodType): object {
  const { $schema: _, ...schema } = z.toJSONSchema(type, { io: "input" });
  return schema;
}
