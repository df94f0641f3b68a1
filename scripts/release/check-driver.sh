#!/bin/bash
# check-driver.sh DRIVER TOKEN_FILE ADDRESS FIRST SECOND: checks a provider's driver on two real servers.
#
# DRIVER is `hetzner`, or an absolute path on the servers. ADDRESS must be unused, because the script moves it. FIRST and
# SECOND are destinations for ssh, as root. Both servers need the package, but no cluster. This machine must be able to
# ping ADDRESS. The script adds the address to `lo` on one server at a time, and removes it at the end.
#
# QUORATE_ENDPOINT and QUORATE_METADATA_URL are passed to the driver. SSH replaces the command `ssh`, and DRIVER_USER the
# account `quorate-driver`.
# Exit code: 0 if all checks pass, 1 otherwise, 64 for a usage error.
set -uo pipefail

if [ $# -ne 5 ] || [ ! -r "$2" ]; then
  echo "usage: check-driver.sh DRIVER TOKEN_FILE ADDRESS FIRST SECOND" >&2
  exit 64
fi
driver=$1 token=$(cat "$2") address=$3 servers=("$4" "$5") failures=0
[[ $driver == /* ]] || driver=/usr/lib/quorate/provider-drivers/$driver
SWITCH_SECONDS=60 EXIT_REFUSED=2 EXIT_UNSUPPORTED=3

# remote SERVER COMMAND...
remote() { ${SSH:-ssh} "$1" "$(printf '%q ' "${@:2}")"; }

# call SERVER OPERATION [ADDRESS [TOKEN]]: runs the driver as the daemon does (docs/reference/provider-drivers.md).
call() {
  local seconds=8
  [ "$2" != assign ] || seconds=30
  remote "$1" timeout $seconds runuser -u "${DRIVER_USER:-quorate-driver}" -- env -i LC_ALL=C HOME=/nonexistent \
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin QUORATE_NODE="$(remote "$1" hostname </dev/null)" \
    QUORATE_ENDPOINT="${QUORATE_ENDPOINT:-}" QUORATE_METADATA_URL="${QUORATE_METADATA_URL:-}" \
    "$driver" "$2" "${3:-$address}" <<<"${4:-$token}"
}

# check DESCRIPTION COMMAND...
check() {
  local began=$SECONDS output
  if output=$("${@:2}" 2>&1); then
    echo "ok      $1 ($((SECONDS - began)) s)"
  else
    echo "FAILED  $1${output:+: $output}"
    failures=$((failures + 1))
  fi
}

eventually() {
  local end=$((SECONDS + SWITCH_SECONDS))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { "$@"; return; }
    sleep 1
  done
}

prints() {
  local output
  output=$("${@:2}") || return
  [ "$output" = "$1" ] || { echo "it printed '$output'"; return 1; }
}

is_refused() { "$@"; [ $? = $EXIT_REFUSED ]; }
implements() { call "${servers[0]}" "$1" >/dev/null 2>&1; [ $? != $EXIT_UNSUPPORTED ]; }
remove_address() { for each in "${servers[@]}"; do remote "$each" ip address flush dev lo to "$address" </dev/null; done; }

# check_move TARGET OTHER
check_move() {
  remove_address
  remote "$1" ip address add "$address" dev lo </dev/null
  check "assign on $1" call "$1" assign
  check "$1 answers at $address" eventually ping -c 1 -W 1 "$address"
  if $has_owner; then check "owner on $1 is self" eventually prints self call "$1" owner; fi
  if $has_owner && $has_ready; then check "owner on $2 names $1" prints "server $(call "$1" ready)" call "$2" owner; fi
  check "assign on $1 once more" call "$1" assign
}

has_owner=true has_ready=true
implements owner || { has_owner=false; echo "skipped the driver lacks owner"; }
implements ready || { has_ready=false; echo "skipped the driver lacks ready"; }
if $has_ready; then
  for server in "${servers[@]}"; do check "ready on $server" call "$server" ready; done
  check "the servers have different ids" [ "$(call "${servers[0]}" ready)" != "$(call "${servers[1]}" ready)" ]
fi
check "an unknown address is refused" is_refused call "${servers[0]}" assign 198.19.255.1
[ -z "$token" ] || check "a wrong token is refused" is_refused call "${servers[0]}" assign "$address" "${token//?/0}"
if [ $failures = 0 ]; then
  trap remove_address EXIT
  check_move "${servers[0]}" "${servers[1]}"
  check_move "${servers[1]}" "${servers[0]}"
  check_move "${servers[0]}" "${servers[1]}"
fi
[ $failures = 0 ]
