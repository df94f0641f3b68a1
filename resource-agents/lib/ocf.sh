# shellcheck shell=sh
# The OCF 1.1 interface shared by the agents in shell: exit codes, messages, parameters, metadata and action dispatch.
#
# An agent sources this file, describes itself in three functions and ends with `ocf_main "$@"`:
#   about          calls: agent NAME SHORTDESC LONGDESC
#   parameters     calls, for each parameter: param NAME TYPE DEFAULT FLAGS SHORTDESC [LONGDESC]
#   actions        calls, for each action: action NAME TIMEOUT [INTERVAL]
#
# Each action is a function:
#   required       agent_validate agent_start agent_stop agent_monitor
#   optional       agent_reload agent_promote agent_demote agent_notify
#
# The meta-data action prints the parameter table. Every other action validates against it and fills in defaults, so
# each OCF_RESKEY_name is then either empty or of the declared type. Descriptions go into the XML unescaped: write &lt;
# and &amp;.
#
# Never: fork unnecessarily. Start time adds to every outage, so functions return results in global variables rather
# than through $( ).
#
# The agents set $self and use the variables defined here:
# shellcheck disable=SC2034,SC2154

export LC_ALL=C
umask go-w
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin

OCF_SUCCESS=0
OCF_ERR_GENERIC=1
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_PERM=4
OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7
OCF_RUNNING_PROMOTED=8

ocf_instance=${OCF_RESOURCE_INSTANCE:-default}
ocf_state_dir=${HA_RSCTMP:-/run/quorate/agents}

# log_message TEXT: writes a line to the log without failing the action.
log_message() {
  printf '%s: %s\n' "$ocf_instance" "$1" >&2
}

# fail EXIT-CODE MESSAGE: exits with an exit reason. Do not call it inside $( ), where only the subshell would exit.
fail() {
  printf 'ocf_exit_reason:%s\n' "$2" >&2
  exit "$1"
}

# fail_configured MESSAGE: the parameters are invalid on every node. Such a resource cannot have started, so stop
# succeeds: a failed stop would get the node fenced for a typo.
fail_configured() {
  if [ "$ocf_action" = stop ]; then
    log_message "nothing to stop: $1"
    exit "$OCF_SUCCESS"
  fi
  fail "$OCF_ERR_CONFIGURED" "$1"
}

# --- parameters

# param NAME TYPE DEFAULT FLAGS SHORTDESC [LONGDESC]
# TYPE: string, boolean, or time (seconds: `1.5`, `2s`, `300ms`).
# FLAGS: a comma-separated list of unique and reloadable; `-` for none.
param() {
  if [ "$ocf_action" = meta-data ]; then
    param_xml "$1" "$2" "$3" "$4" "$5" "${6:-$5}"
  else
    param_value "$1" "$2" "$3"
  fi
}

param_value() {
  eval "value=\${OCF_RESKEY_$1:-\$3}"
  [ -z "$value" ] || check_type "$2" || reject_value "$1" "$3"
  eval "OCF_RESKEY_$1=\$value"
}

# check_type TYPE: validates $value and normalises booleans to `true` or `false`. Sets $expected for the error message.
check_type() {
  case $1 in
    boolean)
      expected="true or false"
      case $value in
        true | TRUE | True | yes | YES | Yes | on | ON | On | y | Y | 1) value=true ;;
        false | FALSE | False | no | NO | No | off | OFF | Off | n | N | 0) value=false ;;
        *) return 1 ;;
      esac
      ;;
    time)
      expected="a time in seconds, as in 5, 0.5, 5s or 500ms"
      parse_centiseconds "$value"
      ;;
  esac
}

# reject_value NAME DEFAULT: fails the action, except for stop, which must work even with an invalid parameter.
reject_value() {
  [ "$ocf_action" = stop ] || fail_configured "parameter $1: '$value' is not $expected"
  log_message "parameter $1: '$value' is not $expected; stopping as if it were not set"
  value=$2
}

# parse_centiseconds TIME: sets $cs to TIME in hundredths of a second. Returns 1 if TIME is invalid.
parse_centiseconds() {
  case $1 in
    *ms)
      is_integer "${1%ms}" || return 1
      cs=$((${1%ms} / 10))
      return 0
      ;;
  esac
  whole=${1%s}
  hundredths=00
  case $whole in
    *.*)
      hundredths=${whole#*.}00
      whole=${whole%%.*}
      is_integer "1$hundredths" || return 1
      hundredths=${hundredths%"${hundredths#??}"}
      ;;
  esac
  is_integer "$whole" || return 1
  cs=$((whole * 100 + 1$hundredths - 100))
}

# Accepts non-negative integers that are safe in shell arithmetic: no leading zero (octal), at most nine digits.
is_integer() {
  case $1 in
    '' | *[!0-9]* | 0?*) return 1 ;;
  esac
  [ "${#1}" -le 9 ]
}

# --- meta-data

agent() {
  cat <<EOF
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
  <!-- What OCF 1.1 adds to that DTD of OCF 1.0. -->
  <!ATTLIST parameter reloadable (1|0) "0">
  <!ATTLIST action name CDATA #REQUIRED>
]>
<resource-agent name="$1" version="1.0">
<version>1.1</version>
<longdesc lang="en">$3</longdesc>
<shortdesc lang="en">$2</shortdesc>
EOF
}

param_xml() {
  flags=
  for flag in unique reloadable; do
    case $4 in
      *"$flag"*) flags="$flags $flag=\"1\"" ;;
    esac
  done
  default=
  [ -z "$3" ] || default=" default=\"$3\""
  cat <<EOF
<parameter name="$1"$flags>
<longdesc lang="en">$6</longdesc>
<shortdesc lang="en">$5</shortdesc>
<content type="$2"$default/>
</parameter>
EOF
}

# action NAME TIMEOUT [INTERVAL]: both times are in seconds.
action() {
  printf '<action name="%s" timeout="%ss"%s/>\n' "$1" "$2" "${3:+ interval=\"${3}s\" depth=\"0\"}"
}

meta_data() {
  # shellcheck disable=SC2016 # documented defaults show the variable names, not their values
  ocf_state_dir='$HA_RSCTMP' ocf_instance='$OCF_RESOURCE_INSTANCE'
  about
  echo '<parameters>'
  parameters
  echo '</parameters>'
  echo '<actions>'
  actions
  action meta-data 5
  action validate-all 5
  echo '</actions>'
  echo '</resource-agent>'
}

# --- files

make_state_dir() {
  [ -d "$ocf_state_dir" ] || mkdir -p "$ocf_state_dir" 2>/dev/null ||
    fail "$OCF_ERR_PERM" \
      "cannot create $ocf_state_dir (HA_RSCTMP): run as root, or set HA_RSCTMP to a writable directory"
}

# Paths from parameters may be in another user's directory, so they are only written through this program.
safe_file=${self%/*}/lib/safe-file

# is_own_file FILE: true if FILE is in the state directory, where no other user can plant a link.
is_own_file() {
  [ "${1%/*}" = "$ocf_state_dir" ]
}

remove_file() {
  if is_own_file "$1"; then rm -f "$1"; else "$safe_file" remove "$1"; fi
}

# replace_file FILE TEXT: replaces the content atomically. Returns 1 if FILE cannot be written.
replace_file() {
  if is_own_file "$1"; then
    printf '%s\n' "$2" 2>/dev/null >"$1.new" && mv -f "$1.new" "$1"
  else
    "$safe_file" replace "$1" "$2"
  fi
}

# True if a cluster runs the agent, false if it is run manually.
in_cluster() {
  [ -n "${QUORATE_SOCKET:-}${OCF_RESKEY_CRM_meta_timeout:-}" ]
}

# set_promotion_score [SCORE]: sets this instance's promotion score, or deletes it. Does nothing outside a cluster.
set_promotion_score() {
  have_command crm_attribute && in_cluster || return 0
  if [ -n "${1:-}" ]; then
    crm_attribute --promotion --update "$1"
  else
    crm_attribute --promotion --delete
  fi || log_message "cannot update the promotion score"
}

# --- dispatch

have_command() {
  command -v "$1" >/dev/null 2>&1
}

exit_unimplemented() {
  [ -z "$1" ] || log_message "this agent does not support the action '$1'"
  optional_actions=
  for action in promote demote notify; do
    ! have_command "agent_$action" || optional_actions="$optional_actions|$action"
  done
  ! have_command agent_reload || optional_actions="$optional_actions|reload|reload-agent"
  echo "usage: ${0##*/} start|stop|monitor|meta-data|validate-all$optional_actions" >&2
  exit "$OCF_ERR_UNIMPLEMENTED"
}

ocf_main() {
  ocf_action=${1:-}
  case $ocf_action in
    meta-data)
      meta_data
      exit "$OCF_SUCCESS"
      ;;
    start | stop | monitor | validate-all) ;;
    reload | reload-agent) have_command agent_reload || exit_unimplemented "$ocf_action" ;;
    promote | demote | notify) have_command "agent_$ocf_action" || exit_unimplemented "$ocf_action" ;;
    *) exit_unimplemented "$ocf_action" ;;
  esac
  case $ocf_instance in
    */*) fail_configured "OCF_RESOURCE_INSTANCE: '$ocf_instance' must not contain '/': it becomes part of a file name" ;;
  esac
  parameters
  case $ocf_action in
    start)
      agent_validate
      make_state_dir
      agent_start
      ;;
    validate-all) agent_validate ;;
    reload | reload-agent)
      agent_validate
      agent_reload
      ;;
    *) "agent_$ocf_action" ;;
  esac
}
