# shellcheck shell=sh
# Detects a systemd unit that competes with the cluster for a service. Debian enables and starts such a unit when the
# package is installed.
# The monitor of the servers follows the same rules (src/agents/builtin/servers/competitors.ts).
#
# Reads systemd's files instead of running systemctl, which would block the monitor whenever systemd is busy.

# unit_parameter DEFAULT [REMARK [FLAGS]]
unit_parameter() {
  param unit string "$1" "${3:-reloadable}" "Competing systemd unit" \
    "The systemd unit that would run the same service outside the cluster. The resource is reported as degraded while
that unit is enabled or active. Set this to 'none' if the unit runs a separate instance on purpose.${2:+ $2}"
}

# check_unit UNIT: adds a warning if UNIT is enabled or active.
check_unit() {
  # The directory exists if systemd is running (sd_booted(3)).
  [ "$1" != none ] && [ -d /run/systemd/system ] || return 0
  unit=${1%.service}.service unit_state=
  for link in /etc/systemd/system/*.wants/"$unit" /etc/systemd/system/*.requires/"$unit"; do
    # A masked unit is a link to /dev/null.
    [ ! -L "$link" ] || [ -c "/etc/systemd/system/$unit" ] || unit_state=enabled
  done
  [ ! -L "/run/systemd/units/invocation:$unit" ] || unit_state="${unit_state:+$unit_state and }active"
  [ -z "$unit_state" ] ||
    add_warning "$unit is $unit_state, but the cluster manages this service: run 'systemctl disable --now $unit'"
}
