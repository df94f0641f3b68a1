# shellcheck shell=bash
# Functions for the hidden steps of the manual's pages. They run in the lab's shell, outside all machines.

NODES=(lb1 lb2 lb3)

# everywhere COMMAND...: runs the command on each node.
everywhere() {
  local node
  for node in "${NODES[@]}"; do on "$node" "$@"; done
}

# put PATH [MODE]: writes standard input to that file on each node.
put() {
  local node text
  text=$(cat)
  for node in "${NODES[@]}"; do on "$node" install -D -m "${2:-644}" /dev/stdin "$1" <<<"$text"; done
}

# eventually 'COMMANDS': repeats the commands until they succeed, for up to 90 seconds.
eventually() {
  local end=$((SECONDS + 90))
  until eval "$1" >"$LAB/eventually.log" 2>&1; do
    [ $SECONDS -lt $end ] || { cat "$LAB/eventually.log"; return 1; }
    sleep 0.5
  done
}

# Puts the package where a reader would copy it. The lab has no mirror, so apt must not look for recommended packages.
copy_package() {
  everywhere cp /lab/quorate.deb /root/quorate_lab.deb
  echo 'APT::Install-Recommends "false";' | put /etc/apt/apt.conf.d/lab
}

install_quorate() {
  everywhere dpkg --install /lab/quorate.deb >/dev/null
}

# create_cluster [NODE...]: installs the package, and forms the cluster "web" of lb1 and these nodes (default: all).
create_cluster() {
  local node join
  [ $# -gt 0 ] || set -- lb2 lb3
  install_quorate
  join=$(on lb1 crm cluster init --yes --name web)
  for node; do on "$node" sh -c "$join"; done
}

start_haproxy() {
  put /etc/haproxy/haproxy.cfg <examples/three-nodes/haproxy.cfg
  everywhere systemctl restart haproxy
}

# Sets up the load balancer "lb", with its address on lb1.
create_load_balancer() {
  start_haproxy
  on lb1 crm --yes setup load-balancer --vip 198.18.0.100 --proxy haproxy
  on lb1 crm resource locate lb | grep -q lb1 || on lb1 crm --wait resource move lb lb1
}

# cycle_holder RESOURCE URL: cuts the power of the resource's node, waits until the URL answers again, and lets the node rejoin.
cycle_holder() {
  local holder request="on client curl -fsS --max-time 1 $2"
  eventually "$request && on lb1 crm_mon -s"
  holder=$(on lb1 crm resource locate "$1" | grep -o 'lb[1-3]')
  power off "$holder"
  eventually "$request"
  power on "$holder"
  eventually 'on lb1 crm_mon -s'
}

# Runs Pebble on the client, and makes certbot use it in place of Let's Encrypt. Clients trust $LAB/pebble/root.crt.
start_pebble() {
  on client "$PWD/lab/programs/pebble.sh" "$LAB/pebble" 198.18.0.100 >"$LAB/pebble.log" 2>&1 &
  eventually "on client curl -fsSk https://127.0.0.1:15000/roots/0 -o $LAB/pebble/root.crt"
  everywhere sh -c 'printf "server = https://198.18.0.51:14000/dir\nno-verify-ssl = true\n" >>/etc/letsencrypt/cli.ini'
}

# answer TEXT COMMAND: runs the command on a terminal, and types the text when it asks its question. If it first
# asks for a join token, it gets the one that an earlier command has printed on its terminal.
answer() {
  local screen
  screen=$(mktemp -p "$LAB" screen.XXXXXX)
  {
    if eventually "grep -F -e 'Join token:' -e '(y/n)?' -e COMMAND_EXIT_CODE $screen" && grep -qF 'Join token:' "$screen"; then
      grep -ohE 'crm cluster join [[:graph:]]{40,}' "$LAB"/screen.* | head -n 1 | cut -d ' ' -f 4
    fi
    eventually "grep -F -e '(y/n)?' -e COMMAND_EXIT_CODE $screen" && echo "$1"
    # script uses a whole core once its input has ended.
    until grep -q COMMAND_EXIT_CODE "$screen"; do sleep 0.5; done
  } | NO_COLOR=1 TERM=dumb script --quiet --return --flush --command "stty cols 120; $2" "$screen"
}

# install_web_unit NAME PORT: installs a unit on each node that stands in for a web application. It does not start it.
install_web_unit() {
  put "/etc/$1.cfg" <<END
frontend page
  mode http
  timeout client 10s
  bind :$2
  http-request return status 200
END
  put "/etc/systemd/system/$1.service" <<END
[Service]
ExecStart=/usr/sbin/haproxy -f /etc/$1.cfg
[Install]
WantedBy=multi-user.target
END
}

# split_network NODE NODE: drops all frames between the two nodes, including ARP. Both still reach the other machines.
split_network() {
  nft "add element bridge lab blocked { \"$1\" . \"$2\", \"$2\" . \"$1\" }"
}

heal_network() {
  nft flush set bridge lab blocked
}

# install_sendmail: installs a sendmail on each node that appends the mail to /lab/mailbox, which all nodes share.
install_sendmail() {
  install -m 666 /dev/null "$LAB/shared/mailbox"
  printf '#!/bin/sh\ncat >>/lab/mailbox\n' | put /usr/sbin/sendmail 755
}

empty_mailbox() {
  : >"$LAB/shared/mailbox"
}

# read_mail TEXT: waits for a mail with this text in its subject, and prints the mailbox.
read_mail() {
  eventually "grep '^Subject: .*$1' $LAB/shared/mailbox"
  cat "$LAB/shared/mailbox"
}

# Installs a stand-in for fence_ipmilan on each node, which uses the lab's power switch. The BMC of lbN is 198.18.0.10N.
install_fence_agent() {
  put /usr/sbin/fence_ipmilan 755 <lab/manual/fence_ipmilan
}
