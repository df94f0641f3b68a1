/** Corpus cases in which Quorate deliberately differs from Pacemaker. See docs/concepts/scheduler.md. */

/**
 * - `tie`: both placements are valid and have the same score.
 * - `better`: our placement runs more, or has a higher score.
 * - `safer`: one of Quorate's safety rules applies.
 */
export type DifferenceClass = "tie" | "better" | "safer";

/** Cases with a different outcome, by name. */
export const OUTCOME_DIFFERENCES: Readonly<Record<string, readonly [DifferenceClass, reason: string]>> = {
  "bug-5059": ["tie", "The replicas have equal promotion scores."],
  on_fail_demote2: ["tie", "The replicas have equal promotion scores."],
  "promoted-role": ["tie", "The replicas have equal promotion scores."],
  "bug-lf-2619": ["tie", "The two spare nodes have equal scores and load."],
  "load-stopped-loop": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  order6: ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "quorum-1": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "quorum-2": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  rsc_dep4: ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "829": ["tie", "The nodes have equal scores, and we count their load differently."],
  "rec-node-12": ["tie", "The nodes have equal scores, and we count their load differently."],
  "stonith-0": ["tie", "The nodes have equal scores, and we count their load differently."],
  "stonith-2": ["tie", "The nodes have equal scores, and we count their load differently."],
  "failed-sticky-group": ["tie", "The two spare nodes have equal scores and load."],
  "coloc-list": ["tie", "Either rsc2 or rsc3 can run with rsc1, at the same priority and score."],
  "colocation-priority-group": [
    "tie",
    "Pacemaker moves a resource for load alone; we move nothing without a gain in score.",
  ],
  group9: ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "promoted-7": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "stop-unexpected-2": ["tie", "Probes found the resource on two nodes with equal scores, so either may keep it."],
  "group-dependents": ["safer", "A file system stops and moves, so its dependents restart instead of migrating."],
  "unrunnable-2": ["safer", "An order keeps the primary of a mandatory colocation stopped, so its dependent stops."],
  "735": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  intervals: ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "migrate-partial-4": ["tie", "Pacemaker moves a resource for load alone; we move nothing without a gain in score."],
  "expired-failed-probe-primitive": ["tie", "dummy-1 scores 0 on both nodes, and each runs one resource."],
  "failed-probe-clone": ["better", "The probes failed with other parameters, so we probe again and start at once."],
  "rec-node-11": ["better", "rsc3 keeps running: its order says when it may stop, not that it must."],
  "migrate-1": ["safer", "The parameters have changed. A restart applies them, but a live migration would not."],
};

export interface OrderingException {
  readonly reason: string;
  /** Per case, a pattern for the orderings that our graph omits. Each is written `stop vip n1 < start vip n2`. */
  readonly cases: Readonly<Record<string, RegExp>>;
}

const FENCE_BEFORE_DEVICE = /^fence reboot \S+ < start (stonith-1|prmStonith\S+|fencing) /;
const ACROSS_NODES = /^(start|stop) \S+ (\S+) < \1 \S+ (?!\2$)/;

/** Orderings of Pacemaker's graph that ours omits although the outcome is the same. */
export const ORDERING_EXCEPTIONS: readonly OrderingException[] = [
  {
    reason: "A resource that runs in this partition moves at once if the lost node had reported it as stopped.",
    cases: { 594: /^fence reboot hadev3 < start DcIPaddr / },
  },
  {
    reason: "A fence device requires only quorum, so its start does not wait for fencing.",
    cases: {
      "bug-lf-2508": FENCE_BEFORE_DEVICE,
      "rec-node-2": FENCE_BEFORE_DEVICE,
      "rec-node-4": FENCE_BEFORE_DEVICE,
      "rec-node-6": FENCE_BEFORE_DEVICE,
      "rec-node-15": FENCE_BEFORE_DEVICE,
      "rec-rsc-5": FENCE_BEFORE_DEVICE,
      systemhealth2: FENCE_BEFORE_DEVICE,
      systemhealth3: FENCE_BEFORE_DEVICE,
      systemhealthm2: FENCE_BEFORE_DEVICE,
      systemhealthn2: FENCE_BEFORE_DEVICE,
      "unfence-definition": FENCE_BEFORE_DEVICE,
      "unfence-parameters": FENCE_BEFORE_DEVICE,
    },
  },
  {
    reason: "An instance of an interleaved clone waits only for the instance on its own node, as the manual says.",
    cases: {
      "clone-interleave-1": /^start child-\d (\S+) < start (?!child-\d \1$)/,
      "clone-max-zero": ACROSS_NODES,
      clone_min_interleave_start_two: ACROSS_NODES,
      inc7: ACROSS_NODES,
      "promoted-probed-score":
        /^start (?:AdminLvm|FS\w+) (\S+) < start (?:Symlink|Cups|Libvirtd|Xinetd|Export)\w* (?!\1$)/,
      "reload-becomes-restart": ACROSS_NODES,
      "unfence-definition": ACROSS_NODES,
      "unfence-parameters": ACROSS_NODES,
      "unfence-startup": ACROSS_NODES,
    },
  },
  {
    reason:
      "An ordered anonymous clone stops one node at a time, in reverse node order rather than by instance number.",
    cases: {
      "bug-lf-2422": ACROSS_NODES,
      "migrate-both-vms": ACROSS_NODES,
    },
  },
];
