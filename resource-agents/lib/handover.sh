# shellcheck shell=sh
# Handover: moves addresses to another node without breaking established TCP connections.
#
# The old holder keeps the addresses on its loopback interface, without answering ARP for them, and continues to serve
# its connections. The new holder accepts new connections and forwards all other packets to the old holder, which
# replies to the client directly. New connections are forwarded too while nothing listens on the new holder.
#
#   old holder   migrate_to: release_addresses                   then drain
#   new holder   migrate_from: start_forwarding, then a start    then drain
#
# Kernel timeouts end the handover after drain_timeout even if every process dies. agent_drain, which runs in the
# background on both nodes, ends it earlier when no connection is left. Until then, the old holder's own requests to the
# addresses stay local.
#
# Saved state (save_state):
#   holding      on the old holder: the deadline
#   forwarding   on the new holder: the deadline, followed by NIC/ADDRESS of each old holder
#   drainer      the pid of the current agent_drain
#   recorded-at  when record_connections last ran
#
# Variables are shared with lib/ocf.sh, lib/address.sh and the agent:
# shellcheck disable=SC2034,SC2154

nft_table=handover-$ocf_instance

# Loads nftables rules from standard input. On failure, sets $handover_error and returns 1.
load_rules() {
  handover_error="nft is not installed: install the package nftables"
  have_command nft || return 1
  nft_output=$(nft -f - 2>&1) && return 0
  handover_error="nft: ${nft_output%%"$newline"*}"
  return 1
}

# Takes the lock that keeps agent_drain from tearing down a handover while an action sets up the next one.
lock() {
  create_private "$ocf_state_dir/vip-$ocf_instance.lock"
  exec 8>"$ocf_state_dir/vip-$ocf_instance.lock"
  flock 8
}

unlock() {
  exec 8>&-
}

# state_equals KEY VALUE: false if a later move has replaced the saved value.
state_equals() {
  load_state "$1" && [ "$state_value" = "$2" ]
}

# Sets $seconds and $drain_deadline (comparable with $now). Returns 1, with $handover_error, if handover is disabled.
read_drain_timeout() {
  parse_centiseconds "$OCF_RESKEY_drain_timeout"
  now
  seconds=$(((cs + 99) / 100)) drain_deadline=$((now + cs)) handover_error="drain_timeout is 0"
  [ "$cs" -gt 0 ]
}

# query_connections SS-OPTION...: runs ss on the client connections to $addresses.
query_connections() {
  set -- "$@" state connected exclude bucket
  operator=
  for address in $addresses; do
    case $address in
      *:*) address=[$address] ;;
    esac
    set -- "$@" $operator src "$address"
    operator=or
  done
  ss -Htn "$@"
}

# Prints one line `ADDRESS PORT CLIENT PORT` per connection.
list_connections() {
  query_connections | awk '
    function split_endpoint(end) { gsub(/^\[(::ffff:)?|\]/, "", end); sub(/:[0-9]+$/, " &", end); sub(/ :/, " ", end); return end }
    { print split_endpoint($(NF - 1)), split_endpoint($NF) }'
}

# --- on the old holder

# Adds the addresses to lo and stops answering ARP for them. If the connections cannot be kept, changes nothing, sets
# $handover_error and returns 1.
release_addresses() {
  read_drain_timeout || return 1
  input_rules='' output_rules='' loopback_commands='' routes=''
  for address in $addresses; do
    read_family
    find_own_address || return 1
    routes="${routes}route $address $own_address$newline"
    case $family in
      4)
        input_rules="${input_rules}arp operation request arp daddr ip $address drop$newline"
        output_rules="${output_rules}arp saddr ip $address arp saddr ip set $own_address$newline"
        loopback_commands="${loopback_commands}addr add $address/32 dev lo valid_lft $((seconds + 5)) preferred_lft $((seconds + 5))$newline"
        ;;
      6) loopback_commands="${loopback_commands}addr add $address/128 dev lo nodad valid_lft $((seconds + 5)) preferred_lft 0$newline" ;;
    esac
  done
  clear_state drainer
  lock
  save_state holding "$drain_deadline"
  load_rules <<END && add_to_loopback
add table arp $nft_table
delete table arp $nft_table
table arp $nft_table {
  chain arp_input {
    type filter hook input priority 0
    $input_rules
  }
  chain arp_output {
    type filter hook output priority 0
    $output_rules
  }
}
END
  set -- "$?"
  unlock
  [ "$1" != 0 ] || return 0
  stop_holding
  return 1
}

# Sets $own_address to the address at which the new holder can reach this node, on the interface that has $address.
find_own_address() {
  find_holders
  nic=${holders%%/*}
  nic=${nic# }
  handover_error="$address is not on any interface"
  [ -n "$nic" ] || return 1
  case $family in
    4) own_address=$(ip -4 route show table main match "$address" proto kernel dev "$nic" | sed -n 's/.* src \([^ ]*\).*/\1/p' | tail -n 1) ;;
    6) own_address=$(ip -6 addr show dev "$nic" scope link | sed -n 's/.*inet6 \([^/]*\).*/\1/p' | head -n 1) ;;
  esac
  handover_error="this node has no address of its own on $nic in the network of $address"
  [ -n "$own_address" ] && [ "$own_address" != "$address" ]
}

add_to_loopback() {
  handover_error=$(exec_ip_batch "$loopback_commands" 2>&1) || return 1
  write_handover_data "$routes"
}

# write_handover_data ROUTES: tells the new holder how to reach this node (lines of `route ADDRESS NEXT-HOP`) and lists
# all connections, including those that this node forwards to an earlier holder.
write_handover_data() {
  [ -z "${QUORATE_HANDOVER_DATA:-}" ] || { printf %s "$1" && list_connections && cat "$(inherited_file)" 2>/dev/null; } >"$QUORATE_HANDOVER_DATA"
  rm -f "$(inherited_file)"
}

# Removes the addresses before the ARP filter, so that this node never answers ARP for them.
stop_holding() {
  for address in $addresses; do
    read_family
    ip addr del "$address/$host_bits" dev lo 2>/dev/null
  done
  nft delete table arp "$nft_table" 2>/dev/null
  clear_state holding
  clear_attributes
}

publish_held_count() {
  echo "held-connections.$ocf_instance $1" | publish_attributes
}

# One poll on the old holder. Returns 1 once the addresses have been removed from lo. Connections still open at the
# deadline are reset. After the last connection closes, the addresses stay for 17 more polls, so that the new holder can
# see the held-connections attribute disappear and stop forwarding.
poll_holding() {
  load_state holding || return 1
  hold_deadline=$state_value
  now
  held_count=$(query_connections | wc -l)
  if [ "$now" -lt "$hold_deadline" ]; then
    if [ "$held_count" -gt 0 ]; then
      idle_ticks=0
      [ "$((ticks % 5))" != 1 ] || publish_held_count "$held_count"
      return 0
    fi
    [ "$idle_ticks" != 0 ] || clear_attributes
    idle_ticks=$((idle_ticks + 1))
    [ "$idle_ticks" -gt 17 ] || return 0
  fi
  lock
  if state_equals holding "$hold_deadline"; then
    [ "$held_count" = 0 ] || query_connections -K >/dev/null 2>&1
    stop_holding 8>&-
  fi
  unlock
  return 1
}

# --- on the new holder

# Must run before the addresses are added. On failure, sets $handover_error and returns 1.
start_forwarding() {
  read_drain_timeout || return 1
  routes='' next_hops='' handover_error="the previous holder did not provide a forwarding address"
  [ ! -r "${QUORATE_HANDOVER_DATA:-}" ] || routes=$(sed -n 's/^route //p' "$QUORATE_HANDOVER_DATA")
  [ -n "$routes" ] || return 1
  local_connections=$(list_connections)
  lock
  # Save an expired deadline first: if the agent is killed halfway, the next drainer finds and removes the rules.
  save_state forwarding 0
  load_forwarding_rules 4 ip ipv4_addr ttl && load_forwarding_rules 6 ip6 ipv6_addr hoplimit && save_state forwarding "$drain_deadline$next_hops"
  set -- "$?"
  [ "$1" = 0 ] || stop_forwarding
  unlock
  [ "$1" = 0 ] || return 1
  (umask 077 && sed '/^route /d' "$QUORATE_HANDOVER_DATA" >"$(inherited_file)")
}

inherited_file() {
  printf '%s' "$ocf_state_dir/vip-$ocf_instance.inherited"
}

# load_forwarding_rules FAMILY ip|ip6 ADDRESS-TYPE ttl|hoplimit
# The set `local_connections` holds this node's connections: new ones, and those left from an earlier time as holder. A SYN is
# accepted locally if a socket listens for it. A TIME_WAIT socket with the same client port hides the listener from that
# lookup, so the set `listening` remembers recently seen listeners. The TTL is capped, so a packet of an unknown
# connection circulates between former holders only a few times before one of them answers with a reset.
load_forwarding_rules() {
  moved_addresses='' holder_elements='' forward_rules='' known_elements=''
  while read -r address old_holder; do
    read_family
    [ "$family" = "$1" ] || continue
    find_nic_and_prefix
    moved_addresses="$moved_addresses${moved_addresses:+, }$address"
    holder_elements="$holder_elements${holder_elements:+, }$address timeout ${seconds}s : $old_holder"
    forward_rules="$forward_rules$2 daddr $address dup to $2 daddr map @old_holder device \"$nic\" drop$newline"
    next_hops="$next_hops $nic/$old_holder"
  done <<END
$routes
END
  [ -n "$moved_addresses" ] || return 0
  while read -r address port client client_port; do
    read_family
    [ -z "$address" ] || [ "$family" != "$1" ] || known_elements="$known_elements${known_elements:+, }$client . $client_port . $address . $port"
  done <<END
$local_connections
END
  [ -z "$known_elements" ] || known_elements="elements = { $known_elements }"
  connection="$2 saddr . tcp sport . $2 daddr . tcp dport"
  is_syn="tcp flags & (syn | ack) == syn"
  load_rules <<END
add table $2 $nft_table
delete table $2 $nft_table
table $2 $nft_table {
  map old_holder {
    type $3 : $3
    flags timeout
    elements = { $holder_elements }
  }
  set local_connections {
    type $3 . inet_service . $3 . inet_service
    flags dynamic, timeout
    timeout ${seconds}s
    size 1000000
    $known_elements
  }
  set listening {
    type $3 . inet_service
    flags dynamic, timeout
    timeout 10s
    size 10000
  }
  chain arriving {
    type filter hook prerouting priority raw
    $2 daddr != { $moved_addresses } accept
    meta l4proto != tcp accept
    $is_syn socket wildcard <= 1 update @listening { $2 daddr . tcp dport } update @local_connections { $connection } accept
    $is_syn $2 daddr . tcp dport @listening socket transparent <= 1 update @local_connections { $connection } accept
    tcp flags & (fin | rst) != 0 $connection @local_connections update @local_connections { $connection timeout 1m } accept
    $connection @local_connections accept
    $2 $4 1 accept
    $2 $4 > 8 $2 $4 set 8
    $forward_rules
  }
}
END
}

# Returns 1 once no other node reports held connections. The attribute disappears when that node or its daemon dies. A
# busy node gets 30 s for its first report. After that the attribute must be missing in two consecutive queries, because
# the node's daemon may be restarting.
other_node_has_connections() {
  reports=$(attrd_updater --name "held-connections.$ocf_instance" --query --all 2>/dev/null)
  case $? in
    0) reports=$(printf '%s\n' "$reports" | grep -vF "host=\"${OCF_RESKEY_CRM_meta_on_node:-}\"") ;;
    105) reports= ;;
    *) return 0 ;;
  esac
  [ -z "$reports" ] || report_deadline_tick=$((ticks + 10))
  [ "$ticks" -lt "$report_deadline_tick" ]
}

stop_forwarding() {
  clear_state forwarding
  for nft_family in ip ip6; do
    nft delete table "$nft_family" "$nft_table" 2>/dev/null
  done
  rm -f "$(inherited_file)"
}

# One poll on the new holder. Returns 1 once forwarding has ended, at the deadline or when no old holder has connections
# left. The old holder may have died, so in the second case its clients get a tickle ACK (lib/tickle-clients), except
# for connections that this node serves itself.
poll_forwarding() {
  load_state forwarding || return 1
  forwarding_state=$state_value
  now
  if [ "$now" -lt "${forwarding_state%% *}" ]; then
    check_old_holders "${forwarding_state#* }"
    [ -n "$finished" ] && state_equals forwarding "$forwarding_state" || return 0
    if [ -s "$(inherited_file)" ]; then
      list_connections | (umask 077 && grep -vxFf - "$(inherited_file)" >"$(inherited_file).lost")
      tickle_clients "$(inherited_file).lost"
      rm -f "$(inherited_file).lost"
    fi
  fi
  lock
  ! state_equals forwarding "$forwarding_state" || stop_forwarding
  unlock
  return 1
}

# check_old_holders 'NIC/ADDRESS...': sets $finished if an old holder is unreachable or none reports connections.
check_old_holders() {
  finished=
  for next_hop in $1; do
    case $(ip neigh show "${next_hop#*/}" dev "${next_hop%%/*}") in
      *FAILED*) finished=yes ;;
    esac
  done
  [ "$((ticks % 5))" != 4 ] || other_node_has_connections || finished=yes
}

# --- on both nodes

start_drainer() {
  setsid "$self" drain </dev/null >/dev/null 2>&1 &
}

# Polls once per second until the handover has ended. If several drainers run, only the one that saved its pid last
# continues.
agent_drain() {
  save_state drainer "$$"
  ticks=0 idle_ticks=0 report_deadline_tick=30
  while sleep 1 && load_state drainer && [ "$state_value" = "$$" ]; do
    ticks=$((ticks + 1)) finished=1
    ! poll_holding || finished=
    ! poll_forwarding || finished=
    [ -z "$finished" ] || clear_state drainer
  done
}

resume_drainer() {
  if load_state holding || load_state forwarding; then start_drainer; fi
}

# Called by a probe, after inspect_addresses. If migrate_to was interrupted, this node is still the holder and must
# answer ARP again. If it completed, the restarted daemon needs the count of held connections.
recover_after_crash() {
  if load_state holding; then
    if [ "$found" = all ]; then stop_holding; else publish_held_count "$(query_connections | wc -l)"; fi
  fi
  resume_drainer
}

# --- when a holder is lost

# Writes up to 2000 connections to the handover data, which is replicated to all nodes. Runs at most every 10 s, and
# lists only connections that were also seen the previous time, since short ones end soon anyway.
record_connections() {
  [ -n "${QUORATE_HANDOVER_DATA:-}" ] && have_command ss || return 0
  now
  load_state recorded-at
  [ "$now" -ge "$((${state_value:-0} + 1000))" ] || return 0
  save_state recorded-at "$now"
  list_connections | awk -v file="$ocf_state_dir/vip-$ocf_instance.connections" '
    BEGIN { while ((getline < file) > 0) previous[$0]; close(file); printf "" > file }
    { print > file }
    $0 in previous && listed++ < 2000' >"$QUORATE_HANDOVER_DATA"
}

# tickle_clients FILE: resets, in the background, the listed connections of a failed holder. FILE is opened and unlinked
# first, because the next monitor could truncate it before it is read.
# shellcheck disable=SC2094 # the file is only unlinked, not written
tickle_clients() {
  [ ! -s "$1" ] || {
    rm -f "$1"
    setsid "${self%/*}/lib/tickle-clients" <&7 >/dev/null 2>&1 &
  } 7<"$1"
}
