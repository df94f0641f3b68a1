# shellcheck shell=sh
# Validates, locates, adds and removes the addresses of routed-vip, which are on lo.
#
# The functions work on global variables:
#   $address             the address
#   $family, $host_bits  4 and 32, or 6 and 128; set by read_family
#   $holders             the interfaces that currently have the address
#
# Variables are shared with lib/ocf.sh and the agent:
# shellcheck disable=SC2034,SC2154

# --- validation

# Checks the parameter ip, and sets $addresses.
validate_addresses() {
  have_command ip || fail "$OCF_ERR_INSTALLED" "ip is not installed on this node: install the package iproute2"
  split_addresses
  for address in $addresses; do
    address_is_valid || fail_configured "parameter ip: '$address' is neither an IPv4 nor an IPv6 address (omit the prefix length)"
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

# --- the current interface

# read_holders OUTPUT: parses the output of `ip addr show`. Sets $canonical_address, and $holders to one word
# `NIC/PREFIX/FLAGS` per interface. FLAGS are the interface flags, plus SECONDARY for a secondary IPv4 address, each
# followed by a comma.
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
        holders="$holders $holder/${second#*/}/$flags"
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

# True if all $holders are on lo, and lo is up. Otherwise sets $address_problem.
address_is_usable() {
  for holder in $holders; do
    case $holder in
      lo/*/UP,* | lo/*,UP,*) continue ;;
      lo/*) address_problem="on lo, which is down: run 'ip link set dev lo up'" ;;
      *) address_problem="on the wrong interface, ${holder%%/*}: stop the resource to remove it" ;;
    esac
    return 1
  done
}

# Sets $found (true or empty), $error_message (the first problem) and $watch_lines (for the watch file).
inspect_addresses() {
  found='' error_message='' watch_lines=''
  for address in $addresses; do
    read_family
    find_holders
    if [ -z "$holders" ]; then
      error_message=${error_message:-$address is not on any interface}
      continue
    fi
    found=true
    address_is_usable || error_message=${error_message:-$address is $address_problem}
    record_placement
  done
}

record_placement() {
  prefix_length=${holders##* }
  prefix_length=${prefix_length#*/}
  watch_lines="$watch_lines${watch_lines:+$newline}address lo $canonical_address ${prefix_length%%/*}"
}

# --- adding and removing

# Whether the addresses may be added now. quorated extends this deadline for as long as the node's lease runs.
lease_is_running() {
  lease_file=$ocf_state_dir/lease-$ocf_instance
  if [ "${OCF_RESKEY_CRM_meta_requires-}" != lease ] || ! read -r lease_deadline 2>/dev/null <"$lease_file"; then
    return 0
  fi
  now
  [ "$now" -lt "$lease_deadline" ]
}

# Another node may have the addresses once the lease has ended. The action then succeeds without them, as if the lease
# had ended just afterwards, because a failure would ban this node. The subshell keeps the variables of an outer wait.
require_lease() {
  lease_is_running || (wait_until 100 lease_is_running) || exit "$OCF_SUCCESS"
}

# Adds or replaces the address, and reads it back in a single run of ip.
# IPv6 addresses skip duplicate address detection, which would delay them by a second, and are marked deprecated, so
# that they are never the source of this node's outgoing connections.
# With requires=lease, the address expires after one second unless quorated renews it.
add_address() {
  require_lease
  address_options="" lifetime=""
  [ "${OCF_RESKEY_CRM_meta_requires-}" != lease ] || lifetime=1
  case $family in
    4) address_options=${lifetime:+" valid_lft $lifetime preferred_lft $lifetime"} ;;
    6) address_options=" nodad${lifetime:+" valid_lft $lifetime"} preferred_lft 0" ;;
  esac
  ip_output=$(
    exec ip "-$family" -batch - 2>&1 <<END
addr replace $address/$host_bits dev lo$address_options
addr show to $address/$host_bits
END
  )
  read_holders "$ip_output"
  [ -n "$holders" ] || add_failed "${ip_output%%"$newline"*}"
}

add_failed() {
  case $1 in
    *"Operation not permitted"*) fail "$OCF_ERR_PERM" "not permitted to add $address to lo: run as root" ;;
    *) fail "$OCF_ERR_GENERIC" "cannot add $address to lo: $1" ;;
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
