#!/bin/bash
# apt-install.sh PACKAGE...: installs Debian packages without starting their services or leaving them enabled.
# Services that were enabled before stay enabled. Needs root.
set -euo pipefail

policy=/usr/sbin/policy-rc.d
saved_policy=$policy.before-quorate
marker='# Temporary file of the Quorate set-up script.'

# Links that enable a systemd unit of any type. A link to /dev/null masks a unit instead.
systemd_links() {
  [ ! -d /etc/systemd ] || find /etc/systemd -type l ! -lname /dev/null | sort
}

# Names rather than links, because installing a service can renumber the links of others.
sysv_services() {
  find /etc -maxdepth 2 -path '/etc/rc[S2-5].d/S[0-9][0-9]*' -printf '%f\n' | cut -c 4- | sort -u
}

# Maintainer scripts ask policy-rc.d before they start a service; 101 means "forbidden".
forbid_starts() {
  restore_policy # in case an earlier run was killed
  if [ -e "$policy" ] || [ -L "$policy" ]; then mv "$policy" "$saved_policy"; fi
  printf '#!/bin/sh\n%s\nexit 101\n' "$marker" >"$policy"
  chmod 755 "$policy"
}

restore_policy() {
  if grep -qsxF "$marker" "$policy"; then rm "$policy"; fi
  if [ -e "$saved_policy" ] || [ -L "$saved_policy" ]; then mv "$saved_policy" "$policy"; fi
}

disable_new_services() {
  local service link
  comm -13 <(echo "$links_before") <(systemd_links) | xargs -r -d '\n' rm
  # Not `update-rc.d disable`: it would also disable a systemd unit of the same name that was enabled before.
  for service in $(comm -13 <(echo "$services_before") <(sysv_services)); do
    for link in /etc/rc[S2-5].d/S[0-9][0-9]"$service"; do mv "$link" "${link%/*}/K01$service"; done
  done
  [ ! -d /run/systemd/system ] || systemctl daemon-reload
}

apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends --no-remove "$@" >/dev/null
}

# Concurrent runs would restore each other's policy too early.
exec 9</usr/sbin
flock 9

links_before=$(systemd_links)
services_before=$(sysv_services)
trap 'restore_policy; disable_new_services' EXIT
# With a trap, bash waits for apt before it exits, so the clean-up sees everything that apt did.
trap 'exit 1' HUP INT TERM
forbid_starts
# The first attempt fails when the package lists are missing or stale.
apt_install "$@" 2>/dev/null || {
  apt-get update -q >/dev/null || true
  apt_install "$@"
}
