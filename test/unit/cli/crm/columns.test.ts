import assert from "node:assert/strict";
import { test } from "node:test";
import { formatTable } from "../../../../src/cli/crm/columns.js";

test("a table reads a row equally often, however many others it has", () => {
  const countReads = (length: number) => {
    let reads = 0;
    const get = (row: string[], key: string | symbol) => {
      reads++;
      return Reflect.get(row, key);
    };
    const [first] = formatTable([new Proxy(["a", "b"], { get }), ...Array.from({ length }, () => ["long", "c", "d"])]);
    assert.equal(first, "a     b");
    return reads;
  };
  assert.equal(countReads(20), countReads(2));
});
