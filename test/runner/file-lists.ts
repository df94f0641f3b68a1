/** The test files whose folder does not say how they run. An entry is a file, or a folder if it ends with a slash. */

/** `npm test` guards every feature that the README names. Its files need only the packages of the demo. */
export const FAST = [
  "test/unit/",
  "test/cli/",
  "test/integration/daemon/node-file.test.ts",
  "test/integration/resource-agents/check.test.ts",
  "test/integration/resource-agents/notify.test.ts",
  "test/lab/membership/two-node.test.ts",
];

/** Files in those folders that catch too little for their cost, and so belong to `test:full`. */
export const SLOW = [
  "test/cli/agent-tools.test.ts",
  "test/cli/automatic-tickets.test.ts",
  "test/cli/backend.test.ts",
  "test/cli/changes.test.ts",
  "test/cli/cib-file.test.ts",
  "test/cli/cibadmin.test.ts",
  "test/cli/configure-set.test.ts",
  "test/cli/crm-mon-background.test.ts",
  "test/cli/crm-resource.test.ts",
  "test/cli/etcd.test.ts",
  "test/cli/file.test.ts",
  "test/cli/ha-cluster-role.test.ts",
  "test/cli/history.test.ts",
  "test/cli/hostile-text.test.ts",
  "test/cli/import-placement.test.ts",
  "test/cli/launchers.test.ts",
  "test/cli/legacy-options.test.ts",
  "test/cli/levels.test.ts",
  "test/cli/maintenance.test.ts",
  "test/cli/operating-state.test.ts",
  "test/cli/pcs-tools.test.ts",
  "test/cli/protection.test.ts",
  "test/cli/public-view.test.ts",
  "test/cli/readiness.test.ts",
  "test/cli/repeated-options.test.ts",
  "test/cli/secret.test.ts",
  "test/cli/shell.test.ts",
  "test/cli/small-tools.test.ts",
  "test/cli/takeover-faults.test.ts",
  "test/cli/third-party-calls.test.ts",
  "test/cli/tickets.test.ts",
  "test/cli/tool-server.test.ts",
  "test/cli/web.test.ts",
  "test/cli/write-results.test.ts",
  "test/unit/core/cib/options/quorum-options.test.ts",
  "test/unit/core/impact/predict.test.ts",
  "test/unit/core/membership/bad-node.test.ts",
  "test/unit/core/node/config/credentials.test.ts",
  "test/unit/core/node/peers/compatibility.test.ts",
  "test/unit/core/node/requests/containment.test.ts",
  "test/unit/core/quorum/disjoint.test.ts",
  "test/unit/core/scheduler/any-cib.test.ts",
  "test/unit/core/scheduler/properties.test.ts",
  "test/unit/core/scheduler/solve/solve.test.ts",
  "test/unit/core/scheduler/verify/mutants.test.ts",
  "test/unit/daemon/ipc/delegation.test.ts",
  "test/unit/formats/keepalived/failback.test.ts",
  "test/unit/formats/round-trip.test.ts",
  "test/unit/project/compatibility.test.ts",
  "test/unit/project/runner.test.ts",
  "test/unit/resource-agents/meta-data.test.ts",
  "test/unit/sim/fuzz/mutants.test.ts",
  "test/unit/sim/fuzz/shrink.test.ts",
  "test/unit/status/incidents.test.ts",
  "test/unit/status/outages.test.ts",
  "test/unit/wire/message-codecs.test.ts",
];

/** The files that use sample.ts. `test:nightly` runs them again, with all examples. */
export const SAMPLED = [
  "test/cli/takeover-faults.test.ts",
  "test/integration/sim/seeds/sites.test.ts",
  "test/integration/sim/two-node-race.test.ts",
  "test/lab/sites/two-sites-bad-input.test.ts",
  "test/unit/formats/cluster-yaml/parser.test.ts",
  "test/unit/formats/crm/parser.test.ts",
  "test/unit/formats/keepalived/translation.test.ts",
  "test/unit/formats/node-config/quorate-yaml.test.ts",
];

/** What does not fit into the 30 minutes of CI. Each comment names the files that keep the subject in CI. */
export const NIGHTLY = [
  // cli/transcripts and cli/hostile-text
  "test/conformance/contract/",
  // unit/daemon/links and lab/links
  "test/integration/daemon/links/fuzz.test.ts",
  // brute-force and verifier
  "test/integration/core/scheduler/optimal-placement.test.ts",
  // web and integration/cli/live-screen
  "test/lab/monitoring/dashboard.test.ts",
  "test/lab/monitoring/live-screen.test.ts",
  // seeds/first and scenarios
  "test/integration/core/membership/large-cluster.test.ts",
  "test/integration/core/membership/partial-connectivity.test.ts",
  "test/integration/core/witness/leases.test.ts",
  "test/integration/sim/extra-faults.test.ts",
  "test/integration/sim/lease-continuity.test.ts",
  "test/integration/sim/long-scenarios.test.ts",
  "test/integration/sim/mutants.test.ts",
  "test/integration/sim/rollout-interruptions.test.ts",
  "test/integration/sim/seed-pool.test.ts",
  "test/integration/sim/seeds/further.test.ts",
  "test/integration/sim/seeds/selected.test.ts",
  // cli/diagnosis and unit/daemon/diagnosis
  "test/lab/systemd/systemd-diagnosis.test.ts",
  // examples/dns-pair and one-file
  "test/lab/installation/ansible-changes.test.ts",
  "test/lab/installation/ansible.test.ts",
  "test/lab/installation/containers.test.ts",
  "test/lab/examples/kubernetes.test.ts",
  "test/lab/examples/others.test.ts",
  "test/lab/examples/how-to-guides.test.ts",
  "test/lab/examples/tutorials.test.ts",
  // links and cluster-setup
  "test/lab/membership/addresses.test.ts",
  "test/lab/installation/ssh.test.ts",
  // lease-gate and two-node
  "test/lab/addresses/lease-wire.test.ts",
  "test/lab/addresses/network-restart-pair.test.ts",
  "test/lab/addresses/network-tools.test.ts",
  "test/lab/addresses/slow-start.test.ts",
  // witness and etcd-connection
  "test/lab/membership/witness-etcd.test.ts",
  // systemd-setup, restart and web
  "test/lab/agents/stock-debian.test.ts",
  "test/lab/systemd/announced-restart.test.ts",
  "test/lab/installation/package.test.ts",
  "test/lab/installation/purge.test.ts",
  "test/lab/systemd/systemd-checks.test.ts",
  "test/lab/systemd/systemd-maintenance.test.ts",
  "test/lab/systemd/systemd-shutdown.test.ts",
  "test/lab/systemd/systemd-web.test.ts",
  // agents/servers, agents/vip and operations
  "test/lab/agents/host-faults.test.ts",
  "test/lab/agents/life-cycles.test.ts",
  "test/lab/agents/ping-cluster.test.ts",
  "test/lab/agents/ocf-tester.test.ts",
  // two-sites-bad-input
  "test/lab/sites/two-sites.test.ts",
  // handover
  "test/lab/addresses/handover-failures.test.ts",
  // cluster and watchdog
  "test/lab/fencing/crash-test.test.ts",
  "test/lab/fencing/ipmi.test.ts",
  "test/lab/fencing/sbd.test.ts",
  // keepalived and pacemaker-takeover
  "test/lab/migration/keepalived-takeover.test.ts",
  "test/lab/migration/pcs.test.ts",
  // take-port and administration
  "test/lab/security/hostile-neighbour.test.ts",
];

/** These labs start no cluster, so they have no token timeout that a busy machine could miss. */
export const LABS_WITHOUT_CLUSTER = [
  "test/lab/kernel/address-lifetimes.test.ts",
  "test/lab/agents/candidate-files.test.ts",
  "test/lab/agents/configuration-watch.test.ts",
  "test/lab/agents/host-faults.test.ts",
  "test/lab/agents/idle-monitors.test.ts",
  "test/lab/agents/ocf-tester.test.ts",
  "test/lab/agents/proxy-backends.test.ts",
  "test/lab/agents/routed-vip.test.ts",
  "test/lab/agents/server-stop.test.ts",
  "test/lab/agents/servers.test.ts",
  "test/lab/agents/third-party-agents.test.ts",
  "test/lab/agents/vip.test.ts",
  "test/lab/installation/apt-install.test.ts",
  "test/lab/storage/full-disk.test.ts",
  "test/lab/harness/isolation.test.ts",
  "test/lab/kernel/linux.test.ts",
  "test/lab/harness/machine.test.ts",
  "test/lab/harness/network.test.ts",
  "test/lab/harness/power-switch.test.ts",
  "test/lab/security/take-port.test.ts",
  "test/lab/kernel/tickle.test.ts",
];
