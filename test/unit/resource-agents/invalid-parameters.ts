/** Table-driven tests of parameter validation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { AgentUnderTest, missing, type Params } from "./agent-under-test.js";

export interface Case {
  readonly agent: string;
  readonly params: Params;
  /** 6: wrong on every node. 5: something is missing on this node. */
  readonly rc: 5 | 6;
  readonly reason: RegExp;
  readonly needs?: string;
}

export function testInvalidParameters(cases: readonly Case[]): void {
  for (const { agent, params, rc, reason, needs } of cases) {
    const title = `${agent} refuses ${JSON.stringify(params)}`;
    test(title, { skip: needs ? missing(needs) : false }, async () => {
      const subject = new AgentUnderTest(agent, params);
      for (const action of ["validate-all", "start"]) {
        const run = await subject.run(action);
        assert.match(run.reason, reason);
        assert.equal(run.rc, rc);
      }
      assert.equal((await subject.run("stop")).rc, 0, "stop succeeds despite invalid parameters");
      await subject.dispose();
    });
  }
}
