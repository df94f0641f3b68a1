# shellcheck shell=sh
# Asks BIRD 2 whether it announces an address, and if not, why. Only reads: BIRD's configuration is the administrator's.
#
# The functions use the parameters socket, protocols and bfd, and the variables of lib/address.sh.
#
# Variables are shared with lib/ocf.sh and the agent:
# shellcheck disable=SC2034,SC2154

# ask_bird COMMAND...: sets $bird_output. Fails the action if BIRD does not answer.
ask_bird() {
  # quorated waits two seconds for the ready action that explains a failure, and otherwise retries on the same node.
  bird_timeout=2
  [ "$ocf_action" != ready ] || bird_timeout=1
  bird_output=$(timeout "$bird_timeout" birdc -r -s "$OCF_RESKEY_socket" "$@" 2>&1 </dev/null)
  case $?,$bird_output in
    124,*) fail "$OCF_ERR_GENERIC" "BIRD does not respond within $bird_timeout s on $OCF_RESKEY_socket: check its process" ;;
    127,*) fail "$OCF_ERR_INSTALLED" "birdc is not installed on this node: install the package bird2" ;;
    *,BIRD\ 1.*) fail "$OCF_ERR_INSTALLED" "BIRD 1 is not supported: install the package bird2" ;;
    *,BIRD\ *) ;;
    *"Permission denied"*) fail "$OCF_ERR_PERM" "not permitted to connect to $OCF_RESKEY_socket: run as root" ;;
    *)
      fail "$OCF_ERR_GENERIC" \
        "BIRD is not running (no answer on $OCF_RESKEY_socket): run 'systemctl start bird', or set the parameter socket"
      ;;
  esac
}

# Sets $bird_pid, or empties it if BIRD has forked since it opened its socket.
find_bird_pid() {
  bird_pid=$(perl -MSocket -e 'socket S, AF_UNIX, SOCK_STREAM | Socket::SOCK_NONBLOCK(), 0;
    connect S, pack_sockaddr_un shift and print unpack "i", getsockopt S, SOL_SOCKET, SO_PEERCRED' \
    "$OCF_RESKEY_socket" 2>/dev/null)
  read_process "$bird_pid" || bird_pid=
}

# Sets $channels (lib/bird-protocols.awk) and $selected_protocols. Fails the action if one of those does not exist.
read_protocols() {
  ask_bird show protocols all
  channels=$(printf '%s\n' "$bird_output" | awk -f "${self%/*}/lib/bird-protocols.awk")
  IFS=' ,'
  # shellcheck disable=SC2086 # a validated list
  set -- $OCF_RESKEY_protocols
  IFS=" 	$newline"
  selected_protocols=$*
  for name in $selected_protocols; do
    case $newline$channels in
      *"${newline}BGP $name "*) ;;
      *) fail "$OCF_ERR_INSTALLED" "parameter protocols: BIRD has no BGP protocol $name: see 'birdc show protocols'" ;;
    esac
  done
}

# Sets $sessions to one word PROTOCOL/NEIGHBOR for each established session that carries $family, and warns of the
# others. Fails the action unless BIRD could announce an address of that family.
require_sessions() {
  sessions='' down_sessions='' has_direct=''
  while read -r type name channel_family state neighbor detail; do
    [ "$channel_family" = "$family" ] || continue
    [ "$type,$state" != Direct,up ] || has_direct=true
    case "$type ${selected_protocols:-$name} " in
      BGP*" $name "*) ;;
      *) continue ;;
    esac
    case $state in
      up) sessions="$sessions $name/$neighbor" ;;
      *) down_sessions="${down_sessions:+$down_sessions, }$name to $neighbor ($detail)" ;;
    esac
  done <<END
$channels
END
  [ -n "$has_direct" ] ||
    fail "$OCF_ERR_INSTALLED" \
      "BIRD does not import IPv$family addresses: add 'protocol direct { ipv$family; interface \"lo\"; }' to bird.conf"
  [ -n "$sessions$down_sessions" ] ||
    fail "$OCF_ERR_INSTALLED" "BIRD has no BGP protocol with an ipv$family channel: add one to bird.conf"
  [ -n "$sessions" ] ||
    fail "$OCF_ERR_GENERIC" "no BGP session is established for IPv$family: $down_sessions: check the router and the link"
  [ -z "$down_sessions" ] || warn_once "BGP session down: $down_sessions"
}

# Without BFD, a router keeps the route of a dead node until the BGP hold time has passed.
check_bfd() {
  [ "$OCF_RESKEY_bfd" = true ] || return 0
  ask_bird show bfd sessions
  for session in $sessions; do
    printf '%s\n' "$bird_output" | awk -v neighbor="${session#*/}" '$1 == neighbor && $3 == "Up" { up = 1 } END { exit !up }' ||
      warn_once "BFD to ${session#*/} is down, so that router would notice a failure late: set 'bfd on' at both ends"
  done
}

# True if the route of $address has been exported over a session. Sets $unexported to the protocols that lack it.
is_exported() {
  exported='' unexported=''
  for session in $sessions; do
    ask_bird show route "$address/$host_bits" exported "${session%/*}"
    # A route from any other source would not disappear with the address.
    case $bird_output$newline in
      *"dev lo$newline"*) exported=true ;;
      *) unexported="$unexported ${session%/*}" ;;
    esac
  done
  [ -n "$exported" ]
}

fail_unexported() {
  ask_bird show route "$address/$host_bits"
  case $bird_output$newline in
    *"dev lo$newline"*) fail "$OCF_ERR_GENERIC" "BIRD does not export $address: check the export filter of$unexported" ;;
    *) fail "$OCF_ERR_GENERIC" "BIRD has no route for $address: check the interface and import filter of its direct protocol" ;;
  esac
}

warn_once() {
  case $warnings in
    *"$1"*) ;;
    *) add_warning "$1" ;;
  esac
}
