# shellcheck shell=sh
# Keeps a server running when its configuration file is half-edited, invalid or unusable on this node.
#
# There are two copies, each a single file:
#   active      what the server has loaded. In the state directory.
#   last good   the newest active copy that has served. Persistent, and never written by start.
# A start that fails with the configuration file is repeated with the last good copy.
#
# When the monitor sees that a file may have changed, watch_configuration compares the configuration with the active copy:
#   unchanged   nothing to do
#   changed     validated and reloaded once two consecutive monitors see the same content
#   invalid     the server keeps the active copy; monitor reports degraded
#   rejected    valid, but the start or reload failed; treated as invalid, and not retried until the file changes
#
# The agent has the parameters conf and watch_conf, and defines these functions. On failure, the last three set
# $error_message and return 1.
#   render_configuration       prints the whole configuration; fails if it cannot be read
#   list_sources               prints the other files and directories on which that output depends
#   check_configuration FILE   validates FILE
#   launch_server FILE         starts the server from FILE
#   reload_server              activates the configuration, or leaves the old one active
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

# Also sets the paths of the candidate being examined, the change seen by the previous monitor, and the configuration
# that was rejected.
set_conf_paths() {
  good_conf=${QUORATE_KEEP:-$ocf_state_dir}/${0##*/}-$ocf_instance.conf
  active_conf=$ocf_state_dir/${0##*/}-$ocf_instance.active
  candidate_conf=$active_conf.edited pending_conf=$active_conf.pending rejected_conf=$active_conf.rejected
  fallback_file=${active_conf%.active}.fallback
}

# A server has no active copy if that could not be written.
find_active_copy() {
  [ ! -e "$active_conf" ] && [ -s "$good_conf" ] || return 0
  if grep -qaF -e "$good_conf" "/proc/$pid/cmdline" 2>/dev/null; then
    active_conf=$good_conf
  else
    write_copy "$active_conf" cat "$good_conf" || :
  fi
}

require_configuration() {
  [ -s "$good_conf" ] || require_file conf "$OCF_RESKEY_conf"
}

# write_copy FILE COMMAND...: writes COMMAND's output to FILE, or else removes FILE. The mode is 600, because a
# configuration may contain passwords.
write_copy() {
  (umask 077 && copy=$1 && shift && "$@" >"$copy") 2>/dev/null && return 0
  rm -f "$1" 2>/dev/null
  return 1
}

files_equal() {
  cmp -s "$1" "$2"
}

conf_equals() {
  [ -e "$1" ] && render_configuration 2>/dev/null | cmp -s - "$1"
}

# --- start

# start_with_fallback FILE: starts the server from FILE, which is the configuration file or $active_conf, or else from
# the last good copy. Nothing is validated beforehand: the server does that itself, and start time adds to every outage.
start_with_fallback() {
  rm -f "$pending_conf" "$rejected_conf" "$fallback_file" 2>/dev/null
  if write_copy "$active_conf" render_configuration; then launch_server "$1"; else launch_server "$OCF_RESKEY_conf"; fi &&
    return 0
  start_error=$error_message
  if check_configuration "$OCF_RESKEY_conf"; then
    failed_conf=$rejected_conf
    ports_are_free "$OCF_RESKEY_conf" || start_error=$error_message
    start_error="$server_name failed to start with $OCF_RESKEY_conf: $start_error"
  else
    failed_conf=$pending_conf start_error=$error_message
  fi
  { [ -s "$good_conf" ] && ! files_equal "$active_conf" "$good_conf"; } || fail "$OCF_ERR_GENERIC" "$start_error"
  start_last_good
}

start_last_good() {
  server_start_needed || return 0
  mv -f "$active_conf" "$failed_conf" 2>/dev/null
  write_copy "$active_conf" cat "$good_conf" || active_conf=$good_conf
  if ! launch_server "$active_conf"; then
    # Neither configuration is to blame.
    rm -f "$failed_conf"
    fail "$OCF_ERR_GENERIC" "$start_error; the last good configuration failed too"
  fi
  set_exit_reason "$start_error; starting with the last good configuration, $good_conf"
  try_save_state fallback "$start_error; using the last good configuration, $good_conf"
  [ "$failed_conf" != "$rejected_conf" ] || try_save_state rejection "$start_error"
}

# --- the last good copy

has_unsaved_configuration() {
  [ -s "$active_conf" ] && ! files_equal "$active_conf" "$good_conf"
}

# --- changes

# An edit of a managed file must wait for its rollout, which validates it everywhere and tries the standbys first.
is_watched() {
  [ "$OCF_RESKEY_watch_conf" = true ] && ! is_managed_file "$OCF_RESKEY_conf"
}

# Prints the files that the configuration includes, and the directories in which a new file would be included too.
# Needs a render_configuration that passes its arguments to awk.
list_included() {
  render_configuration -v list_patterns=1 2>/dev/null | sed -n 's/^#pattern //p' | while read -r pattern; do
    for path in $pattern; do
      if [ -d "$path" ]; then find -L "$path" 2>/dev/null; else printf '%s\n' "$path"; fi
    done
    while [ "${pattern#*[*?[]}" != "$pattern" ]; do
      pattern=${pattern%/*}
      # shellcheck disable=SC2086 # a pattern
      printf '%s\n' ${pattern:-/}
    done
  done
}

# Reloads a changed configuration, or adds a warning if it cannot be activated.
watch_configuration() {
  if is_watched && [ -s "$active_conf" ]; then
    reload_if_changed || add_warning "$error_message; still using the last good configuration"
  elif load_state fallback; then
    add_warning "$state_value"
  fi
}

reload_if_changed() {
  # The common case, which writes no files.
  [ -e "$pending_conf" ] || [ -e "$rejected_conf" ] || ! conf_equals "$active_conf" || return 0
  write_candidate || return 1
  if files_equal "$candidate_conf" "$active_conf"; then
    forget_changes
  elif files_equal "$candidate_conf" "$rejected_conf" && load_state rejection; then
    error_message=$state_value
    return 1
  elif ! files_equal "$candidate_conf" "$pending_conf"; then
    mv -f "$candidate_conf" "$pending_conf"
    log_message "$OCF_RESKEY_conf has changed: the next monitor will reload it"
  else
    candidate_is_valid && apply_configuration && log_message "$OCF_RESKEY_conf has changed: reloaded it"
  fi
}

write_candidate() {
  write_copy "$candidate_conf" render_configuration && return 0
  error_message="cannot read $OCF_RESKEY_conf, or cannot write $candidate_conf"
  return 1
}

forget_changes() {
  rm -f "$candidate_conf" "$pending_conf" "$rejected_conf" "$active_conf.previous" "$fallback_file"
}

# Validates the configuration. Also fails if the file has changed since it was copied to $candidate_conf.
candidate_is_valid() {
  check_configuration "$OCF_RESKEY_conf" || return 1
  conf_equals "$candidate_conf" && return 0
  error_message="$OCF_RESKEY_conf changed while it was being checked: try again"
  return 1
}

# Activates $candidate_conf. On failure, restores the previous $active_conf and returns 1.
apply_configuration() {
  mv -f "$active_conf" "$active_conf.previous" 2>/dev/null
  mv -f "$candidate_conf" "$active_conf"
  if reload_server; then
    forget_changes
    return 0
  fi
  mv -f "$active_conf" "$rejected_conf"
  mv -f "$active_conf.previous" "$active_conf" 2>/dev/null
  try_save_state rejection "$error_message"
  return 1
}

# The reload action. Reloads even an unchanged file, because certificates may have changed. Errors are reported as
# degraded: the cluster would recover from a failed reload with a restart, which closes connections.
reload_configuration() {
  ! server_runs || find_active_copy
  write_candidate && candidate_is_valid && apply_configuration && return 0
  [ ! -f "$candidate_conf" ] || mv -f "$candidate_conf" "$pending_conf"
  server_runs || fail "$OCF_NOT_RUNNING" "$error_message"
  fail "$OCF_DEGRADED" "$error_message; the previous configuration is still active"
}

# print_configuration FILE: prints the configuration file with its includes, or one of the copies.
print_configuration() {
  if [ "$1" = "$OCF_RESKEY_conf" ]; then render_configuration; else cat "$1"; fi 2>/dev/null
}
