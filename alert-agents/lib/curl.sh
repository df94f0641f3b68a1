# shellcheck shell=sh
# The exit code for a message that the receiver has refused for good. Neither curl nor sendmail uses it.
EXIT_REFUSED=110

# refused REASON: ends the agent, and tells the daemon not to let this message hold back later ones.
refused() {
  printf '%s\n' "$1" >&2
  exit "$EXIT_REFUSED"
}

# run_curl OPTION...: runs curl with further options from descriptor 3. Every user can read a program's arguments, so
# URLs, recipients and passwords must come that way.
run_curl() {
  command -v curl >/dev/null || {
    echo "curl is not installed" >&2
    return 1
  }
  curl --disable --silent --show-error --globoff --connect-timeout 10 --max-time 20 --config /dev/fd/3 "$@"
}

# curl_option NAME VALUE: prints a line for descriptor 3 of run_curl.
curl_option() {
  printf '%s = "%s"\n' "$1" "$(printf %s "$2" | tr -d '\n\r' | sed 's/["\\]/\\&/g')"
}

# header_text TEXT: prints the text as one line of ASCII, so that it can neither add a header nor break one.
header_text() {
  printf %s "$1" | LC_ALL=C tr '[:cntrl:]' ' ' | LC_ALL=C tr -s '\200-\377' '?'
}
