# shellcheck shell=sh
# Keeps a persistent copy of a server's last good configuration.
#
# A half-edited or invalid file must not break the next failover. The configuration file is compared with the copy:
#   unchanged   already validated; nothing to do
#   changed     validated and reloaded once two consecutive monitors see the same content
#   invalid     the server keeps using the copy, even across restarts; monitor reports degraded
#   rejected    valid, but the reload failed; treated as invalid, and not retried until the file changes
#
# The agent has the parameters conf and watch_conf, and defines three functions:
#   render_configuration   prints the whole configuration; fails if it cannot be read
#   check_configuration    validates it; on failure sets $error_message
#   reload_server          activates it; on failure sets $error_message and leaves the old one active
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

# Sets the paths of the last good copy, the candidate being examined, the change seen by the previous monitor, and the
# configuration whose reload failed.
set_conf_paths() {
  active_conf=${QUORATE_KEEP:-$ocf_state_dir}/${0##*/}-$ocf_instance.conf
  candidate_conf=$active_conf.edited pending_conf=$active_conf.pending rejected_conf=$active_conf.refused
}

# render_into FILE: creates FILE with mode 600, because a configuration may contain passwords.
render_into() {
  (umask 077 && render_configuration >"$1") 2>/dev/null
}

files_equal() {
  cmp -s "$1" "$2"
}

conf_is_unchanged() {
  [ -f "$OCF_RESKEY_conf" ] && files_equal "$OCF_RESKEY_conf" "$active_conf"
}

# Called before a start. Sets $fallback to true if the file is invalid and the last good copy must be used.
choose_configuration() {
  set_conf_paths
  fallback=false
  # Fast path: start time adds to every outage.
  ! conf_is_unchanged || return 0
  [ -d "${active_conf%/*}" ] || mkdir -p "${active_conf%/*}" 2>/dev/null
  rm -f "$pending_conf" "$rejected_conf"
  render_into "$candidate_conf" ||
    fail "$OCF_ERR_GENERIC" "cannot read $OCF_RESKEY_conf, or cannot write $candidate_conf"
  if files_equal "$candidate_conf" "$active_conf"; then
    rm -f "$candidate_conf"
  elif candidate_is_valid; then
    mv -f "$candidate_conf" "$active_conf"
  elif [ -s "$active_conf" ]; then
    fallback=true
    log_message "$error_message; starting with the last good configuration, $active_conf"
    mv -f "$candidate_conf" "$pending_conf"
  else
    rm -f "$candidate_conf"
    fail "$OCF_ERR_GENERIC" "$error_message"
  fi
}

# Validates the configuration. Also fails if the file has changed since it was copied to $candidate_conf.
candidate_is_valid() {
  check_configuration || return 1
  render_configuration 2>/dev/null | cmp -s - "$candidate_conf" && return 0
  error_message="$OCF_RESKEY_conf changed while it was being checked: try again"
  return 1
}

# Called by monitor. Reloads a changed configuration, or sets $degraded to the reason why it cannot be activated.
watch_configuration() {
  set_conf_paths
  degraded=
  [ "$OCF_RESKEY_watch_conf" = true ] && [ -s "$active_conf" ] && ! is_probe || return 0
  # The common case, which writes no files.
  [ -e "$pending_conf" ] || [ -e "$rejected_conf" ] || ! conf_is_unchanged || return 0
  if ! render_into "$candidate_conf"; then
    degraded="cannot read $OCF_RESKEY_conf: still using $active_conf"
  elif files_equal "$candidate_conf" "$active_conf"; then
    rm -f "$candidate_conf" "$pending_conf" "$rejected_conf"
  elif files_equal "$candidate_conf" "$rejected_conf" && load_state refusal; then
    degraded=$state_value
  elif ! files_equal "$candidate_conf" "$pending_conf"; then
    mv -f "$candidate_conf" "$pending_conf"
    log_message "$OCF_RESKEY_conf has changed: the next monitor will reload it"
  elif candidate_is_valid && apply_configuration; then
    log_message "$OCF_RESKEY_conf has changed: reloaded it"
  else
    degraded="$error_message; still using the last good configuration, $active_conf"
  fi
}

# Activates $candidate_conf. On failure, restores the previous $active_conf and returns 1.
apply_configuration() {
  mv -f "$active_conf" "$active_conf.previous" 2>/dev/null
  mv -f "$candidate_conf" "$active_conf"
  if reload_server; then
    rm -f "$active_conf.previous" "$pending_conf" "$rejected_conf"
    return 0
  fi
  mv -f "$active_conf" "$rejected_conf"
  mv -f "$active_conf.previous" "$active_conf" 2>/dev/null
  save_state refusal "$error_message; still using the last good configuration, $active_conf"
  return 1
}

# The reload action. Reloads even an unchanged file, because certificates may have changed. Errors are reported as
# degraded: the cluster would recover from a failed reload with a restart, which closes connections.
reload_configuration() {
  set_conf_paths
  render_into "$candidate_conf" ||
    fail "$OCF_ERR_GENERIC" "cannot read $OCF_RESKEY_conf, or cannot write $candidate_conf"
  candidate_is_valid && apply_configuration && return 0
  [ ! -f "$candidate_conf" ] || mv -f "$candidate_conf" "$pending_conf"
  server_runs || fail "$OCF_NOT_RUNNING" "$error_message"
  fail "$OCF_DEGRADED" "$error_message; the previous configuration is still active"
}
