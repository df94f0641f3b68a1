# shellcheck shell=sh
# Validates, locates, adds and removes IP addresses, and detects address conflicts.
#
# The functions work on global variables:
#   $address             the address
#   $family, $host_bits  4 and 32, or 6 and 128; set by read_family
#   $nic, $prefix        the interface and prefix length that the address should have
#   $holders             the interfaces that currently have the address
#
# Variables are shared with lib/ocf.sh and the agent:
# shellcheck disable=SC2034,SC2154

# --- validation

# validate_addresses HINT: checks the parameter ip, and sets $addresses. HINT says what to do with a prefix length.
validate_addresses() {
  have_command ip || fail "$OCF_ERR_INSTALLED" "ip is not installed on this node: install the package iproute2"
  split_addresses
  for address in $addresses; do
    address_is_valid || fail_configured "parameter ip: '$address' is neither an IPv4 nor an IPv6 address ($1)"
  done
}

# Sets $addresses to a space-separated list without duplicates.
split_addresses() {
  addresses=
  set -f
  old_separators=$IFS
  IFS=' ,'
  for word in $OCF_RESKEY_ip; do
    case " $addresses " in
      *" $word "*) ;;
      *) addresses="${addresses:+$addresses }$word" ;;
    esac
  done
  IFS=$old_separators
  set +f
  [ -n "$addresses" ] || fail_configured "parameter ip: no address found in '$OCF_RESKEY_ip'"
}

address_is_valid() {
  case $address in
    '' | *[!0-9a-fA-F:.]*) return 1 ;;
  esac
  read_family
  case $family in
    # If ip also rejects ::1, then ip itself is broken and the address may be valid.
    6) { ip -6 addr show to "$address/128" || ! ip -6 addr show to ::1/128; } >/dev/null 2>&1 ;;
    4) ipv4_is_valid ;;
  esac
}

read_family() {
  case $address in
    *:*) family=6 host_bits=128 ;;
    *) family=4 host_bits=32 ;;
  esac
}

ipv4_is_valid() {
  rest=$address.
  for _ in 1 2 3 4; do
    is_integer "${rest%%.*}" || return 1
    [ "${rest%%.*}" -le 255 ] || return 1
    rest=${rest#*.}
  done
  [ -z "$rest" ]
}

# --- current and intended interface

# read_holders OUTPUT: parses the output of `ip addr show`. Sets $canonical_address, and $holders to one word
# `NIC/PREFIX/FLAGS` per interface. FLAGS are the interface flags, plus SECONDARY for a secondary IPv4 address, each
# followed by a comma. Ignores an expiring address on lo, which only serves draining connections (lib/handover.sh),
# unless the agent sets $uses_loopback.
read_holders() {
  holders='' canonical_address=$address
  while read -r first second third; do
    case $first in
      *:)
        holder=${second%:}
        holder=${holder%%@*}
        flags=${third%%>*},
        flags=${flags#<}
        ;;
      inet*)
        case " $third " in
          *" secondary "*) flags=${flags}SECONDARY, ;;
        esac
        canonical_address=${second%/*}
        case "${uses_loopback-}$holder $third " in
          "lo "*" dynamic "*) ;;
          *) holders="$holders $holder/${second#*/}/$flags" ;;
        esac
        ;;
    esac
  done <<END
$1
END
}

# Sets $holders. Fails the action if ip fails while the address may be present: after "not running" or a successful
# stop, another node would add the address too.
find_holders() {
  if ip_output=$(ip "-$family" addr show to "$address/$host_bits" 2>&1); then
    read_holders "$ip_output"
  elif kernel_lacks_address; then
    read_holders ""
  else
    fail "$OCF_ERR_GENERIC" "cannot locate $address because the ip command failed: ${ip_output%%"$newline"*}"
  fi
}

# True if /proc proves that the address is absent. This keeps a broken ip from failing the stop, and so causing fencing,
# on a node that never had the address.
kernel_lacks_address() {
  case $family in
    4) grep -qwF -e "|-- $address" /proc/net/fib_trie ;;
    6) grep -q "^$(perl -MSocket=:all -e 'print unpack "H*", inet_pton AF_INET6, shift' "$address")" /proc/net/if_inet6 ;;
  esac
  [ "$?" = 1 ]
}

# Sets $nic and $prefix from the parameters. Defaults come from the narrowest local network that contains the address.
find_nic_and_prefix() {
  nic=$OCF_RESKEY_nic prefix=$OCF_RESKEY_cidr_netmask
  if [ -z "$nic" ] || [ -z "$prefix" ]; then
    find_narrowest_network
    [ "$longest_prefix" -lt 0 ] || nic=${nic:-$device} prefix=${prefix:-$longest_prefix}
  fi
  prefix=${prefix:-$host_bits}
  [ -n "$nic" ] ||
    fail "$OCF_ERR_GENERIC" \
      "no active interface is in the network of $address: bring the interface up, or set nic and cidr_netmask"
}

# Sets $longest_prefix (-1 if no network matches) and $device. A local network is a route without a gateway, whether the
# kernel, a DHCP client or a router advertisement created it. Routes such as `unreachable` start with their type.
find_narrowest_network() {
  longest_prefix=-1
  while read -r network route; do
    case $network,$route in
      *,via\ * | *\ via\ *) ;;
      */*,*)
        route=${route#*dev }
        [ "${network#*/}" -le "$longest_prefix" ] || longest_prefix=${network#*/} device=${route%% *}
        ;;
    esac
  done <<END
$(ip -o "-$family" route show table main match "$address" ${nic:+dev "$nic"} 2>/dev/null)
END
}

# True if all $holders are on $nic, and that interface is up and has a carrier. Otherwise sets $address_problem. An
# empty $nic is set to the first holder.
address_is_usable() {
  address_problem=
  for holder in $holders; do
    interface=${holder%%/*}
    nic=${nic:-$interface}
    [ "$interface" = "$nic" ] || address_problem="on the wrong interface, $interface: stop the resource to remove it"
    case ,${holder##*/} in
      *,NO-CARRIER,*) address_problem="on $interface, which has no carrier: check its cable and switch port" ;;
      *,UP,*) ;;
      *) address_problem="on $interface, which is down: run 'ip link set dev $interface up'" ;;
    esac
    [ -z "$address_problem" ] || return 1
  done
}

# Sets $found (all, some or none), $error_message (the first problem), $watch_lines (for the watch file),
# $announceable (a list of NIC/ADDRESS) and $primary_addresses (the IPv4 addresses that are first in their network).
inspect_addresses() {
  found='' error_message='' watch_lines='' announceable='' primary_addresses=''
  for address in $addresses; do
    read_family
    find_holders
    if [ -z "$holders" ]; then
      [ "${found:-none}" = none ] && found=none || found=some
      error_message=${error_message:-$address is not on any interface}
      continue
    fi
    [ "${found:-all}" = all ] && found=all || found=some
    nic=$OCF_RESKEY_nic
    address_is_usable || error_message=${error_message:-$address is $address_problem}
    record_placement
    case $family$holders in
      6* | *SECONDARY* | */32/*) ;;
      *) primary_addresses="$primary_addresses $address" ;;
    esac
  done
}

record_placement() {
  prefix_length=${holders##* }
  prefix_length=${prefix_length#*/}
  watch_lines="$watch_lines${watch_lines:+$newline}address $nic $canonical_address ${prefix_length%%/*}"
  case ,${holders##*/} in
    *,LOOPBACK,* | *,NOARP,*) ;;
    *) announceable="$announceable $nic/$canonical_address" ;;
  esac
}

# --- conflict detection

# parse_placement NIC/PREFIX/ADDRESS
parse_placement() {
  nic=${1%%/*}
  address=${1##*/}
  prefix=${1#*/}
  prefix=${prefix%/*}
  read_family
}

# Fails the action if another host answers for an address in $missing. Invalidates the neighbour entry, makes the kernel
# resolve it again (ARP or neighbour solicitation), and deletes the result. Sets $probed to the addresses checked.
require_no_conflict() {
  parse_centiseconds "$OCF_RESKEY_conflict_wait"
  [ -n "$missing" ] && [ "$cs" -gt 0 ] || return 0
  run_ip_neigh 'replace * nud failed' 'replace * use'
  sleep "$((cs / 100)).$((cs % 100 / 10))$((cs % 10))"
  run_ip_neigh 'show to *' 'del *'
  while read -r address _ mac state; do
    case $state in
      REACHABLE | DELAY)
        fail "$OCF_ERR_GENERIC" "$address is in use by another host, $mac: remove the address from that host"
        ;;
    esac
  done <<END
$neighbour_entries
END
  probed=$missing
}

# run_ip_neigh COMMAND...: runs each `ip neigh` COMMAND for each address in $missing, with `ADDRESS dev NIC` in place of
# `*`. The batch stops at the first error. Sets $neighbour_entries to the output.
run_ip_neigh() {
  script=
  for placement in $missing; do
    for step in "$@"; do
      script="${script}neigh ${step%%\**}${placement##*/} dev ${placement%%/*}${step#*\*}$newline"
    done
  done
  neighbour_entries=$(exec_ip_batch "$script" 2>/dev/null)
}

# exec_ip_batch LINES [OPTION]: call only inside $( ). Uses one process, where a pipeline would use three.
exec_ip_batch() {
  exec ip ${2:+"$2"} -batch - <<END
$1
END
}

# --- adding and removing

# add_address [add|replace]: adds the address and reads it back in a single run of ip.
# IPv6 addresses skip duplicate address detection, which would delay them by a second, and are marked deprecated, so
# that they are never the source of this node's outgoing connections.
# With requires=lease, the address expires after one second unless quorated renews it.
add_address() {
  address_options="" lifetime=""
  [ "${OCF_RESKEY_CRM_meta_requires-}" != lease ] || lifetime=1
  case $family in
    4) address_options=${lifetime:+" valid_lft $lifetime preferred_lft $lifetime"}${OCF_RESKEY_label:+" label $OCF_RESKEY_label"} ;;
    6) address_options=" nodad${lifetime:+" valid_lft $lifetime"} preferred_lft 0" ;;
  esac
  ip_output=$(exec_ip_batch "addr ${1:-add} $address/$prefix dev $nic$address_options${newline}addr show to $address/$host_bits" "-$family" 2>&1)
  read_holders "$ip_output"
  [ -n "$holders" ] || add_failed "${ip_output%%"$newline"*}"
}

add_failed() {
  case $1 in
    *"Operation not permitted"*) fail "$OCF_ERR_PERM" "not permitted to add $address to $nic: run as root" ;;
    *) fail "$OCF_ERR_GENERIC" "cannot add $address/$prefix to $nic: $1" ;;
  esac
}

remove_everywhere() {
  find_holders
  for holder in $holders; do
    remove_from "$holder"
  done
}

# remove_from NIC/PREFIX/FLAGS
remove_from() {
  interface=${1%%/*}
  rest=${1#*/}
  case $family$rest in
    4*SECONDARY* | 6*) ;;
    *) keep_secondaries "$interface" ;;
  esac
  ip_output=$(ip "-$family" addr del "$address/${rest%%/*}" dev "$interface" 2>&1) && return 0
  find_holders
  case $holders in
    *" $interface/"*) fail "$OCF_ERR_GENERIC" "cannot remove $address from $interface: $ip_output" ;;
  esac
}

# keep_secondaries NIC: without promote_secondaries, removing a primary address also removes all other addresses in its
# network. Returns 1 if the setting cannot be enabled.
keep_secondaries() {
  setting=/proc/sys/net/ipv4/conf/$1/promote_secondaries
  # In /proc/sys, `read` gets only the first byte and then reports a failure.
  promote_enabled=
  { read -r promote_enabled <"$setting"; } 2>/dev/null
  [ "$promote_enabled" != 1 ] || return 0
  { echo 1 >"$setting"; } 2>/dev/null && return 0
  log_message "cannot set $setting: removing $address may also remove other addresses from $1"
  return 1
}
