# shellcheck shell=sh
# The monitor and ready actions of haproxy, nginx and httpd.
#
# A monitor fails only if a restart or a failover could help. Everything else is a warning, which degrades the resource.
#
# The agent has the parameters url and unit, and defines:
#   has_backends        true if the active configuration passes requests to other servers
#   list_certificates   a filter that prints the certificate files or directories of a configuration
# It may redefine check_server, check_paths and server_has_served.
#
# Variables are shared with the agent and the other libraries:
# shellcheck disable=SC2034,SC2154

CERTIFICATE_WARNING_DAYS=14

# --- monitor

# Fails the action if the server is not working. Otherwise the caller must end with exit_with_warnings.
monitor_server() {
  read_check_level 20
  server_monitor
  find_active_copy
  check_health
  [ -n "$warnings" ] || is_probe || save_if_served
  watch_configuration
  # No later result would replace a probe's warning.
  ! is_probe || exit "$OCF_SUCCESS"
  ports_are_exclusive || add_warning "$error_message"
  check_unit "$OCF_RESKEY_unit"
}

check_health() {
  responsive=false
  check_server
  [ -z "$OCF_RESKEY_url" ] || [ "$level" -lt 10 ] || check_url
}

# Checks the server without involving its backends, and sets $responsive to true if it responds.
check_server() {
  :
}

# An additional condition for the active configuration to become the last good one.
server_has_served() {
  :
}

save_if_served() {
  ! has_unsaved_configuration || ! server_has_served || save_last_good
}

# Called by stop, for a resource that has no monitor or is stopped before its next one.
save_before_stop() {
  server_runs && has_unsaved_configuration || return 0
  (level=20 && check_health && [ -z "$warnings" ] && save_if_served) 2>/dev/null || :
}

# read_check_level DEFAULT: sets $level to the monitor depth, OCF_CHECK_LEVEL.
read_check_level() {
  level=${OCF_CHECK_LEVEL:-$1}
  is_integer "$level" || fail_configured "OCF_CHECK_LEVEL: '$level' is not 0, 10 or 20"
}

# Level 10 accepts any response; level 20 needs a status below 400. A proxy is not to blame for its backends: restarting
# it would ban it from one node after another, and no proxy would be running when the backends return.
check_url() {
  request_url
  case $response in
    [123]??) return 0 ;;
    [0-9]*) problem="returned status $response" ;;
    refused) problem="does not accept connections" ;;
    timeout) problem="did not respond within 1 s" ;;
    *) problem="gave no valid response" ;;
  esac
  case $response in
    [0-9]*) [ "$level" -ge 20 ] || return 0 ;;
  esac
  backends_are_at_fault || fail "$OCF_ERR_GENERIC" "$server_name (pid $pid) is running, but $OCF_RESKEY_url $problem"
  add_warning "$server_name is working, but $OCF_RESKEY_url $problem: check the backends"
}

backends_are_at_fault() {
  case $response in
    50[234]) return 0 ;;
    refused) return 1 ;;
  esac
  has_backends || return 1
  [ "$response" = timeout ] && [ "$responsive" = false ] || return 0
  # A proxy rejects this request by itself (RFC 9112, section 6.3), unless it hangs.
  request_url Content-Length invalid
  [ "$response" != timeout ] && [ "$response" != refused ]
}

# request_url [HEADER VALUE]: sets $response to the HTTP status, or to refused, timeout or invalid.
request_url() {
  if have_command curl; then
    response=$(curl -gs -m 1 -o /dev/null -w '%{http_code}' ${1:+--http1.1 -H "$1: $2"} "$OCF_RESKEY_url")
  else
    response=$("$ocf_nodejs" -e 'const [, url, name, value] = process.argv;
      setTimeout(() => process.exit(28), 1000);
      require(url.split(":")[0])
        .get(url, { headers: name ? { [name]: value } : {} }, (r) => { console.log(r.statusCode); process.exit() })
        .on("error", (error) => process.exit(error.syscall === "connect" ? 7 : 1))' "$OCF_RESKEY_url" "$@" 2>/dev/null)
  fi
  # The exit codes are those of curl(1).
  case $? in
    0) ;;
    7) response=refused ;;
    28) response=timeout ;;
    *) response=invalid ;;
  esac
}

url_is_served() {
  request_url
  case $response in
    [123]??) ;;
    *) return 1 ;;
  esac
}

# --- ready

# Predicts the outcome of start_with_fallback.
server_ready() {
  read_server_state
  ! is_proposed || check_proposal
  if is_candidate; then
    could_start "$OCF_RESKEY_conf" || fail "$OCF_ERR_GENERIC" "$error_message"
    return 0
  fi
  usable_conf=$OCF_RESKEY_conf
  if ! could_start "$usable_conf" || was_rejected; then
    conf_error=$error_message usable_conf=$good_conf
    { [ -s "$good_conf" ] && could_start "$good_conf"; } || fail "$OCF_ERR_GENERIC" "$conf_error"
    add_warning "$conf_error; only the last good configuration works"
  fi
  check_certificates "$usable_conf"
  check_unit "$OCF_RESKEY_unit"
  exit_with_warnings
}

# A new service must not depend on the last good configuration, or compete with a systemd unit after the next boot.
check_proposal() {
  check_unit "$OCF_RESKEY_unit"
  [ -z "$warnings" ] || fail "$OCF_ERR_GENERIC" "$warnings"
  could_start "$OCF_RESKEY_conf" && could_serve_addresses "$OCF_RESKEY_conf" && return 0
  fail "$OCF_ERR_GENERIC" "$error_message"
}

could_start() {
  check_configuration "$1" && check_paths "$1" || return 1
  ! ports_are_free "$1" || return 0
  # A start may be running at the same time, and a server listens before it writes its pid file.
  wait_until 100 server_runs
  ports_are_free "$1"
}

# check_paths FILE: checks the paths that a start from FILE needs, but that the server's own test ignores. On failure,
# sets $error_message and returns 1.
check_paths() {
  :
}

# could_create FILE: false, with $error_message, unless FILE and its missing directories could be created.
could_create() {
  parent=$(dirname "$1")
  until [ -e "$parent" ]; do parent=$(dirname "$parent"); done
  [ -d "$parent" ] && [ -w "$parent" ] && return 0
  error_message="cannot create $1: $parent is not a writable directory"
  return 1
}

# A rejection counts only if there is an alternative: its cause may have passed, and only a start would tell.
was_rejected() {
  [ -s "$good_conf" ] && conf_equals "$rejected_conf" && ! files_equal "$rejected_conf" "$good_conf" &&
    load_state rejection && error_message=$state_value
}

# check_certificates FILE: warns about the certificate that expires first. One Node.js process reads them all, which is
# cheaper than running openssl for each.
check_certificates() {
  certificates=$(print_configuration "$1" | list_certificates)
  [ -n "$certificates" ] || return 0
  expiry=$(printf '%s\n' "$certificates" |
    "$ocf_nodejs" "${self%/*}/lib/certificate-expiry.mjs" "$CERTIFICATE_WARNING_DAYS")
  [ -z "$expiry" ] || add_warning "$expiry"
}
