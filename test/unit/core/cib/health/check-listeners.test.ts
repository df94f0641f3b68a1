import assert from "node:assert/strict";
import { test } from "node:test";
import {
  CONTAINER,
  type Listener,
  type ListenerHints,
  mayAnswer,
  type Occasion,
} from "../../../../../src/core/cib/health/check-listeners.js";

type Owner = Omit<Listener, "port">;

interface Case extends Pick<ListenerHints, "resource"> {
  readonly own?: Owner;
  readonly peers?: readonly Owner[];
  readonly occasion?: Occasion;
}

const ROOT: Owner = { uid: 0, user: "root" };
const APP: Owner = { uid: 1001, user: "app" };
const WEB: Owner = { uid: 33, user: "www-data" };
const at = (owner: Owner): Listener => ({ port: 8080, ...owner });

function admits(owner: Owner, { own, peers = [], occasion = "later", resource }: Case): boolean {
  const record = { own: own && at(own), peers: peers.map(at) };
  const candidate = { ...at(owner), isSystemAccount: owner.uid < 1000 };
  return mayAnswer(candidate, record, { resource }, { occasion, hasPassword: false });
}

test("a service is recognized by its unit or as a container, whatever its uid", () => {
  const own = { uid: 61200, origin: "api.service" };
  assert.ok(admits({ uid: 64000, origin: "api.service" }, { own }));
  assert.ok(admits({ ...APP, origin: "api.service" }, { own: { ...ROOT, origin: "api.service" } }));
  assert.ok(!admits({ uid: 64000, origin: "other.service" }, { own }));
  assert.ok(admits({ uid: 200000, origin: CONTAINER }, { own: { uid: 100000, origin: CONTAINER } }));
  assert.ok(!admits({ uid: 200000, origin: CONTAINER }, { own }));
});

test("between nodes, the name of an account counts, and not its uid", () => {
  assert.ok(admits({ ...APP, uid: 1002 }, { peers: [APP] }));
  assert.ok(!admits({ ...APP, user: "mallory" }, { peers: [APP], occasion: "set-up" }));
  assert.ok(!admits(WEB, { peers: [ROOT] }));
});

test("an upgrade accepts whoever listens, and a late service must be one that root has installed", () => {
  assert.ok(admits(APP, { peers: [ROOT], occasion: "upgrade" }));
  assert.deepEqual(
    [APP, WEB, { ...APP, origin: "api.service" }].map((owner) => admits(owner, {})),
    [false, true, true],
  );
});

test("the check of a resource admits what the resource names, or else its first listener in the cluster", () => {
  assert.ok(admits(APP, { own: ROOT, resource: { user: "app" } }));
  assert.ok(admits({ ...APP, origin: "api.service" }, { own: WEB, resource: { unit: "api.service" } }));
  assert.ok(!admits(APP, { resource: { unit: "api.service" }, occasion: "set-up" }));
  assert.ok(admits(APP, { resource: {} }));
  assert.ok(!admits(APP, { resource: {}, peers: [ROOT] }));
});
