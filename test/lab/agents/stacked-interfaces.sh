#!/bin/bash
# The init process of the User-Mode Linux guest in stacked-interfaces.test.ts, with the host's file system mounted
# read-only. Creates a VLAN and a bond, and runs the vip agent on them. Prints one line per operation: INTERFACE ADDRESS
# OPERATION EXIT-CODE ADDRESS-COUNT.
set -u
agent=${0%/test/*}/resource-agents/vip
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
mkdir -p /run/agents /run/kernel/lib
ln -s /usr/lib/uml/modules /run/kernel/lib/modules
modprobe -d /run/kernel -a ipv6 dummy 8021q bonding af_packet

ip link set lo up
for card in card0 card1; do ip link add "$card" type dummy; done
ip link set card0 up
ip link add link card0 name card0.5 type vlan id 5
ip link add bond0 type bond mode active-backup
ip link set card1 master bond0
ip link set card0.5 up
ip link set bond0 up

export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=vip HA_RSCTMP=/run/agents OCF_RESKEY_CRM_meta_timeout=20000
for nic in card0.5 bond0; do
  for ip in 198.19.5.100 2001:2:0:5::100; do
    for operation in start monitor stop monitor; do
      OCF_RESKEY_nic=$nic OCF_RESKEY_ip=$ip "$agent" "$operation"
      code=$?
      echo "$nic $ip $operation $code $(ip -o address show dev "$nic" | grep -cF " $ip/")"
    done
  done
done
echo o >/proc/sysrq-trigger
sleep 10
