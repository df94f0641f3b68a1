/**
 * Differential test of the import: Pacemaker's crm_simulate settles generated clusters, and Quorate takes them over.
 * TAKEOVER_CLUSTERS sets their number.
 */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "../../../lab/common/command.js";
import { programArgv } from "../../../lab/common/project.js";
import { savedCluster } from "../../../src/cli/crm/configure/import-placement.js";
import { forecastTakeover, keepPlacement } from "../../../src/core/change/imported-placement.js";
import { nodeIdsByName } from "../../../src/core/cib/membership/membership-config.js";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { readCase } from "../scheduler/compare.js";
import { graphOutcome, printedOutcome } from "../scheduler/outcome.js";
import { generateCib } from "./generated-cluster.js";

const PEER = "/usr/sbin/crm_simulate";
const CLUSTERS = Number(process.env.TAKEOVER_CLUSTERS ?? 35);
const CONFIGURATION = /<configuration>.*<\/configuration>/s;
const MAX_TRANSITIONS = 5;
const skip = !existsSync(PEER) && "optional: Pacemaker is not installed (scripts/setup.sh --peer)";

const directory = mkdtempSync(join(tmpdir(), "quorate-takeover-"));
after(() => rmSync(directory, { recursive: true, force: true }));

/** The CIB once Pacemaker has nothing more to do. Undefined if it keeps moving resources. */
async function settle(cib: string): Promise<string | undefined> {
  const file = join(directory, "cib.xml");
  writeFileSync(file, cib);
  for (let transition = 0; transition < MAX_TRANSITIONS; transition++) {
    const { stdout, stderr } = await run([PEER, "-S", "-x", file, "-O", file], { env: { LC_ALL: "C" } });
    assert.match(stdout, /Revised Cluster Status/, stderr);
    if (printedOutcome(stdout).length === 0) return readFileSync(file, "utf8");
  }
  return undefined;
}

/** The next transition, from Pacemaker's own history and so without the import's model of the takeover. */
function interruptions(cib: string): string[] {
  const { graph } = runScheduler(readCase({ name: "generated", args: [], tags: [] }, cib));
  return graphOutcome(graph).filter((action) => /^(stop|demote|migrate_to) /.test(action));
}

test("the import announces every interruption in a settled cluster, and can prevent it", { skip }, async (context) => {
  const counts = { settled: 0, disturbed: 0 };
  for (let seed = 1; seed <= CLUSTERS; seed++) {
    const cib = await settle(generateCib(seed));
    const configuration = cib === undefined ? undefined : readCib(cib, "").configuration;
    if (!cib || !configuration) continue;
    const saved = savedCluster(cib, configuration);
    counts.settled++;
    const announced = forecastTakeover(saved, configuration, 0).interruptions.map(
      ({ operation, resource, node }) => `${operation} ${resource} ${node}`,
    );
    for (const action of interruptions(cib)) assert.ok(announced.includes(action), `seed ${seed}: ${action}`);
    const kept = keepPlacement(saved, configuration, 0);
    if (announced.length === 0) {
      assert.deepEqual(kept.pins, [], `seed ${seed}`);
      continue;
    }
    counts.disturbed++;
    const printed = printCib(kept.configuration, { nodeIds: nodeIdsByName(saved.membership) });
    const pinned = cib.replace(CONFIGURATION, () => CONFIGURATION.exec(printed)?.[0] ?? "");
    assert.deepEqual(interruptions(pinned), [], `seed ${seed}`);
  }
  context.diagnostic(`${counts.settled} clusters settled, and ${counts.disturbed} of them needed further settings`);
  assert.ok(counts.settled > CLUSTERS / 2 && counts.disturbed > 0);
});

test("the preview lists where Pacemaker's scheduler would react differently to a failure", { skip }, async () => {
  const nodes = [1, 2];
  const states = nodes.map((id) => {
    const attributes = id === 2 ? '<nvpair id="f" name="fail-count-app#start_0" value="INFINITY"/>' : "";
    return `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="${id}"><instance_attributes id="s${id}">${attributes}</instance_attributes></transient_attributes>
    </node_state>`;
  });
  const cib =
    await settle(`<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration>
      <crm_config><cluster_property_set id="o"><nvpair id="p" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
      <nodes>${nodes.map((id) => `<node id="${id}" uname="n${id}"/>`).join("")}</nodes>
      <resources><primitive id="app" class="ocf" provider="quorate" type="Dummy"/></resources><constraints/>
    </configuration><status>${states.join("")}</status></cib>`);
  const { stderr } = await run(programArgv("crm", "configure", "import", "-"), {
    input: cib ?? "",
    env: { QUORATE_NODE_ROOT: "" },
  });
  assert.deepEqual(
    stderr.match(/^WARNING: if .*/gm),
    [
      "WARNING: if n1 is lost, app is on n2 under Quorate, but stopped under Pacemaker",
      "WARNING: if n1 is in standby, app is on n2 under Quorate, but stopped under Pacemaker",
    ],
    stderr,
  );
});
