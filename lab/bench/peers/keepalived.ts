/**
 * The keepalived stack, which has no fencing. HAProxy starts at boot on every machine, is checked by a tracking script,
 * and is not restarted until the address has moved.
 *
 * With one advertisement per second it uses VRRPv2, and a failed check costs two priority points. With more, it uses
 * VRRPv3. With those or with an HTTP check, it checks every second, and a failed check faults the instance.
 */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import { holdsAddress } from "../../measure/address-watch.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { Contender } from "./contenders.js";
import { countLinks, isRunning, MACHINE_NAMES, type Stack, type StackSettings, startMissingProxy } from "./stack.js";

const TIMEOUT_MS = 40_000;
const POLL_MS = 50;

type KeepalivedContender = Extract<Contender, { stack: "keepalived" }>;

export class Keepalived implements Stack {
  readonly machines: readonly Machine[];
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs: number;

  constructor(
    private readonly settings: StackSettings,
    contender: KeepalivedContender,
  ) {
    const { isPair } = contender;
    this.checkPeriodMs = hasFastCheck(contender) ? 1000 : 2000;
    this.machines = MACHINE_NAMES.slice(0, isPair ? 2 : undefined).map((name) =>
      settings.lab.addMachine(name, "node", countLinks(contender)),
    );
    for (const [index, machine] of this.machines.entries()) {
      writeFileSync(configFile(machine), keepalivedConf(contender, index));
      machine.boot = () => this.startMissingDaemons(machine);
    }
  }

  async start(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.powerOn()));
  }

  /** Preemption is on, so in the steady state only the first machine holds the address. */
  async settle(): Promise<void> {
    for (const machine of this.machines) await this.startMissingDaemons(machine);
    const isSteady = () =>
      this.machines.every((machine, index) => holdsAddress(machine, SITE_ADDRESS) === (index === 0));
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
      if (isSteady()) return;
    }
    throw new LabError("keepalived did not converge: the first machine is not the only holder of the address");
  }

  /** keepalived cannot move to a given node: the one with the next priority takes over. */
  async move(from: Machine): Promise<void> {
    from.signalByPidFile("/run/keepalived.pid", "SIGTERM");
  }

  killDaemon(machine: Machine): void {
    machine.signalByName("keepalived", "SIGKILL");
  }

  private async startMissingDaemons(machine: Machine): Promise<void> {
    await startMissingProxy(machine, this.settings);
    if (!isRunning(machine, "keepalived")) {
      const log = openSync(join(machine.disk, "keepalived.log"), "a");
      const argv = ["keepalived", "--dont-fork", "--log-console", "--log-detail", "-f", configFile(machine)];
      machine.spawn(argv, ["ignore", log, log]);
      closeSync(log);
    }
  }
}

function configFile(machine: Machine): string {
  return join(machine.disk, "keepalived.conf");
}

function hasFastCheck({ advertSeconds, hasHttpCheck }: KeepalivedContender): boolean {
  return hasHttpCheck ?? advertSeconds < 1;
}

function keepalivedConf(contender: KeepalivedContender, index: number): string {
  const { advertSeconds, hasHttpCheck } = contender;
  const tuned = hasFastCheck(contender);
  return `global_defs {
  script_user root
  enable_script_security${advertSeconds < 1 ? "\n  vrrp_version 3" : ""}
}
vrrp_script proxy_runs {
  script "${hasHttpCheck ? "/usr/bin/curl -fsm 1 -o /dev/null http://127.0.0.1/" : "/usr/bin/pgrep -x haproxy"}"
  ${tuned ? "interval 1\n  fall 1\n  rise 1" : "interval 2\n  weight 2"}
}
vrrp_instance site {
  state ${index === 0 ? "MASTER" : "BACKUP"}
  interface eth0
  virtual_router_id 51
  priority ${tuned ? 150 - 50 * index : 102 - index}
  advert_int ${advertSeconds}
  virtual_ipaddress {
    ${SITE_ADDRESS}/24
  }
  track_script {
    proxy_runs
  }
}
`;
}
