import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { listCertificateNames, surveyBackends } from "../../../../src/daemon/survey/haproxy.js";
import { temporaryDirectory } from "../temporary-directory.js";

const resource = "lb";
const PROXY = { resource, agent: { class: "ocf", provider: "quorate", type: "haproxy" } } as const;

/** The columns are not in HAProxy's order, and a quoted comma comes before those that matter. */
const REPLIES: Readonly<Record<string, string>> = {
  "@1 show info\n": "Maxconn: 79\nCurrConns: 79\n",
  "@1 show servers state\n": "1\n# be_name srv_name\n",
  "@1 show stat\n": `# last_chk,type,svname,pxname,status,addr,mode,scur,slim,dreq,act,econ,hrsp_2xx,hrsp_4xx,hrsp_5xx,
,0,FRONTEND,web,OPEN,,http,40,40,2,,,10,5,1,
,0,FRONTEND,mail,OPEN,,tcp,39,40,
"Sorry, ""closed""",2,FRONTEND,app,DOWN 1/2,198.18.0.22:80,http,5,5,
,1,BACKEND,app,DOWN,,http,,,,0,0,0,0,9,
,2,one,api,no check,
,1,BACKEND,api,UP,,http,,,,1,2,Infinity,4,9,
,2,$(id),app,UP,
,1,BACKEND,a;b,UP,
`,
};

test("the survey reads HAProxy's columns by name, and drops rows with invalid names", async (context) => {
  const directory = temporaryDirectory(context);
  assert.equal(await surveyBackends(PROXY, directory), undefined);
  const master = createServer((socket) => socket.once("data", (line) => socket.end(REPLIES[String(line)] ?? "")));
  context.after(() => master.close());
  await once(master.listen(join(directory, "haproxy-lb.sock")), "listening");

  const { limits, frontends, replies, backends } = (await surveyBackends(PROXY, directory)) ?? {};
  assert.deepEqual(limits, [
    { resource, section: "global", limit: 79 },
    { resource, section: "frontend web", limit: 40 },
  ]);
  assert.deepEqual(frontends, [{ resource, frontend: "web", total: 16, denied: 2, rejected: 3, failed: 1 }]);
  assert.deepEqual(replies, [{ resource, backend: "api", errors: 7, others: 4 }]);
  assert.deepEqual(backends, [
    { resource, backend: "app", state: "empty", detail: 'app/FRONTEND (198.18.0.22:80): Sorry, "closed"' },
    { resource, backend: "api", state: "up" },
  ]);
});

test("a unit without a master socket is surveyed through its stats socket", async (context) => {
  const directory = temporaryDirectory(context);
  const replies: Readonly<Record<string, string>> = {
    ...REPLIES,
    "@1 show ssl cert\n": "/a.pem\n/b.pem\n",
    "@1 show ssl cert /a.pem; show ssl cert /b.pem\n": "Subject Alternative Name: DNS:a.example\n",
  };
  const worker = createServer((socket) => socket.once("data", (line) => socket.end(replies[`@1 ${line}`] ?? "")));
  context.after(() => worker.close());
  const path = join(directory, "stats");
  await once(worker.listen(path), "listening");
  const store = (key: string, text: string) => writeFileSync(join(directory, `haproxy-lb.${key}`), text);
  store("last-unit", JSON.stringify({ name: "haproxy.service", command: ["/usr/sbin/haproxy", "-Ws"] }));

  store("active", `global\n  stats socket ${path}\n`);
  assert.equal((await surveyBackends(PROXY, directory))?.backends.length, 2);
  assert.deepEqual(await listCertificateNames(PROXY, directory), ["a.example"]);
  store("active", "global\n  stats socket $SOCKET\n");
  assert.equal(await surveyBackends(PROXY, directory), undefined);
  store("stats-socket", `${path}\n`);
  assert.equal((await surveyBackends(PROXY, directory))?.backends.length, 2, "the parameter names the socket");
});
