/**
 * Files with mistakes, and how keepalived 2.2.7 reads them. mistakes.test.ts checks the import against this table, and
 * test/lab/migration/keepalived-reading.test.ts checks keepalived against it.
 */

export interface Mistake {
  readonly name: string;
  readonly text: string;
  /** The instances and sync groups, in the form of `describeReading`. */
  readonly reading: string;
  /** Matches the import's warnings. Absent if the file needs none. */
  readonly warning?: RegExp;
}

export interface InstanceReading {
  readonly name: string;
  readonly routerId: string;
  readonly priority: number;
  readonly nopreempt: boolean;
  readonly preemptDelay: number;
  /** `ADDRESS/PREFIX` */
  readonly addresses: readonly string[];
  /** `NAME=WEIGHT` for an interface. A script also has its interval, its `fall` and its command. */
  readonly tracked: readonly string[];
  readonly group: string | undefined;
}

export function describeReading(instances: readonly InstanceReading[]): string {
  return instances
    .map(({ name, routerId, priority, nopreempt, preemptDelay, addresses, tracked, group }) =>
      [
        ...[`${name}#${routerId}`, priority, nopreempt && "nopreempt", preemptDelay > 0 && `delay=${preemptDelay}`],
        ...addresses.map((address) => address.replace("198.18.0", "")),
        ...[...tracked.toSorted(), group && `in ${group}`],
      ]
        .filter(Boolean)
        .join(" "),
    )
    .join("; ");
}

/** The instance with the id N has the address 198.18.0.N, and `lines` at its end. */
function instance(lines = "", name = "A", id = 7): string {
  return `vrrp_instance ${name} {\ninterface eth0\nvirtual_router_id ${id}\nvirtual_ipaddress {\n198.18.0.${id}/24\n}\n${lines}\n}\n`;
}

const address = (line: string) => instance(`virtual_ipaddress {\n${line}\n}`);
const script = (lines = "") => `vrrp_script s {\nscript /usr/bin/true\n${lines}\n}\n`;
const track = (items = "s") => instance(`track_script {\n${items}\n}`);
const group = (name: string, members: string) => `vrrp_sync_group ${name} {\ngroup {\n${members}\n}\n}\n`;
const A = "A#7 100 .7/24";
const B = "B#8 100 .8/24";
const SECOND = instance("", "B", 8);
const THREE = instance() + SECOND + instance("", "C", 9);

const TABLE: readonly (readonly [name: string, text: string, reading: string, warning?: RegExp])[] = [
  // States and preemption
  [
    "a state in lower case",
    instance("state master\nnopreempt"),
    "A#7 100 nopreempt .7/24",
    /state master: read as BACKUP/,
  ],
  ["a state with a semicolon", instance("state MASTER;"), A, /read as BACKUP/],
  ["a state in single quotes", instance("state 'MASTER'"), A, /read as BACKUP/],
  ["a state in double quotes", instance('state "MASTER"'), "A#7 255 .7/24"],
  ["BACKUP after MASTER", instance("state MASTER\nstate BACKUP"), "A#7 255 .7/24", /already MASTER/],
  ["a later preempt", instance("nopreempt\npreempt_delay 5\npreempt"), "A#7 100 delay=5 .7/24", /a later preempt/],
  ["an earlier preempt", instance("preempt\nnopreempt"), "A#7 100 nopreempt .7/24"],
  ["nopreempt with a value", instance("nopreempt off"), "A#7 100 nopreempt .7/24", /`off` is ignored/],
  ["a delay with a unit", instance("preempt_delay 5s"), A, /without a unit/],
  // Numbers
  ["a priority with a comma", instance("priority 150,"), A, /using 100/],
  ["a priority with a fraction", instance("priority 150.7"), A, /using 100/],
  ["a hexadecimal priority", instance("priority 0x20"), A, /using 100/],
  ["a MASTER with too high a priority", instance("state MASTER\npriority 300"), A, /using 100/],
  ["a repeated priority", instance("priority 150\npriority 120"), "A#7 120 .7/24", /priority 150: ignored/],
  ["two settings on a line", instance("priority 150 nopreempt"), "A#7 150 .7/24", /`nopreempt` is ignored/],
  ["an id with a leading zero", instance("virtual_router_id 09"), "A#9 100 .7/24"],
  ["an invalid second id", instance("virtual_router_id 300"), A, /from 1 to 255; ignored/],
  // Addresses
  ["a dotted netmask", address("198.18.0.20/255.255.255.0"), `${A} .20/32`, /read as \/32/],
  ["too long a prefix", address("198.18.0.20/33"), `${A} .20/32`, /read as \/32/],
  ["a comma after a prefix", address("198.18.0.20/25,"), `${A} .20/25`, /read as \/25/],
  ["a comma after an address", address("198.18.0.20,"), A, /not an IP address/],
  ["two addresses on a line", address("198.18.0.20/25, 198.18.0.21/25"), `${A} .20/25`, /`198.18.0.21\/25` is ignored/],
  ["a space before the prefix", address("198.18.0.20 /24"), `${A} .20/32`, /`\/24` is ignored/],
  ["dev without a value", address("198.18.0.20 dev"), A, /skipped/],
  // Checks
  ["an interval with a unit", script("interval 2s\nfall 3,") + track(), `${A} s=0,2s,3,/usr/bin/true`, /read as 2/],
  ["an interval with a fraction", script("interval 0.5") + track(), `${A} s=0,1s,1,/usr/bin/true`, /whole number/],
  ["a weight with a comma", script("weight -20,") + track(), `${A} s=-20,1s,1,/usr/bin/true`, /read as -20/],
  ["a script's large weight", script("weight 300") + track(), `${A} s=300,1s,1,/usr/bin/true`],
  ["an entry's large weight", script("weight 3") + track("s weight 300"), `${A} s=3,1s,1,/usr/bin/true`, /using 3/],
  ["a repeated script", script("weight 3") + script("weight 5") + track(), `${A} s=3,1s,1,/usr/bin/true`, /same name/],
  ["a script tracked twice", script() + track("s weight 5\ns weight 9"), `${A} s=5,1s,1,/usr/bin/true`, /same name/],
  ["two scripts on a line", script() + track("s s"), A, /not tracked/],
  ["a comma after a script", script() + track("s,"), A, /did you mean "s"/],
  ["an interface tracked twice", instance("track_interface {\nlo weight 5\nlo\n}"), `${A} lo=5`, /same name/],
  [
    "quotes in a parameter",
    `$C="/usr/bin/echo a"\n${script("script $C")}${track()}`,
    `${A} s=0,1s,1,/usr/bin/echo a`,
    /a later script/,
  ],
  [
    "a parameter before a quote",
    `$W=a\n${script('script "/usr/bin/echo $W"')}${track()}`,
    `${A} s=0,1s,1,/usr/bin/echo $W`,
    /\$W: not replaced/,
  ],
  // Instances and sync groups
  ["a repeated instance", instance() + instance("priority 150", "A", 9) + SECOND, `${A}; ${B}`, /same name/],
  ["a name of two words", instance("", "A x") + SECOND, B, /one word/],
  ["members on one line", instance() + SECOND + group("G", "A B"), `${A} in G; ${B} in G`],
  [
    "a repeated sync group",
    THREE + group("G", "A\nB") + group("G", "C"),
    `${A} in G; ${B} in G; C#9 100 .9/24`,
    /same name/,
  ],
  [
    "a member of two groups",
    THREE + group("G", "A\nB") + group("H", "B\nC"),
    `${A} in G; ${B} in G; C#9 100 .9/24 in H`,
    /already in a sync group/,
  ],
  // Braces
  ["a stray } between blocks", `${instance()}}\n${SECOND}`, `${A}; ${B}`, /9:1: }: no block is open/],
  ["a stray } in an instance", instance("}\npriority 150"), A, /priority: unknown keyword/],
  ["a stray { between blocks", `${instance()}{\n${SECOND}`, `${A}; ${B}`, /ignores this brace/],
  ["a stray { in an instance", instance("{\npriority 150") + SECOND, `A#7 150 .7/24; ${B}`, /ignores this brace/],
  [
    "a misspelled block",
    instance("track_scripts {\nnopreempt\n}\npriority 150"),
    "A#7 100 nopreempt .7/24",
    /next } therefore ends vrrp_instance/,
  ],
  ["a script inside an instance", instance(`${script()}priority 150`), A, /next } therefore ends vrrp_instance/],
  ["an instance inside an unknown block", `vrrp {\n${instance()}}\n`, A, /vrrp: unknown keyword/],
  ["a missing {", instance("priority 150").replace(" {", ""), "A#7 150 .7/24", /a \{ is missing/],
  ["a list without braces", script() + instance("track_script s\n}"), A, /`s` is ignored/],
  ["a missing } at the end", instance().slice(0, -2), A, /never closed/],
  [
    "a missing } between instances",
    instance().slice(0, -2) + SECOND,
    "A#8 100 .7/24 .8/24",
    /vrrp_instance: unknown keyword/,
  ],
  ["braces on other lines", instance("virtual_ipaddress\n{ 198.18.0.20\n} priority 150"), "A#7 150 .7/24 .20/32"],
  // Characters
  ["comments without a space", instance("priority 150#x\nnopreempt!y"), "A#7 150 nopreempt .7/24"],
  ["CRLF", instance("priority 150").replaceAll("\n", "\r\n"), "A#7 150 .7/24"],
  ["a byte-order mark before a comment", `\ufeff! saved on Windows\n${instance()}`, A],
  [
    "an apostrophe in a password",
    instance("authentication {\nauth_type PASS\nauth_pass it's\n}\npriority 150"),
    "A#7 150 .7/24",
  ],
  ["a backslash at the end of a line", instance("priority 150\\\nnopreempt"), "A#7 100 nopreempt .7/24", /using 100/],
  ["a non-breaking space", instance("priority\u00a0150"), A, /7:9: .*non-breaking space/],
  ["typographic quotes", instance("state “MASTER”"), A, /7:7: .*typographic quote/],
  ["a typographic dash", script("weight –20") + track(), `${A} s=0,1s,1,/usr/bin/true`, /3:8: .*typographic dash/],
];

export const MISTAKES: readonly Mistake[] = TABLE.map(([name, text, reading, warning]) => ({
  ...{ name, text, reading },
  ...(warning && { warning }),
}));
