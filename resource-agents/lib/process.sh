# shellcheck shell=sh
# Process inspection through /proc, and signalling of process groups.
#
# The kernel reuses pids, so a process is only accepted as ours if its name or start time matches. Zombies count as
# gone: they hold no sockets and run no code, and may never be reaped.
#
# The agents use the variables set here:
# shellcheck disable=SC2034

# read_process PID: sets $process_name (at most 15 characters), $process_state, $process_parent, $process_group and
# $process_start. Returns 1 if the process is gone.
read_process() {
  case $1 in
    '' | *[!0-9]*) return 1 ;;
  esac
  { IFS= read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  process_name=${stat#*\(}
  process_name=${process_name%\)*}
  # After the name: state ppid pgrp session ...; the start time is field 22 of the line, the 20th of these (proc(5)).
  # shellcheck disable=SC2086
  set -- ${stat##*\) }
  process_state=$1 process_parent=$2 process_group=$3 process_start=${20}
  case $1 in
    Z | X) return 1 ;;
  esac
}

# is_suspended PID: true if the process is stopped by SIGSTOP or a debugger.
is_suspended() {
  read_process "$1" && { [ "$process_state" = T ] || [ "$process_state" = t ]; }
}

# handles_signal PID NUMBER: true if the process catches or blocks the signal, and so would survive it (proc(5)).
handles_signal() {
  # A mask has 64 bits or more, which overflows the shell's signed arithmetic. Extract only the signal's hex digit.
  signal_digits=$(awk -v offset=$((($2 - 1) / 4)) \
    '/^Sig(Blk|Cgt):/ { print substr($2, length($2) - offset, 1) }' "/proc/$1/status" 2>/dev/null)
  for signal_digit in $signal_digits; do
    [ $((0x$signal_digit >> (($2 - 1) % 4) & 1)) = 0 ] || return 0
  done
  return 1
}

# read_pid_file FILE: sets $pid. Returns 1 if the file is missing or invalid.
read_pid_file() {
  pid=
  [ -f "$1" ] && { read -r pid <"$1" || [ -n "$pid" ]; } 2>/dev/null || return 1
  case $pid in
    '' | *[!0-9]* | 0 | 1) return 1 ;;
  esac
}

# group_alive GROUP [NAME]: true if the process group has a live process, optionally with that name.
group_alive() {
  kill -s 0 -- "-$1" 2>/dev/null || return 1
  for entry in /proc/[0-9]*/stat; do
    entry=${entry#/proc/}
    read_process "${entry%/stat}" || continue
    [ "$process_group" = "$1" ] && [ "${2:-$process_name}" = "$process_name" ] && return 0
  done
  return 1
}

group_gone() {
  ! group_alive "$@"
}

# find_children PID: sets $children to the child pids, each surrounded by spaces.
find_children() {
  children=' '
  find_candidates "$1"
  for entry in $candidates; do
    entry=${entry#/proc/}
    read_process "$entry" || continue
    [ "$process_parent" != "$1" ] || children="$children$entry "
  done
}

# find_candidates PID: sets $candidates to the processes that may be children of PID. Most kernels list each thread's
# children (CONFIG_PROC_CHILDREN). Otherwise all processes have to be scanned.
find_candidates() {
  candidates='/proc/[0-9]*'
  [ -e "/proc/$1/task/$1/children" ] || return 0
  candidates=
  for entry in "/proc/$1"/task/*/children; do
    thread_children=
    { read -r thread_children <"$entry"; } 2>/dev/null
    candidates="$candidates $thread_children"
  done
}

# signal_group SIGNAL GROUP
signal_group() {
  kill -s "$1" -- "-$2" 2>/dev/null || :
}

# kill_group GROUP: sends SIGKILL. Returns 1 if a process remains after 5 s, for example one blocked on a dead disk.
kill_group() {
  signal_group KILL "$1"
  wait_until 500 group_gone "$1"
}
