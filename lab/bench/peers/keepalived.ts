/**
 * The keepalived stack, which has no fencing. HAProxy starts at boot on every machine, is checked by a tracking script,
 * and is not restarted until the address has moved.
 *
 * With one advertisement per second it uses VRRPv2, and a failed check costs two priority points. With more, it uses
 * VRRPv3. With those or with an HTTP check, it checks every second, and a failed check faults the instance.
 *
 * With many services, each has an instance, and the machines take turns at having the highest priority.
 */

import { closeSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { heldAddresses } from "../../measure/address-watch.js";
import type { Machine } from "../../namespaces/machine.js";
import { SITE_ADDRESS } from "../../services/site.js";
import type { Contender } from "./contenders.js";
import { checkedUrl, serviceAddresses } from "./services/addresses.js";
import {
  countLinks,
  isRunning,
  MACHINE_NAMES,
  type Stack,
  type StackSettings,
  startMissingProxy,
  waitUntil,
} from "./stack.js";

/** Further instances share these scripts. Thirty runs of curl per second on each node take all of two cores. */
const MAX_SCRIPTS = 10;

type KeepalivedContender = Extract<Contender, { stack: "keepalived" }>;

export class Keepalived implements Stack {
  readonly machines: readonly Machine[];
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs: number;
  private readonly addresses: readonly string[];

  constructor(
    private readonly settings: StackSettings,
    contender: KeepalivedContender,
  ) {
    const { isPair, services = 1 } = contender;
    this.addresses = serviceAddresses(services);
    this.checkPeriodMs = hasFastCheck(contender) ? 1000 : 2000;
    this.machines = MACHINE_NAMES.slice(0, isPair ? 2 : undefined).map((name) =>
      settings.lab.addMachine(name, "node", countLinks(contender)),
    );
    for (const [index, machine] of this.machines.entries()) {
      writeFileSync(configFile(machine), keepalivedConf(contender, this.addresses, index));
      machine.boot = () => this.startMissingDaemons(machine);
    }
  }

  async start(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.powerOn()));
  }

  /**
   * Starts missing daemons, and waits until each address is only on the machine with the highest priority for it.
   * Preemption is on, so this is the steady state.
   */
  async settle(): Promise<void> {
    for (const machine of this.machines) await this.startMissingDaemons(machine);
    const holdsItsOwn = (machine: Machine, index: number) => {
      const own = this.addresses.filter((_, instance) => rankOf(index, instance) === 0);
      return isDeepStrictEqual(heldAddresses(machine, this.addresses), own);
    };
    await waitUntil("keepalived has each address only where its priority is highest", () =>
      this.machines.every(holdsItsOwn),
    );
  }

  /**
   * Moves the addresses away by stopping keepalived on `from`. keepalived cannot move to a given node: the one with the
   * next priority takes over.
   */
  async move(from: Machine): Promise<void> {
    from.signalByName("keepalived", "SIGTERM");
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

/** Returns 0 for the machine with the highest priority in the instance, 1 for the next, and so on. */
function rankOf(machine: number, instance: number): number {
  return (machine + instance) % MACHINE_NAMES.length;
}

function keepalivedConf(contender: KeepalivedContender, addresses: readonly string[], machine: number): string {
  const globals = `global_defs {
  script_user root
  enable_script_security${contender.advertSeconds < 1 ? "\n  vrrp_version 3" : ""}
}
`;
  const scripts = addresses.slice(0, MAX_SCRIPTS).map((_, index) => scriptConf(contender, index));
  const instances = addresses.map((address, index) => instanceConf(contender, index, address, rankOf(machine, index)));
  return [globals, ...scripts, ...instances].join("");
}

function scriptConf(contender: KeepalivedContender, index: number): string {
  return `vrrp_script check${index} {
  script "${contender.hasHttpCheck ? `/usr/bin/curl -fsm 1 -o /dev/null ${checkedUrl(index)}` : "/usr/bin/pgrep -x haproxy"}"
  ${hasFastCheck(contender) ? "interval 1\n  fall 1\n  rise 1" : "interval 2\n  weight 2"}
}
`;
}

function instanceConf(contender: KeepalivedContender, index: number, address: string, rank: number): string {
  return `vrrp_instance site${index} {
  state ${rank === 0 ? "MASTER" : "BACKUP"}
  interface eth0
  virtual_router_id ${51 + index}
  priority ${hasFastCheck(contender) ? 150 - 50 * rank : 102 - rank}
  advert_int ${contender.advertSeconds}
  virtual_ipaddress {
    ${address}/24
  }
  track_script {
    check${index % MAX_SCRIPTS}
  }
}
`;
}
