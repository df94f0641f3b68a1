# shellcheck shell=sh
# Shared code for servers that daemonise themselves: haproxy, nginx, apache2 and keepalived.
#
# Each has a main process that writes a pid file and leads a process group containing its workers. A server is in one of
# four states; the pid file alone cannot detect the third:
#   stopped    no process of the group exists
#   running    the main process exists, with the expected name
#   leftover   the main process was killed, but its workers still hold the sockets
#   suspended  the main process is stopped by a signal
#
# The agent sets $server_name (the executable's name) and $server_pid_file, and defines server_error, a filter that
# extracts the error from the server's output. It must have the parameter pidfile.
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

# Sets $server_state, and $pid if there is a pid file.
read_server_state() {
  server_state=stopped
  read_pid_file "$server_pid_file" || return 0
  if server_main_alive; then
    server_state=running
    ! is_suspended "$pid" || server_state=suspended
  elif group_alive "$pid" "$server_name"; then
    server_state=leftover
  fi
}

server_main_alive() {
  read_process "$pid" && [ "$process_name" = "$server_name" ]
}

server_gone() {
  ! server_main_alive && group_gone "$pid" "$server_name"
}

# Prints a program's name as the kernel reports it: truncated to 15 characters.
process_name_of() {
  base=${1##*/}
  [ "${#base}" -le 15 ] || base=${base%"${base#???????????????}"}
  printf '%s' "$base"
}

# server_start COMMAND...: runs COMMAND, which must daemonise. If the server does not come up, sets $error_message and
# returns 1.
server_start() {
  # It is usually under /run, which is empty after boot.
  [ -d "${server_pid_file%/*}" ] || "$safe_file" mkdir "${server_pid_file%/*}" 2>/dev/null
  # HAProxy would start without its pid file, and then run unmanaged.
  pid_file_is_writable ||
    fail "$OCF_ERR_GENERIC" "cannot write the pid file $server_pid_file: check the free space, or set the parameter pidfile"
  server_output=$ocf_state_dir/$server_name-$ocf_instance.out
  # Error messages quote lines of the configuration.
  create_private "$server_output" 2>/dev/null && [ -w "$server_output" ] || server_output=/dev/null
  if ! "$@" </dev/null >"$server_output" 2>&1; then
    error_message=$(server_error <"$server_output")
    return 1
  fi
  limit_to_operation_timeout 5
  if ! wait_until $((cs + 100)) server_is_up; then
    error_message="$server_pid_file has no running pid, check the server's log: $(server_error <"$server_output")"
    return 1
  fi
  write_watch_file "$pid"
}

# Also removes a stale pid file.
pid_file_is_writable() {
  if is_own_file "$server_pid_file"; then
    echo >"$server_pid_file"
  else
    "$safe_file" replace "$server_pid_file" ''
  fi 2>/dev/null && remove_file "$server_pid_file"
}

server_is_up() {
  read_server_state
  [ "$server_state" = running ]
}

# Returns 1 if the server is already running. Kills workers orphaned by a dead main process.
server_start_needed() {
  read_server_state
  case $server_state in
    running)
      write_watch_file "$pid"
      return 1
      ;;
    suspended) fail "$OCF_ERR_GENERIC" "$server_name (pid $pid) is suspended by a signal: run 'kill -CONT $pid', or stop the resource first" ;;
    leftover) kill_leftover ;;
  esac
}

kill_leftover() {
  log_message "terminating the orphaned workers of $server_name (main process $pid has exited)"
  signal_group TERM "$pid"
  wait_until 100 server_gone || kill_group "$pid" ||
    fail "$OCF_ERR_GENERIC" "cannot kill the orphaned workers of $server_name (process group $pid)"
}

# server_stop SIGNAL: requests a graceful stop with SIGNAL, and waits 5 s for open requests, or as long as the node drains
# an address. Then sends SIGTERM, and SIGKILL 2 s later.
server_stop() {
  save_before_stop
  read_server_state
  # A suspended worker cannot finish its connections, so there is nothing to wait for.
  if [ "$server_state" = running ] && no_suspended_worker; then
    wait_until 100 main_handles_signal "$1"
    limit_to_operation_timeout "${OCF_RESKEY_CRM_meta_timeout:-20000}ms"
    now
    drain_deadline=$((now + cs))
    limit_to_operation_timeout 5
    if soft_stop "$1" "$cs" || wait_while_draining server_gone; then
      wait_while_draining responses_sent || :
    else
      log_message "$server_name still has connections: closing them"
      kill -s TERM "$pid" 2>/dev/null
      wait_until 200 server_gone
    fi
  fi
  if [ "$server_state" != stopped ] && ! server_gone; then
    kill -s KILL "$pid" 2>/dev/null
    kill_group "$pid" ||
      fail "$OCF_ERR_GENERIC" \
        "processes of group $pid of $server_name survived SIGKILL: inspect them with 'ps -eo pid,pgid,stat,wchan,args'"
  fi
  remove_file "$server_pid_file" || :
}

# wait_while_draining COMMAND...: waits for COMMAND to succeed, and returns 1 once the node drains no address. The
# address's drain_timeout ends a drain, and the scheduler adds it to this operation's timeout (docs/internals/handover.md).
wait_while_draining() {
  while find_drained_addresses; do
    ! "$@" || return 0
    now
    [ "$now" -lt "$drain_deadline" ] || break
    sleep 0.2
  done
  return 1
}

# Sets $drained_filter, which selects the drained connections in ss. Returns 1 if the node drains no address.
find_drained_addresses() {
  drained_filter=$({ ip -4 route show table 5405; ip -6 route show table 5405; } 2>/dev/null |
    awk '{ printf "%ssrc %s", (NR > 1 ? " or " : ""), ($2 ~ /:/ ? "[" $2 "]" : $2) }')
  [ -n "$drained_filter" ]
}

# The kernel keeps sending after the server has closed a socket, but not after a reboot.
responses_sent() {
  [ -z "$(ss -Htn state fin-wait-1 state last-ack state closing "$drained_filter" 2>/dev/null)" ]
}

# soft_stop SIGNAL CENTISECONDS: returns 1 on timeout. The signal is repeated every second, because HAProxy's main
# process can lose one that arrives just after it starts.
soft_stop() {
  now
  stop_deadline=$((now + $2))
  while [ "$now" -lt "$stop_deadline" ]; do
    kill -s "$1" "$pid" 2>/dev/null
    remaining_cs=$((stop_deadline - now))
    [ "$remaining_cs" -le 100 ] || remaining_cs=100
    ! wait_until "$remaining_cs" server_gone || return 0
  done
  return 1
}

# main_handles_signal SIGNAL: false until the main process has installed its handler. Until then SIGNAL would kill it.
main_handles_signal() {
  case $1 in
    HUP) handles_signal "$pid" 1 ;;
    QUIT) handles_signal "$pid" 3 ;;
    USR1) handles_signal "$pid" 10 ;;
    USR2) handles_signal "$pid" 12 ;;
    WINCH) handles_signal "$pid" 28 ;;
  esac
}

no_suspended_worker() {
  find_children "$pid"
  for worker in $children; do
    ! is_suspended "$worker" || return 1
  done
}

# server_reload SIGNAL: makes the main process start new workers, which take over the sockets while the old ones drain.
# Succeeds once a new worker exists; otherwise sets $error_message and returns 1.
server_reload() {
  # A server that is finishing an earlier reload may be rewriting its pid file.
  wait_until 50 server_runs || {
    error_message="$server_name is not running: start it instead"
    return 1
  }
  find_children "$pid"
  workers_before=$children
  limit_to_operation_timeout 10
  reload_timeout_cs=$cs
  wait_until 100 main_handles_signal "$1"
  kill -s "$1" "$pid"
  # A main process that has just started may miss the first signal, so send it again.
  wait_until $((reload_timeout_cs * 3 / 10)) has_new_worker ||
    { kill -s "$1" "$pid" && wait_until $((reload_timeout_cs * 7 / 10)) has_new_worker; } || {
    error_message="$server_name (pid $pid) started no new worker within $((reload_timeout_cs / 100)) s of SIG$1: check its log"
    return 1
  }
  write_watch_file "$pid"
}

server_runs() {
  read_server_state
  [ "$server_state" = running ]
}

has_new_worker() {
  find_children "$pid"
  for worker in $children; do
    case $workers_before in
      *" $worker "*) ;;
      *) return 0 ;;
    esac
  done
  return 1
}

# wait_for_backend COMMAND...: waits up to backend_wait for COMMAND to succeed. A timeout does not fail the start: that
# would ban the server from one node after another, and no proxy would be running when the backends return.
wait_for_backend() {
  limit_to_operation_timeout "$OCF_RESKEY_backend_wait"
  [ "$cs" -gt 0 ] || return 0
  wait_until "$cs" "$@" || log_message "no backend is up after $OCF_RESKEY_backend_wait s: starting anyway"
}

# --- live migration

# Migration starts the server on the target before stopping it on the source, so that connections survive the move of
# its address (docs/internals/handover.md). The stop that follows drains the open connections.
agent_migrate_to() {
  :
}

agent_migrate_from() {
  agent_start
}
