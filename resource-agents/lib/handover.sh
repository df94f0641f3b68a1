# shellcheck shell=sh
# Handover: a planned move of addresses that breaks no connection.
#
# A connection ends where it began. The old holder keeps the addresses for those that it has: on its loopback interface, and in
# silence, so that no neighbour looks for them there. The new holder takes what begins from now on, and hands every other packet on to
# the old one, which answers the client directly; so it does with new connections, too, as long as nothing listens for them here.
#
#   on the old holder   migrate_to: let_go                    stop: drain
#   on the new holder   migrate_from: hand_on, then a start   drain
#
# All of it ends after drain_timeout by the kernels' own clocks, whoever dies before; agent_drain, in the background on both nodes, ends it
# as soon as nobody needs it. Until then what the old holder itself asks of the addresses it asks of itself.
#
# lib/ocf.sh, lib/address.sh and the agent set the variables, and the agent uses what is only set here:
# shellcheck disable=SC2034,SC2154

rules=handover-$ocf_instance

# load_rules: of standard input; 1 and $why when this node cannot
load_rules() {
  why="there is no program nft: install the package nftables"
  has nft || return 1
  words=$(nft -f - 2>&1) && return 0
  why="nft: ${words%%"$newline"*}"
  return 1
}

# What an action begins, and what a drainer is about to end, do not meet.
lock() {
  create_private "$ocf_state_dir/vip-$ocf_instance.lock"
  exec 8>"$ocf_state_dir/vip-$ocf_instance.lock"
  flock 8
}

unlock() {
  exec 8>&-
}

# is_still NAME VALUE: that is what was remembered, and not of another move by now
is_still() {
  recall "$1" && [ "$recalled" = "$2" ]
}

# Sets $seconds, and $end by the clock of `now`; 1 and $why when there is to be no handover.
read_drain_timeout() {
  centiseconds "$OCF_RESKEY_drain_timeout"
  now
  seconds=$(((cs + 99) / 100)) end=$((now + cs)) why="drain_timeout is 0"
  [ "$cs" -gt 0 ]
}

# about_connections SS-OPTION...: ss about those that clients have with $addresses
about_connections() {
  set -- "$@" state connected exclude bucket
  joint=
  for address in $addresses; do
    case $address in
      *:*) address=[$address] ;;
    esac
    set -- "$@" $joint src "$address"
    joint=or
  done
  ss -Htn "$@"
}

# A line `ADDRESS PORT CLIENT PORT` for each.
connections() {
  about_connections | awk '
    function words(end) { gsub(/^\[(::ffff:)?|\]/, "", end); sub(/:[0-9]+$/, " &", end); sub(/ :/, " ", end); return end }
    { print words($(NF - 1)), words($NF) }'
}

# --- on the old holder

# let_go: takes the addresses off the network; 1 and $why, with nothing changed, when their connections cannot be kept here
let_go() {
  read_drain_timeout || return 1
  asked='' asks='' kept='' ways=''
  for address in $addresses; do
    read_family
    find_own_address || return 1
    ways="${ways}way $address $own$newline"
    case $family in
      4)
        asked="${asked}arp operation request arp daddr ip $address drop$newline"
        asks="${asks}arp saddr ip $address arp saddr ip set $own$newline"
        kept="${kept}addr add $address/32 dev lo valid_lft $((seconds + 5)) preferred_lft $((seconds + 5))$newline"
        ;;
      6) kept="${kept}addr add $address/128 dev lo nodad valid_lft $((seconds + 5)) preferred_lft 0$newline" ;;
    esac
  done
  forget drainer
  lock
  remember keeping "$end"
  load_rules <<END && keep_addresses
add table arp $rules
delete table arp $rules
table arp $rules {
  chain asked {
    type filter hook input priority 0
    $asked
  }
  chain asks {
    type filter hook output priority 0
    $asks
  }
}
END
  set -- "$?"
  unlock
  [ "$1" != 0 ] || return 0
  end_keeping
  return 1
}

# Sets $own to the address of this node over which the new holder reaches it, on the interface that $address is on.
find_own_address() {
  find_holders
  nic=${holders%%/*}
  nic=${nic# }
  why="$address is on no interface"
  [ -n "$nic" ] || return 1
  case $family in
    4) own=$(ip -4 route show table main match "$address" proto kernel dev "$nic" | sed -n 's/.* src \([^ ]*\).*/\1/p' | tail -n 1) ;;
    6) own=$(ip -6 addr show dev "$nic" scope link | sed -n 's/.*inet6 \([^/]*\).*/\1/p' | head -n 1) ;;
  esac
  why="this node has no address of its own on $nic in the network of $address"
  [ -n "$own" ] && [ "$own" != "$address" ]
}

keep_addresses() {
  why=$(become_ip "$kept" 2>&1) || return 1
  bequeath_all "$ways"
}

# bequeath_all WAYS: tells the new holder how this node is reached, and of all connections: its own, and those that it has handed on.
bequeath_all() {
  [ -z "${QUORATE_HANDOVER_DATA:-}" ] || { printf %s "$1" && connections && cat "$(inherited_file)" 2>/dev/null; } >"$QUORATE_HANDOVER_DATA"
  rm -f "$(inherited_file)"
}

# In this order, so that the node is never asked for what it only keeps.
end_keeping() {
  for address in $addresses; do
    read_family
    ip addr del "$address/$host_bits" dev lo 2>/dev/null
  done
  nft delete table arp "$rules" 2>/dev/null
  forget keeping
  publish_nothing
}

publish_held() {
  echo "held-connections.$ocf_instance $1" | publish
}

# 1 when that is over. What is left when the time is up is closed, so that the clients know. Without connections it goes on until the new
# holder has seen that in the node's attributes: what that one still hands on would come to nobody.
still_keeping() {
  recall keeping || return 1
  until=$recalled
  now
  held=$(about_connections | wc -l)
  if [ "$now" -lt "$until" ]; then
    if [ "$held" -gt 0 ]; then
      unused=0
      [ "$((looks % 5))" != 1 ] || publish_held "$held"
      return 0
    fi
    [ "$unused" != 0 ] || publish_nothing
    unused=$((unused + 1))
    [ "$unused" -gt 17 ] || return 0
  fi
  lock
  if is_still keeping "$until"; then
    [ "$held" = 0 ] || about_connections -K >/dev/null 2>&1
    end_keeping 8>&-
  fi
  unlock
  return 1
}

# --- on the new holder

# hand_on: before the addresses are here; 1 and $why when the connections of the old holder cannot be kept
hand_on() {
  read_drain_timeout || return 1
  ways='' hops='' why="the old holder has not said how it is reached"
  [ ! -r "${QUORATE_HANDOVER_DATA:-}" ] || ways=$(sed -n 's/^way //p' "$QUORATE_HANDOVER_DATA")
  [ -n "$ways" ] || return 1
  here=$(connections)
  lock
  # Before there is any rule: what an agent leaves that is ended halfway is found by this, and is over at once.
  remember handing-on 0
  hand_on_family 4 ip ipv4_addr ttl && hand_on_family 6 ip6 ipv6_addr hoplimit && remember handing-on "$end$hops"
  set -- "$?"
  [ "$1" = 0 ] || end_handing_on
  unlock
  [ "$1" = 0 ] || return 1
  (umask 077 && sed '/^way /d' "$QUORATE_HANDOVER_DATA" >"$(inherited_file)")
}

inherited_file() {
  printf '%s' "$ocf_state_dir/vip-$ocf_instance.inherited"
}

# hand_on_family FAMILY ip|ip6 TYPE-OF-ADDRESS ttl|hoplimit
# The set `here` has the connections of this node: what began since, and what it still has from an earlier time. One begins here where a
# socket listens. The kernel shows none to a client whose last connection from the same port ended here within a minute (TIME_WAIT), but that
# socket; then the set `listening` knows. A packet that belongs to nobody goes round between old holders a few times at most; then a kernel answers it with a reset, as is right.
hand_on_family() {
  moved='' olds='' to_old='' known=''
  while read -r address old; do
    read_family
    [ "$family" = "$1" ] || continue
    find_place
    moved="$moved${moved:+, }$address"
    olds="$olds${olds:+, }$address timeout ${seconds}s : $old"
    to_old="$to_old$2 daddr $address dup to $2 daddr map @old_holder device \"$nic\" drop$newline"
    hops="$hops $nic/$old"
  done <<END
$ways
END
  [ -n "$moved" ] || return 0
  while read -r address port client client_port; do
    read_family
    [ -z "$address" ] || [ "$family" != "$1" ] || known="$known${known:+, }$client . $client_port . $address . $port"
  done <<END
$here
END
  [ -z "$known" ] || known="elements = { $known }"
  connection="$2 saddr . tcp sport . $2 daddr . tcp dport"
  begins="tcp flags & (syn | ack) == syn"
  load_rules <<END
add table $2 $rules
delete table $2 $rules
table $2 $rules {
  map old_holder {
    type $3 : $3
    flags timeout
    elements = { $olds }
  }
  set here {
    type $3 . inet_service . $3 . inet_service
    flags dynamic, timeout
    timeout ${seconds}s
    size 1000000
    $known
  }
  set listening {
    type $3 . inet_service
    flags dynamic, timeout
    timeout 10s
    size 10000
  }
  chain arriving {
    type filter hook prerouting priority raw
    $2 daddr != { $moved } accept
    meta l4proto != tcp accept
    $begins socket wildcard <= 1 update @listening { $2 daddr . tcp dport } update @here { $connection } accept
    $begins $2 daddr . tcp dport @listening socket transparent <= 1 update @here { $connection } accept
    tcp flags & (fin | rst) != 0 $connection @here update @here { $connection timeout 1m } accept
    $connection @here accept
    $2 $4 1 accept
    $2 $4 > 8 $2 $4 set 8
    $to_old
  }
}
END
}

# 1 when no other node says any longer that it has connections of before: what it says ends with its daemon, and with its power.
# It may take a while to say so first, on a busy machine: one that is silent has none only after half a minute. And it is asked a second
# time, for its daemon may just be starting anew.
held_elsewhere() {
  holds=$(attrd_updater --name "held-connections.$ocf_instance" --query --all 2>/dev/null)
  case $? in
    0) holds=$(printf '%s\n' "$holds" | grep -vF "host=\"${OCF_RESKEY_CRM_meta_on_node:-}\"") ;;
    105) holds= ;;
    *) return 0 ;;
  esac
  [ -z "$holds" ] || patience=$((looks + 10))
  [ "$looks" -lt "$patience" ]
}

end_handing_on() {
  forget handing-on
  for kind in ip ip6; do
    nft delete table "$kind" "$rules" 2>/dev/null
  done
  rm -f "$(inherited_file)"
}

# 1 when that is over: the time is up, or nobody has a connection of before any more. Clients that wait for one are told that it is lost:
# those of a holder that died, and none whose connection has come back to where it began.
still_handing_on() {
  recall handing-on || return 1
  ways=$recalled
  now
  if [ "$now" -lt "${ways%% *}" ]; then
    look_at_old_holders "${ways#* }"
    [ -n "$over" ] && is_still handing-on "$ways" || return 0
    if [ -s "$(inherited_file)" ]; then
      connections | (umask 077 && grep -vxFf - "$(inherited_file)" >"$(inherited_file).lost")
      free_clients "$(inherited_file).lost"
      rm -f "$(inherited_file).lost"
    fi
  fi
  lock
  ! is_still handing-on "$ways" || end_handing_on
  unlock
  return 1
}

# look_at_old_holders 'NIC/ADDRESS...': sets $over when one answers no longer, or no node says that it has connections.
look_at_old_holders() {
  over=
  for hop in $1; do
    case $(ip neigh show "${hop#*/}" dev "${hop%%/*}") in
      *FAILED*) over=yes ;;
    esac
  done
  [ "$((looks % 5))" != 4 ] || held_elsewhere || over=yes
}

# --- on both

begin_draining() {
  setsid "$self" drain </dev/null >/dev/null 2>&1 &
}

# Of several the one goes on that has written its number last.
agent_drain() {
  remember drainer "$$"
  looks=0 unused=0 patience=30
  while sleep 1 && recall drainer && [ "$recalled" = "$$" ]; do
    looks=$((looks + 1)) over=1
    ! still_keeping || over=
    ! still_handing_on || over=
    [ -z "$over" ] || forget drainer
  done
}

resume_draining() {
  if recall keeping || recall handing-on; then begin_draining; fi
}

# For a probe, after `look`. Who was ended while it let go is still the holder, and must answer its neighbours again; who has let go
# tells its new daemon what it keeps.
tidy_after_crash() {
  if recall keeping; then
    if [ "$found" = all ]; then end_keeping; else publish_held "$(about_connections | wc -l)"; fi
  fi
  resume_draining
}

# --- when a holder is lost

# bequeath: at most every 10 s, tells all nodes which connections there are. Those that were there 10 s before: what is shorter has an end
# soon anyway.
bequeath() {
  [ -n "${QUORATE_HANDOVER_DATA:-}" ] && has ss || return 0
  now
  recall bequeathed
  [ "$now" -ge "$((${recalled:-0} + 1000))" ] || return 0
  remember bequeathed "$now"
  connections | awk -v file="$ocf_state_dir/vip-$ocf_instance.connections" '
    BEGIN { while ((getline < file) > 0) before[$0]; close(file); printf "" > file }
    { print > file }
    $0 in before && lasting++ < 2000' >"$QUORATE_HANDOVER_DATA"
}

# free_clients FILE: whoever still waits for an answer of a holder that is gone learns that none will come. FILE is removed: the next monitor would empty it
# before it is read.
free_clients() {
  [ ! -s "$1" ] || {
    rm -f "$1"
    setsid "${self%/*}/lib/free-clients" <&7 >/dev/null 2>&1 &
  } 7<"$1"
}
