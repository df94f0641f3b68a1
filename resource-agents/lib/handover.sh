# shellcheck shell=sh
# Connects the vip agent to the handover program (src/daemon/handover), which preserves TCP connections during a planned
# move, and resets the connections of a failed holder. See docs/internals/handover.md.
#
# Variables are shared with lib/ocf.sh, lib/process.sh and the agent:
# shellcheck disable=SC2034,SC2154

# Exists while a handover is in progress on this node. Without it, only a migration runs the program.
handover_state=$ocf_state_dir/vip-$ocf_instance.handover
handover_launcher=${self%/*}/../bin/tool.js

# New connections wait during a move, so it must not queue behind a busy server. A nice value only counts within a
# session (sched(7), "The autogroup feature"), so raise the priority of the session too, if it is the agent's own.
raise_session_priority() {
  { read -r _ _ _ _ _ session _ <"/proc/$$/stat" && [ "$session" = "$$" ] && echo -10 >"/proc/$$/autogroup"; } 2>/dev/null
}

# run_handover release|accept NIC/ADDRESS...: returns 1, with an exit reason, if the move must be a plain one.
run_handover() {
  parse_centiseconds "$OCF_RESKEY_drain_timeout"
  handover_action=$1
  shift
  handover_output=$(nice -n -10 "$ocf_nodejs" "$handover_launcher" vip-handover "$handover_action" "$handover_state" \
    "$((cs * 10))" "$@")
  set -- "$?"
  [ "$1" = 0 ] || : "${handover_output:=moved without connection handover (plain move): node exited with code $1}"
  [ -z "$handover_output" ] || set_exit_reason "$handover_output"
  [ "$1" = 0 ]
}

# Sets $drainer to the pid of the drain process. Returns 1 if there is none.
find_drainer() {
  load_state drainer && drainer=${state_value% *} && read_process "$drainer" &&
    [ "$process_start" = "${state_value#* }" ]
}

drainer_gone() {
  ! find_drainer
}

# Keeps the drain process from changing anything until this action exits.
pause_drainer() {
  trap resume_drainer EXIT
  find_drainer || return 0
  kill -s KILL -- "$drainer" "-$drainer" 2>/dev/null
  wait_until 100 drainer_gone
}

# Never fails the action.
resume_drainer() {
  [ -e "$handover_state" ] && drainer_gone || return 0
  # The delay leaves the processor to the rest of the move, for which clients are waiting.
  setsid sh -c 'sleep 0.5; exec "$@"' sh "$ocf_nodejs" "$handover_launcher" vip-handover drain "$handover_state" \
    </dev/null >/dev/null 2>&1 &
  ! read_process "$!" || replace_file "$ocf_state_dir/vip-$ocf_instance.drainer" "$! $process_start" || kill "$!"
}

# A release that was killed halfway may have left the route that makes this node answer ARP for $address on lo.
silence_loopback() {
  [ ! -e "$handover_state" ] || [ "$family" = 6 ] || ip route del local "$address" dev lo table local 2>/dev/null
}

# --- when a holder is lost

# Prints one line `ADDRESS PORT CLIENT PORT` per connection.
list_connections() {
  filter=
  for address in $addresses; do
    case $address in
      *:*) address=[$address] ;;
    esac
    filter="${filter:+$filter or }src $address"
  done
  ss -Htn state connected exclude bucket "$filter" | awk '
    function split_endpoint(end) { gsub(/^\[(::ffff:)?|\]/, "", end); sub(/:[0-9]+$/, " &", end); sub(/ :/, " ", end); return end }
    { print split_endpoint($(NF - 1)), split_endpoint($NF) }'
}

# Writes up to 2000 connections to the handover data, which is replicated to all nodes. Runs at most every 10 s, and
# lists only connections that were also seen the previous time, since short ones end soon anyway.
record_connections() {
  [ -n "${QUORATE_HANDOVER_DATA:-}" ] && have_command ss || return 0
  now
  load_state recorded-at
  [ "$now" -ge "$((${state_value:-0} + 1000))" ] || return 0
  try_save_state recorded-at "$now"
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
