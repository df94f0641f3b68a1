/** Judges the DRBD resource of a set-up, on the nodes that could not run it before. */

import type { NodeName } from "../model/names.js";
import { shellQuote } from "../model/shell.js";
import type { DiskTrial } from "./disk-trials.js";
import { type DrbdFacts, type DrbdSettings, findDrbdDefect } from "./drbd-facts.js";
import type { DiskFacts } from "./facts.js";
import type { DiskFinding } from "./findings.js";

type Objection = Omit<DiskFinding, "nodes">;

/** The `clone-max` of a set-up's DRBD. */
const MAX_NODES = 2;

export function judgeDrbd(
  { drbd, runners }: Pick<DiskTrial, "drbd" | "runners">,
  facts: ReadonlyMap<NodeName, Pick<DiskFacts, "drbd">>,
): DiskFinding[] {
  if (!drbd) return [];
  const { resource: name, newOn } = drbd;
  const configured = runners.filter((node) => facts.get(node)?.drbd?.kind === "configured");
  const choice = `\`--nodes ${configured.length === MAX_NODES ? configured.join(" ") : "NODE NODE"}\``;
  const alternative = runners.length > MAX_NODES ? `If a node only votes, name the two others with ${choice}. ` : "";
  const findings = runners.flatMap((node): DiskFinding[] => {
    const found = facts.get(node)?.drbd;
    if (!found) return [];
    const ofResource = newOn.includes(node) ? objectToResource(name, found, alternative) : [];
    return [...objectToMounts(name, found), ...ofResource].map((objection) => ({ ...objection, nodes: [node] }));
  });
  if (configured.length <= MAX_NODES || newOn.length === 0) return findings;
  const problem = `DRBD ${name} is configured, but a set-up runs it on only two nodes`;
  return [{ kind: "drbd-nodes", nodes: configured, problem, remedy: `Choose them with ${choice}` }, ...findings];
}

function objectToMounts(name: string, facts: DrbdFacts): Objection[] {
  return (facts.kind === "configured" ? facts.bypasses : []).map(({ mounted, device }) => ({
    kind: "drbd-bypassed",
    problem: `${mounted} is the disk beneath DRBD ${name}, so its writes would not be mirrored`,
    remedy: `Mount ${device} instead`,
  }));
}

function objectToResource(name: string, facts: DrbdFacts, alternative: string): Objection[] {
  if (facts.kind === "missing") {
    const [problem, remedy] =
      facts.error === undefined
        ? ["DRBD is not installed", "run `apt install drbd-utils`, or the like on another distribution"]
        : [`drbdadm cannot read the resource ${name}: ${facts.error}`, "define or correct it in /etc/drbd.d"];
    return [{ kind: "drbd-missing", problem, remedy: `${alternative}To run it there, ${remedy}` }];
  }
  const objections = objectToSettings(name, facts.settings);
  if (facts.bootUnit)
    objections.push({
      kind: "drbd-at-boot",
      problem: `${facts.bootUnit} starts DRBD at a boot, outside the cluster's control`,
      remedy: `Run \`systemctl disable ${shellQuote(facts.bootUnit)}\``,
    });
  const defect = findDrbdDefect(name, facts.state);
  if (defect) {
    const remedy = defect.cure.replace(/^./, (letter) => letter.toUpperCase());
    objections.push({ kind: "drbd-stale", problem: defect.problem, remedy });
  }
  return objections;
}

function objectToSettings(name: string, settings: DrbdSettings): Objection[] {
  const { protocols, fencing, allowsTwoPrimaries, handlers, isVersion9 } = settings;
  const objections: Objection[] = [];
  const object = (kind: DiskFinding["kind"], problem: string, line: string, section: string) => {
    const remedy = `Set \`${line};\` in its section \`${section}\`, and run \`drbdadm adjust ${name}\``;
    objections.push({ kind, problem: `DRBD ${name} ${problem}`, remedy });
  };
  const script = (verb: string) => `"/usr/lib/drbd/crm-${verb}-peer${isVersion9 ? ".9" : ""}.sh"`;
  const stalePeer = "so a peer with old data could be promoted";
  const protocol = protocols.find((each) => each !== "C");
  if (protocol) object("drbd-setting", `uses protocol ${protocol}, so a failover can lose writes`, "protocol C", "net");
  if (allowsTwoPrimaries)
    object("drbd-unsafe", "allows two primaries, so both nodes could mount it", "allow-two-primaries no", "net");
  if (fencing.some((each) => each !== "resource-and-stonith")) {
    const problem = `keeps writing when it loses its peer, ${stalePeer}`;
    object("drbd-unsafe", problem, "fencing resource-and-stonith", isVersion9 ? "net" : "disk");
  }
  const fence = handlers["fence-peer"];
  const fenceLine = `fence-peer ${script("fence")}`;
  if (!fence) object("drbd-unsafe", `has no fence-peer handler, ${stalePeer}`, fenceLine, "handlers");
  else if (!fence.includes("crm-fence-peer"))
    object("drbd-setting", `has an unknown fence-peer handler, ${stalePeer}`, fenceLine, "handlers");
  if (!["after-resync-target", "unfence-peer"].some((event) => handlers[event]?.includes("crm-unfence-peer"))) {
    const line = `${isVersion9 ? "unfence-peer" : "after-resync-target"} ${script("unfence")}`;
    object("drbd-setting", "has no handler that lifts the ban of a peer that has caught up", line, "handlers");
  }
  return objections;
}
