// Tags: nightly, timed
/** Planned commands on the PostgreSQL example, with PAF's agent. Each runs on a node that is not the DC. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { whyLabUnavailable } from "../../../lab/namespaces/isolation.js";

const TIMEOUT_MS = 900_000;

const SCRIPT = `
set -eE; exec 2>&1; trap 'on lb1 crm history log | tail -n 60' ERR
export PGPASSWORD=secret PATH=$PWD/bin/agent:$PATH
NODES="lb1 lb2 lb3" BASE=/var/lib/pgcluster
step() { echo "=== $SECONDS s: $*"; }
eventually() { local end=$((SECONDS + 120)); until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 1; done; }
as_postgres() { local node=$1; shift; on $node setpriv --reuid=postgres --regid=postgres --init-groups env --chdir=/ "$@"; }
primary() { for node in $NODES; do on $node ip -o address show to 198.18.0.100 | grep -q . && echo $node; done; true; }
sql() { as_postgres "$(primary)" timeout 20 psql --no-psqlrc --no-align --tuples-only --command "$1"; }
has_standbys() { [ "$(on lb1 crm_mon -1A | grep -cE 'master-db\\s*: (9[0-9][0-9]|100[01])')" = "$1" ]; }
member() { on lb1 crm_node -p | tr ' ' '\\n' | grep -vx "$(on lb1 crmadmin -Dq)" | tail -n 1; }
timeline() { as_postgres $1 $BASE/bin/pg_controldata $BASE/data | sed -n "s/^Latest checkpoint's TimeLineID: *//p"; }

step set-up
join=$(on lb1 crm cluster init --yes -q --name db --timing 3s </dev/null | tail -n 1)
for node in lb2 lb3; do on $node $join -q </dev/null; done
for node in $NODES; do on $node install -d -o postgres /run/postgresql; done
on lb1 examples/postgresql/create-database primary
for node in lb2 lb3; do on $node examples/postgresql/create-database standby 198.18.0.11; done
as_postgres lb1 $BASE/bin/pg_ctl stop --pgdata=$BASE/data
on lb1 crm --yes configure load replace examples/postgresql/resources.crm
eventually has_standbys 3
sql 'CREATE TABLE orders (id int); INSERT INTO orders VALUES (1)'

step switch-over
via=$(member)
on $via crm_resource --move --promoted --resource dbs --node lb2
on $via crm_resource --wait
on $via crm_resource --clear --resource dbs
on $via crm_resource --wait
[ "$(primary)" = lb2 ]
eventually has_standbys 3
sql 'INSERT INTO orders VALUES (2)'

step standby of the primary
on $via crm --wait node standby lb2 </dev/null
[ -n "$(primary)" ]
[ "$(primary)" != lb2 ]
on lb2 test ! -e $BASE/data/postmaster.pid
on $via crm --wait node online lb2 </dev/null
eventually has_standbys 3
sql 'INSERT INTO orders VALUES (3); CHECKPOINT'

step stop of all nodes
last=$(primary) before=$(timeline $last)
on $via crm cluster stop --all </dev/null
for node in $NODES; do
  on $node test ! -e $BASE/data/postmaster.pid
  [ "$(timeline $node)" -le $before ]
  [ $node = $last ] || on $node test -e $BASE/data/standby.signal
done

step start
for node in $NODES; do on $node crm cluster start; done
eventually has_standbys 3
on $via crm_resource --wait
[ "$(primary)" = $last ]
[ "$(sql 'SELECT count(*) FROM orders')" = 3 ]
[ ! -s "$LAB/power/history" ]
xml=$(on lb1 crm_mon --output-as=xml)
[[ $xml != *'<failure '* ]]
step done
`;

test("a switch-over, a standby and a stop of all nodes promote only what they must", {
  skip: whyLabUnavailable(),
}, () => {
  const { status, stdout } = spawnSync(process.execPath, [join(PROJECT, "dist/lab/shell/main.js"), "-c", SCRIPT], {
    cwd: PROJECT,
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  assert.equal(status, 0, stdout);
});
