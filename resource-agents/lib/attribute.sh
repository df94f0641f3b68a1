# shellcheck shell=sh
# Publishes an agent's measurement as a node attribute, for use in rules. Does nothing outside a cluster.
#
# Uses the variables of lib/ocf.sh:
# shellcheck disable=SC2154

require_attribute_name() {
  case $1 in
    *[!A-Za-z0-9_.-]* | -*) fail_configured "parameter name: '$1' is not a valid attribute name" ;;
  esac
}

# set_attribute NAME VALUE DELAY: call at every monitor, because a delayed update is lost when the membership changes.
set_attribute() {
  have_command attrd_updater && in_cluster || return 0
  parse_centiseconds "$3"
  attrd_updater --name "$1" --update-both "$2" --delay "${cs}0ms" || log_message "cannot set the node attribute $1=$2"
}

delete_attribute() {
  have_command attrd_updater && in_cluster || return 0
  attrd_updater --name "$1" --delete || log_message "cannot delete the node attribute $1"
}
