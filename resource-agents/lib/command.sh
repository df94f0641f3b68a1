# shellcheck shell=sh
# Prepares to run an administrator's command as a given user.
#
# Variables are shared with lib/ocf.sh and the agent:
# shellcheck disable=SC2034,SC2154

# select_user USERS: USERS is a list of `USER[:GROUP]`, of which the first existing user is chosen. Sets $as_user to the
# words to put before the command, which are empty for the agent's own user. Returns 1 if none of the users exists.
select_user() {
  as_user=
  [ -n "$1" ] || return 0
  for candidate in $1; do
    # Looking up root would cost a process in every monitor.
    [ "$candidate" != root ] || return 0
    IFS=: read -r user_name _ user_id group _ user_home _ <<END
$(getent passwd -- "${candidate%%:*}")
END
    [ -n "$user_name" ] || continue
    case $candidate in
      *:*) group=${candidate#*:} ;;
    esac
    as_user="setpriv --reuid $user_id --regid $group --init-groups env USER=$user_name LOGNAME=$user_name HOME=$user_home"
    return 0
  done
  return 1
}

# is_safe_command COMMAND: after select_user, returns 1 if the command would run as root and another user can replace
# its program, or the script that it passes to an interpreter. Sets $program to that file.
is_safe_command() {
  [ -z "$as_user" ] || [ "$user_id" = 0 ] || return 0
  read -r program script _ <<END
$1
END
  is_safe_program || return 1
  case ${program##*/} in
    sh | bash | dash | perl | python*) program=$script ;;
    *) return 0 ;;
  esac
  is_safe_program
}

is_safe_program() {
  program=${program#[\"\']}
  program=${program%[\"\']}
  case $program in
    /*) "$safe_file" trusted "$program" 2>/dev/null ;;
  esac
}
