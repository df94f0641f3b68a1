# shellcheck shell=sh
# The sender of a mail, and its delivery with curl. Needs curl.sh.

# mailbox_address MAILBOX: prints the address of `ADDRESS` or `NAME <ADDRESS>`. Fails if it is neither.
mailbox_address() {
  bare=$(printf %s "$1" | LC_ALL=C tr '[:cntrl:]' ' ' | LC_ALL=C sed -E 's/^.*<([^<>]*)> *$/\1/; s/^ +| +$//g')
  case $bare in
    "" | *[\ \<\>]*)
      echo "the sender must look like cluster@example.com or 'Cluster <cluster@example.com>': correct --sender" >&2
      return 1
      ;;
  esac
  printf %s "$bare"
}

# format_mailbox MAILBOX ADDRESS: prints the value of the header From (RFC 5322, section 3.4).
format_mailbox() (
  export LC_ALL=C
  name=$(printf %s "$1" | tr '[:cntrl:]' ' ' | sed -E '/</!d; s/ *<[^<>]*> *$//; s/^ +//; /^".*"$/ { s/^"|"$//g; s/\\(.)/\1/g; }')
  case $name in
    "") printf %s "$2" ;;
    *[!\ -~]*) printf '%s <%s>' "$(encode_words "$name")" "$2" ;;
    *[!A-Za-z0-9\ =?+/_-]*) printf '"%s" <%s>' "$(printf %s "$name" | sed 's/["\\]/\\&/g')" "$2" ;;
    *) printf '%s <%s>' "$name" "$2" ;;
  esac
)

# encode_words TEXT: prints UTF-8 as encoded words, which must be short and hold whole characters (RFC 2047).
encode_words() {
  separator=
  printf '%s\n' "$1" | grep -aoE ".{1,36}[$(printf '\200-\277')]{0,3}" | while IFS= read -r part; do
    printf '%b=?UTF-8?B?%s?=' "$separator" "$(printf %s "$part" | base64)"
    separator='\n '
  done
}

# greeting_name: prints the full name of this host, or else one of its addresses (RFC 5321, section 4.1.4).
greeting_name() {
  host=$(uname -n)
  # The lookup can ask a name server, which may be part of the outage.
  case $host in *.*) ;; *) host=$(timeout 3 hostname --fqdn 2>/dev/null) ;; esac
  case $host in
    localhost | localhost.*) ;;
    *.*) echo "$host" && return ;;
  esac
  host=$(hostname --all-ip-addresses 2>/dev/null | cut -d ' ' -f 1)
  case $host in
    "") uname -n ;;
    *:*) echo "[IPv6:$host]" ;;
    *) echo "[$host]" ;;
  esac
}

# smtp_options SERVER SENDER RECIPIENTS: prints the options for run_curl.
smtp_options() {
  # On port 465, TLS begins before SMTP does (RFC 8314). curl greets with the path of the URL.
  case $1 in *:465 | *:465/*) scheme=smtps ;; *) scheme=smtp ;; esac
  case $1 in */*) curl_option url "$scheme://$1" ;; *) curl_option url "$scheme://$1/$(greeting_name)" ;; esac
  curl_option mail-from "$2"
  for recipient in $3; do curl_option mail-rcpt "$recipient"; done
  [ -z "${smtp_user:-}" ] || curl_option user "$smtp_user:${password:-}"
}

# converse OPTIONS MESSAGE CURL-OPTION...: prints curl's trace, which includes the login and must not be shown.
converse() {
  options=$1 mail=$2
  shift 2
  printf '%s\n' "$mail" | sed 's/$/\r/' | run_curl --verbose --upload-file - "$@" 2>&1 3<<END
$options
END
}

# send_by_smtp SERVER SENDER RECIPIENTS MESSAGE: delivers the message, and ends the agent.
send_by_smtp() {
  options=$(smtp_options "$1" "$2" "$3")
  # curl also takes a login in the form USER:PASSWORD@HOST.
  case ${smtp_user:+@}$1 in *@*) tls=--ssl-reqd ;; *) tls="--ssl --insecure" ;; esac
  rc=0
  # shellcheck disable=SC2086
  trace=$(converse "$options" "$4" $tls) || rc=$?
  # 35 is a failed handshake. Without a login, a mail in the clear is better than none.
  if [ "$rc" = 35 ] && [ "$tls" != --ssl-reqd ]; then
    rc=0
    trace=$(converse "$options" "$4" --insecure) || rc=$?
  fi
  [ "$rc" != 0 ] || exit 0
  # curl's own error lacks the server's reason. 221 is the reply to QUIT.
  reply=$(printf '%s\n' "$trace" | tr -d '\r' | sed -n '/^< 221/d; s/^< \([0-9]\{3\}\)/\1/p' | tail -n 1)
  case $reply in
    5*) refused "the mail server refused the message: $reply" ;;
    4*) printf 'the mail server answered: %s\n' "$reply" >&2 ;;
    *) printf '%s\n' "$trace" | grep -a '^curl[: ]' | head -n 1 >&2 ;;
  esac
  exit "$rc"
}
