/** A setting is either translated with keepalived's behaviour or reported. The expectations come from keepalived 2.2.7. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { printWithSources } from "../../../../src/formats/cluster-yaml/parser.js";
import { formatImportNotes } from "../../../../src/formats/common/import-notes.js";
import { runImport } from "./run-import.js";

const SCRIPTS = {
  "/srv/ok.sh": "#!/bin/sh\ntrue",
  "/srv/ready.sh": "#!/bin/sh\npidof haproxy || exit 1\n[ ! -e /run/drain ]",
  "/srv/stop.sh": "#!/bin/sh\npidof nginx || systemctl stop keepalived",
  "/srv/start.sh": "#!/bin/sh\nsystemctl start haproxy",
};

function instance(lines = "", address = "198.18.0.100/24", name = "VI", id = 1): string {
  return `vrrp_instance ${name} {\ninterface eth0\nvirtual_router_id ${id}\n@lb1 priority 110\n${lines}
    virtual_ipaddress {\n${address}\n}\n}\n`;
}

const script = (command: string, lines = "") => `vrrp_script chk {\nscript "${command}"\n${lines}\n}\n`;
const TRACK = "track_script {\nchk\n}";
const tracked = (command: string, lines = "") => script(command, lines) + instance(TRACK);
const trackedProcess = (lines: string) =>
  `vrrp_track_process app {\n${lines}\n}\n${instance("track_process {\napp\n}")}`;
const syncGroup = (lines: string, memberLines: string) =>
  `${script("false", "weight -20")}vrrp_sync_group G {\ngroup {\nVI\nVJ\n}\n${lines}\n}
  ${instance(memberLines)}${instance("", "198.18.0.101", "VJ", 2)}`;

/** Returns the configuration as one line of YAML, and the notes that need consent. */
function importText(text: string, nodes = ["lb1", "lb2"]) {
  const files = nodes.map((node) => ({ node, file: "keepalived.conf", text }));
  const { configuration, notes, problems } = runImport(files, { scripts: SCRIPTS });
  assert.deepEqual(problems, []);
  const differences = formatImportNotes(notes).filter(({ kind }) => kind !== "unneeded" && kind !== "ineffective");
  return {
    yaml: printWithSources(configuration, () => undefined).replace(/\s+/g, " "),
    differences: differences.map((each) => each.text).join("\n"),
  };
}

describe("translated without a difference", () => {
  const cases: readonly (readonly [name: string, text: string, present: RegExp, absent?: RegExp])[] = [
    ["periodic announcements", instance("garp_master_refresh 10"), /announce_interval: 10/],
    [
      "global periodic announcements",
      `global_defs {\nvrrp_garp_master_refresh 20\n}\n${instance()}`,
      /announce_interval: 20/,
    ],
    [
      "one address on two interfaces",
      instance("", "fe80::1\nfe80::1 dev eth1"),
      /ip: "?fe80::1"?, cidr_netmask: 128, nic: eth0 .*ip: "?fe80::1"?, cidr_netmask: 128, nic: eth1 /,
    ],
    ["a script is never replaced", tracked("/srv/ready.sh"), /command: \/srv\/ready.sh/, /quorate:haproxy/],
    [
      "a proxy whose unit is checked stays with systemd",
      tracked("systemctl is-active haproxy"),
      /is-active/,
      /quorate:haproxy/,
    ],
    [
      "tracking the own interface adds nothing",
      instance("track_interface {\neth0 weight 5\n}"),
      /VI-on-lb1/,
      /link-eth0/,
    ],
    ["the timeout defaults to the interval", tracked("/srv/ok.sh", "interval 3"), /command_timeout: 3\b/],
    [
      "a long timeout extends the operation's",
      tracked("/srv/ok.sh", "timeout 30"),
      /command_timeout: 30.*timeout: 40s/,
    ],
    ["the default script user", tracked("/srv/ok.sh"), /user: "keepalived_script root"/],
    ["script_user", `global_defs {\nscript_user www adm\n}\n${tracked("/srv/ok.sh")}`, /user: www:adm/],
    [
      "a script's own user",
      `global_defs {\nscript_user www\n}\n${tracked("/srv/ok.sh", "user root")}`,
      /user: root/,
      /www/,
    ],
    [
      "the default prefix and a label",
      instance("", "198.18.0.8 label eth0:web"),
      /cidr_netmask: 32, nic: eth0, label: eth0:web/,
    ],
    [
      "an interface per node",
      instance("@lb2 interface ens3"),
      /value: lb1 \} values: \{ nic: eth0.*value: lb2 \} values: \{ nic: ens3/,
    ],
    [
      "a script per node",
      `vrrp_script chk {\n@lb1 script true\n@lb2 script false\n}\n${instance(TRACK)}`,
      /command: "?true.*command: "?false.*VI-chk-lb1:.*VI-chk-2-lb2:/,
    ],
    ["VRRP's own interface is tracked", instance("", "198.18.1.1 dev eth1"), /attribute: link-eth0/],
    ["a member's weighted script is ignored", syncGroup("", TRACK), /G-on-lb1/, /quorate:check/],
    ["a group's weighted script counts", syncGroup(TRACK, ""), /G-chk: location: G rules: - score: 200? /],
    ["a member's script without a weight counts", syncGroup("", "track_script {\nchk weight 0\n}"), /quorate:check/],
    [
      "an owner's script without a weight counts",
      script("false") + instance(`priority 255\n${TRACK}`),
      /quorate:check/,
    ],
    [
      "an owner's weighted script is ignored",
      script("false", "weight -20") + instance(`priority 255\n${TRACK}`),
      /quorate:vip/,
      /quorate:check/,
    ],
    ["a MASTER without a priority owns the address", instance("@lb2 state MASTER"), /node: lb2, score: 255/],
    [
      "a node without the instance is banned",
      instance().replace(/^/gm, "@lb1 "),
      /-INFINITY and: - [^-]*ne, value: lb1 \} $/,
    ],
    [
      "an instance without addresses",
      instance('notify_master "/srv/ok.sh up" www', ""),
      /quorate:Dummy.*master: "\/srv\/ok.sh up", master_user: www/,
    ],
    [
      "a notify script that starts the proxy is kept",
      script("pidof haproxy") + instance(`${TRACK}\nnotify_master /srv/start.sh www`),
      /start.sh/,
      /quorate:haproxy/,
    ],
    [
      "instances are paired by virtual_router_id",
      instance("@lb2 virtual_router_id 2\npriority 150", "@lb1 198.18.0.1\n@lb2 198.18.0.2", "OWN") +
        instance("@lb2 virtual_router_id 1\npriority 100", "@lb1 198.18.0.2\n@lb2 198.18.0.1", "OTHER", 2),
      /OWN, node: lb1, score: 150.*OWN, node: lb2, score: 100.*OTHER, node: lb1, score: 100.*OTHER, node: lb2, score: 150/,
    ],
  ];
  for (const [name, text, present, absent] of cases) {
    test(name, () => {
      const { yaml, differences } = importText(text);
      assert.equal(differences, "");
      assert.match(yaml, present);
      if (absent) assert.doesNotMatch(yaml, absent);
    });
  }
});

describe("reported as a difference", () => {
  const cases: readonly (readonly [text: string, difference: RegExp])[] = [
    [tracked("killall -0 keepalived"), /^keepalived.conf:2:1: .*leaves out the check/],
    [tracked("killall -0 haproxy"), /also adopts or starts it/],
    [tracked("/srv/stop.sh"), /once nginx has been missing/],
    [tracked("/srv/missing.sh"), /cannot find the program/],
    [tracked("false || true"), /does not interpret the shell syntax/],
    [
      script("true", "weight -20") + instance(`${TRACK}\n@lb1 nopreempt`),
      /does not move the address from lb2 \(where chk fails\) to lb1/,
    ],
    [instance("preempt_delay 60"), /not after a check or an interface has recovered/],
    [tracked("false", "interval 0.5"), /interval 0.5.*whole number.*using 1/],
    [tracked("false", "timeout 2.5"), /timeout 2.5.*read as 2/],
    [trackedProcess("process kube-controller-manager"), /will find no process/],
    [trackedProcess("process /usr/sbin/appd"), /will find no process/],
    [instance("advert_int 10"), /token timeout/],
    [instance("garp_extra_if 60"), /repeats or paces its announcements/],
    [instance("", "198.18.0.1/24 brd 198.18.0.255 noprefixroute"), /with `brd 198.18.0.255 noprefixroute`/],
    [instance("", "fd00::1/64"), /marks it as deprecated/],
    [instance("", "198.18.0.1\n@lb2 198.18.0.2"), /uses other addresses on this node/],
    [instance() + instance("", "198.18.0.100", "VJ", 2), /only once, for VI/],
    [instance("@lb2 virtual_router_id 2"), /virtual_router_id differs/],
    [instance("@main priority 200"), /pass main=FILE/],
    [`include conf.d/*.conf\n${instance()}`, /matches no file/],
    [`global_defs {\nvrrp_strict\n}\n${instance()}`, /drops packets/],
    [syncGroup("", "@lb2 priority 120"), /this member's own priorities/],
  ];
  for (const [text, difference] of cases)
    test(difference.source, () => assert.match(importText(text).differences, difference));

  test("the last of three nodes has no quorum", () => {
    assert.match(
      importText(instance(), ["lb1", "lb2", "lb3"]).differences,
      /as long as any one node is up.*without quorum/,
    );
  });
});

test("a tracked process is mandatory without a weight, and counts only if root or a system account runs it", () => {
  const { yaml, differences } = importText(trackedProcess("process appd"));
  assert.match(yaml, /target: "?process:appd.*-INFINITY and: - \{ attribute: app,/);
  assert.match(differences, /other users' processes do not count/);
  const counted = importText(trackedProcess("process appd\nquorum 2\nquorum_max 3")).yaml;
  assert.match(counted, /pgrep -U .* -x appd.*! -u \/proc.*-ge 2.*-le 3/);
});

test("an instance without an address gets the set-up command for a provider", () => {
  const advice = (text: string) =>
    runImport([{ node: "lb1", file: "keepalived.conf", text }], { scripts: SCRIPTS }).notes.flatMap(
      ({ message }) => /`(crm setup .*?) --provider /.exec(message)?.[1] ?? [],
    );
  assert.deepEqual(advice(instance("notify /srv/ok.sh", "")), ["crm setup address --vip ADDRESS"]);
  assert.deepEqual(advice(script("pidof nginx") + instance(TRACK, "")), [
    "crm setup load-balancer --vip ADDRESS --proxy nginx",
  ]);
  assert.deepEqual(advice(instance("notify /srv/ok.sh")), []);
});
