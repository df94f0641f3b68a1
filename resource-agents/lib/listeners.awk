# Compares listening sockets, for ports.sh. Reads the output of `ss -Hltn`. The variable `mode` selects the result:
#   running       "ADDRESS:PORT PID" of a foreign socket that takes connections from an own one (needs `ss -p`)
#   configured    the same for a foreign socket that overlaps a listener in the environment variable WANTED
#   candidates    like configured, but any socket counts as foreign
# `own` lists the server's pids. PID is 0 if the owner is not visible.
#
# As in the output of ss, the address * stands for both IPv4 and IPv6, 0.0.0.0 for IPv4 and [::] for IPv6.

{
  split_endpoint($4)
  endpoints[NR] = $4
  addresses[NR] = address
  ports[NR] = port
  on_port[port] = on_port[port] " " NR
  owners[NR] = 0
  for (rest = $0; match(rest, /pid=[0-9]+/); rest = substr(rest, RSTART + RLENGTH)) {
    owners[NR] = substr(rest, RSTART + 4, RLENGTH - 4)
    if (index(own " ", " " owners[NR] " ")) is_own[NR] = 1
  }
}

END {
  if (mode == "running") compare_sockets()
  else compare_with_configuration()
}

function compare_sockets(   i, j, k, count, others) {
  for (i = 1; i <= NR; i++) {
    count = split(on_port[ports[i]], others, " ")
    for (k = 1; k <= count; k++) {
      j = others[k] + 0
      # The kernel prefers the more specific address, and IPv4 sockets to dual-stack ones.
      if (is_own[i] && !is_own[j] && covers(addresses[i], addresses[j])) report(j)
    }
  }
}

function compare_with_configuration(   count, wanted, k, i, range) {
  count = split(ENVIRON["WANTED"], wanted, "\n")
  for (k = 1; k <= count; k++) {
    split_endpoint(wanted[k])
    if (address == "" || address == "*") address = "0.0.0.0"
    if (port !~ /^[0-9]+(-[0-9]+)?$/) continue
    if (split(port, range, "-") == 1) range[2] = range[1]
    for (i = 1; i <= NR; i++) {
      if (is_own[i] || ports[i] + 0 < range[1] + 0 || ports[i] + 0 > range[2] + 0) continue
      if (overlap(address, addresses[i])) report(i)
    }
  }
}

function report(i) {
  print endpoints[i], owners[i]
  exit
}

# Sets `address` and `port`.
function split_endpoint(endpoint) {
  port = address = tolower(endpoint)
  sub(/.*:/, "", port)
  if (!sub(/:[^:]*$/, "", address)) address = ""
  sub(/%.*/, "", address)
  gsub(/\[|\]/, "", address)
  if (address == "localhost") address = "127.0.0.1"
}

function covers(wide, narrow) {
  return wide == narrow || wide == "*" || wide == "0.0.0.0" && narrow ~ /^[0-9.]+$/ || wide == "::" && narrow ~ /:/
}

function overlap(first, second) {
  return covers(first, second) || covers(second, first)
}
