# shellcheck shell=sh
# The ready action of haproxy, nginx, httpd and lvs, and their connection to the monitor (src/agents/builtin/servers).
#
# The agent has the parameter unit, and defines:
#   setup               sets the variables that the libraries need
#   list_certificates   a filter that prints the certificate files or directories of a configuration
# It may redefine check_paths.
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

CERTIFICATE_WARNING_DAYS=14

# --- monitor

# quorated runs the monitor within its own process. This runs the same code for other callers, such as ocf-tester.
agent_monitor() {
  exec "$ocf_nodejs" "${self%/*}/../bin/tool.js" built-in-agent "${self##*/}" monitor
}

# run_built_in ACTION
run_built_in() {
  "$ocf_nodejs" "${self%/*}/../bin/tool.js" built-in-agent "${self##*/}" "$1"
}

# Called by stop, for a resource that has no monitor or is stopped before its next one.
save_before_stop() {
  server_runs && has_unsaved_configuration || return 0
  run_built_in save-if-served 2>/dev/null || :
}

# Prepares a step that the monitor has asked for.
setup_step() {
  setup
  server_runs || fail "$OCF_NOT_RUNNING" "$server_name has exited during the monitor"
  find_active_copy
}

# Prints the files and directories whose change the monitor must report to internal_watch_configuration.
internal_list_sources() {
  setup_step
  is_watched || return 0
  printf '%s\n' "$OCF_RESKEY_conf"
  list_sources
}

internal_watch_configuration() {
  setup_step
  watch_configuration
  exit_with_warnings
}

internal_check_ports() {
  setup_step
  ! find_foreign_listener running || add_warning "$server_name shares $foreign_address with $foreign_process"
  exit_with_warnings
}

# --- ready

# Predicts the outcome of start_with_fallback.
server_ready() {
  read_server_state
  ! is_proposed || check_proposal
  if is_candidate; then
    could_start "$OCF_RESKEY_conf" || fail "$OCF_ERR_GENERIC" "$error_message"
    return 0
  fi
  usable_conf=$OCF_RESKEY_conf
  if ! could_start "$usable_conf" || was_rejected; then
    conf_error=$error_message usable_conf=$good_conf
    { [ -s "$good_conf" ] && could_start "$good_conf"; } || fail "$OCF_ERR_GENERIC" "$conf_error"
    add_warning "$conf_error; only the last good configuration works"
  fi
  check_certificates "$usable_conf"
  check_unit "$OCF_RESKEY_unit"
  exit_with_warnings
}

# A new service must not depend on the last good configuration, or compete with a systemd unit after the next boot.
check_proposal() {
  check_unit "$OCF_RESKEY_unit"
  [ -z "$warnings" ] || fail "$OCF_ERR_GENERIC" "$warnings"
  could_start "$OCF_RESKEY_conf" && could_serve_addresses "$OCF_RESKEY_conf" && return 0
  fail "$OCF_ERR_GENERIC" "$error_message"
}

could_start() {
  check_configuration "$1" && check_paths "$1" || return 1
  ! ports_are_free "$1" || return 0
  # A start may be running at the same time, and a server listens before it writes its pid file.
  wait_until 100 server_runs
  ports_are_free "$1"
}

# check_paths FILE: checks the paths that a start from FILE needs, but that the server's own test ignores. On failure,
# sets $error_message and returns 1.
check_paths() {
  :
}

# could_create FILE: false, with $error_message, unless FILE and its missing directories could be created.
could_create() {
  parent=$(dirname "$1")
  until [ -e "$parent" ]; do parent=$(dirname "$parent"); done
  [ -d "$parent" ] && [ -w "$parent" ] && return 0
  error_message="cannot create $1: $parent is not a writable directory"
  return 1
}

# A rejection counts only if there is an alternative: its cause may have passed, and only a start would tell.
was_rejected() {
  [ -s "$good_conf" ] && conf_equals "$rejected_conf" && ! files_equal "$rejected_conf" "$good_conf" &&
    load_state rejection && error_message=$state_value
}

# check_certificates FILE: warns about the certificate that expires first. One Node.js process reads them all, which is
# cheaper than running openssl for each.
check_certificates() {
  certificates=$(print_configuration "$1" | list_certificates)
  [ -n "$certificates" ] || return 0
  expiry=$(printf '%s\n' "$certificates" |
    "$ocf_nodejs" "${self%/*}/lib/certificate-expiry.mjs" "$CERTIFICATE_WARNING_DAYS")
  [ -z "$expiry" ] || add_warning "$expiry"
}
