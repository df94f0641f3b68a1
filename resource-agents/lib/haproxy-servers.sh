# shellcheck shell=sh
# Applies the server_states parameter of the haproxy agent.
#
# HAProxy forgets runtime changes at every reload, and serves before a command could repeat them. It therefore reads
# $launch_file, which is the active configuration with the overrides added to the server lines. A running HAProxy is
# changed through the master CLI, which needs no stats socket, and also reaches the workers from before a reload.
#
# Monitor and reload enforce the value that the last start, reload-agent or probe has stored, not their own parameter:
# an operation with the previous parameters may still run after reload-agent.
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

# HAProxy appends a temporary suffix, and the kernel allows 107 bytes.
MAX_SOCKET_PATH=95

set_server_paths() {
  launch_file=$ocf_state_dir/haproxy-$ocf_instance.launch
  master_socket=$ocf_state_dir/haproxy-$ocf_instance.sock
  # shellcheck disable=SC2086 # joins the lines of a multi-line value
  set -f && set -- $OCF_RESKEY_server_states && set +f
  server_states=$*
}

run_servers_awk() {
  load_state released
  STATES=$server_states RELEASED=$state_value awk -f "${self%/*}/lib/haproxy-servers.awk" "$@"
}

# Makes the parameter the value to enforce. The previous value is remembered until it has been undone.
store_server_states() {
  load_state states
  previous_states=$state_value
  [ "$previous_states" != "$server_states" ] || return 0
  load_state released
  [ -z "$previous_states" ] || try_save_state released "$state_value $previous_states"
  try_save_state states "$server_states"
  # For a reload that bypasses the agent.
  [ "$server_state" != running ] || write_launch_file "$active_conf" || :
}

use_stored_server_states() {
  ! load_state states || server_states=$state_value
}

# write_launch_file CONFIGURATION
write_launch_file() {
  if [ -n "$server_states" ]; then set -- run_servers_awk mode=render "$1"; else set -- cat "$1"; fi
  write_copy "$launch_file.new" "$@" && mv -f "$launch_file.new" "$launch_file"
}

can_have_master_socket() {
  [ "${#master_socket}" -le "$MAX_SOCKET_PATH" ] && [ "${master_socket#*,}" = "$master_socket" ]
}

# Sets $server_table to the current worker's reply to `show servers state`. The master drops its connections when it
# executes itself again, which it does shortly after every start and reload.
read_server_table() {
  [ -S "$master_socket" ] && wait_until 50 query_server_table
}

query_server_table() {
  server_table=$(echo '@1 show servers state' | query_socket "$master_socket") &&
    [ "${server_table#*be_name}" != "$server_table" ]
}

has_server_changes() {
  [ -n "$server_states" ] || load_state released
}

# Sets $commands to the runtime commands that are still needed.
plan_server_commands() {
  read_server_table && commands=$(printf '%s\n' "$server_table" | run_servers_awk mode=commands "$active_conf" -)
}

# Brings the current worker in line with $server_states. On failure, sets $error_message and returns 1.
apply_server_states() {
  has_server_changes || return 0
  error_message="HAProxy's master socket does not respond: if this persists, run 'crm resource restart ${ocf_instance%%:*}'"
  plan_server_commands || return 1
  if [ -n "$commands" ]; then
    refusal=$(printf '%s\n' "$commands" | while read -r command; do
      log_message "$command"
      echo "@1 $command" | query_socket "$master_socket"
    done | grep -m 1 .)
    plan_server_commands || return 1
    error_message="HAProxy did not accept '${commands%%"$newline"*}': $refusal"
    [ -z "$commands" ] || return 1
  fi
  clear_state released
}

# A new worker already has the overrides from its configuration, except that drained servers only have a weight of 0.
finish_server_states() {
  ! load_state released || clear_state released
  apply_server_states || :
}

# --- steps of the monitor

internal_store_server_states() {
  setup_step
  store_server_states
}

internal_apply_server_states() {
  setup_step
  use_stored_server_states
  apply_server_states || add_warning "server_states is not in force: $error_message"
  exit_with_warnings
}
