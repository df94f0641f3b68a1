import assert from "node:assert/strict";
import { test } from "node:test";
import { guardsPromotion } from "../../../../src/core/cib/promotion-guard.js";
import { stateOf } from "../change/watch-states.js";

const IDS = ["a", "b", "db"];
const CLONE = [...IDS.map((id) => `primitive ${id} ocf:test:Dummy`), "clone dbs db meta promotable=true"].join("\n");

function guarded(text: string): string {
  const { configuration } = stateOf(text).revision;
  return IDS.filter((id) => guardsPromotion(configuration, id)).join(" ");
}

test("the bans of a promotable clone are kept, unless it opts in", () => {
  assert.equal(guarded(CLONE), "db");
  assert.equal(guarded(`${CLONE} failure-retry-promote=true\norder o Mandatory: a dbs`), "");
  assert.equal(guarded(CLONE.replace("true", "false")), "");
});

test("so are the bans of all that it needs, but not of what needs it", () => {
  const expected = {
    "colocation c inf: dbs:Promoted a": "a db",
    "colocation c inf: a dbs:Promoted": "db",
    "colocation c 100: dbs a": "db",
    "colocation c inf: ( dbs ) ( a b )": "a b db",
    "colocation c inf: ( a b ) ( dbs )": "db",
    "order o Mandatory: a:start dbs:promote": "a db",
    "order o Mandatory: dbs:promote a:start": "db",
    "order o Optional: a dbs": "db",
    "order o Mandatory: a dbs b": "a db",
    "group g a b\norder o Mandatory: b dbs": "a b db",
    "tag t a b\norder o Mandatory: t dbs": "a b db",
  };
  for (const [lines, ids] of Object.entries(expected)) assert.equal(guarded(`${CLONE}\n${lines}`), ids, lines);
});
