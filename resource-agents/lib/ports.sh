# shellcheck shell=sh
# Finds other processes that listen on a server's TCP ports.
#
# A successful start does not rule them out: with SO_REUSEPORT, which HAProxy sets by default, the kernel silently
# divides the connections among all listeners (socket(7)).
#
# The agent defines list_listeners, a filter that prints the `ADDRESS:PORT` or `PORT` of each listener in a
# configuration. Listeners that depend on a condition are left out.
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

# ports_are_free FILE: false, with $error_message, if another process listens where the configuration FILE would.
ports_are_free() {
  wanted=$(print_configuration "$1" | list_listeners)
  [ -n "$(ss -Hltn 2>/dev/null | match_listeners candidates)" ] || return 0
  find_foreign_listener configured || return 0
  # The server that a proposed one replaces is stopped first.
  [ "${foreign_process%% *}" != "${OCF_RESKEY_CRM_meta_replaces:-}" ] || return 0
  error_message="$foreign_address is already in use by $foreign_process"
  return 1
}

# could_serve_addresses FILE: false, with $error_message, if the server could not start on a node that lacks one of the
# proposed virtual addresses. Warns about an address on which it would not listen.
could_serve_addresses() {
  listeners=$(print_configuration "$1" | list_listeners | listener_addresses)
  # HAProxy's `transparent` option binds an absent address.
  strict_listeners=$(print_configuration "$1" | sed '/^[[:blank:]]*bind[^#]*[[:blank:]]transparent/d' | list_listeners | listener_addresses)
  for address in ${OCF_RESKEY_CRM_meta_addresses:-}; do
    case $address in
      *:*) setting=net.ipv6.ip_nonlocal_bind wildcards='::' ;;
      *) setting=net.ipv4.ip_nonlocal_bind wildcards="0.0.0.0$newline::" ;;
    esac
    printf '%s\n' "$listeners" | grep -qxF -e "$address" -e "$wildcards" ||
      add_warning "$1 has no TCP listener for $address"
    printf '%s\n' "$strict_listeners" | grep -qxF -e "$address" || continue
    [ "$(cat "/proc/sys/$(echo "$setting" | tr . /)")" != 1 ] || continue
    error_message="$1 listens on $address, which a standby node does not have: listen on all addresses, or run"
    error_message="$error_message 'echo $setting=1 >>/etc/sysctl.d/90-quorate.conf; sysctl -p /etc/sysctl.d/90-quorate.conf'"
    return 1
  done
}

# Reduces the output of list_listeners to addresses.
listener_addresses() {
  tr 'A-F' 'a-f' | sed -e 's/:\{0,1\}[0-9-]*$//' -e 's/[][]//g' -e 's/^\*\{0,1\}$/0.0.0.0/'
}

match_listeners() {
  WANTED=${wanted:-} awk -v mode="$1" -v own="${2:-}" -f "${self%/*}/lib/listeners.awk"
}

# find_foreign_listener MODE: sets $foreign_address and $foreign_process, or returns 1.
find_foreign_listener() {
  own_pids=
  add_own_pids
  sockets=$(ss -Hltnp 2>/dev/null)
  # Workers may have started or exited meanwhile.
  add_own_pids
  foreign=$(printf '%s\n' "$sockets" | match_listeners "$1" "$own_pids")
  [ -n "$foreign" ] || return 1
  foreign_address=${foreign% *}
  describe_process "${foreign#* }"
}

add_own_pids() {
  case $server_state in
    running | suspended)
      find_children "$pid"
      own_pids="$own_pids $pid$children"
      ;;
  esac
}

# describe_process PID: sets $foreign_process to the name of the process and the command that stops it.
describe_process() {
  foreign_process="another process: find it with 'ss -ltnp'"
  read_process "$1" || return 0
  owner=$1 owner_name=$process_name owner_parent=$process_parent
  # A main process would replace its worker.
  ! read_process "$owner_parent" || [ "$process_name" != "$owner_name" ] || owner=$owner_parent
  owner_unit=$(sed -n 's|.*/system\.slice/\(.*\.slice/\)\{0,1\}\([^/]*\.service\)$|\2|p' "/proc/$owner/cgroup" | head -n 1)
  case $owner,$owner_unit in
    1,*) foreign_process="a socket unit: find it with 'systemctl list-sockets', and disable it" ;;
    *, | *,quorated.service | *,ssh.service | *,cron.service)
      foreign_process="$owner_name (pid $owner): stop it with 'kill $owner'"
      ;;
    *) foreign_process="$owner_name (pid $owner): run 'systemctl disable --now $owner_unit'" ;;
  esac
}
