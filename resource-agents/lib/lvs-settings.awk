# Inspects the output of keepalived-includes.awk. Usage: awk -v mode=MODE -f lvs-settings.awk
#
#   problem        prints the first reason why the lvs agent cannot use a file that keepalived accepts
#   services       prints the address of each virtual server, or else `fwmark` or `group`
#   nat-families   prints `ipv4` and `ipv6` if a real server of that family is reached through NAT

{
  sub(/[#!].*/, "")
  gsub(/[{}]/, " & ")
}

$1 == "lvs_sync_daemon" && NF > 2 && $3 !~ /^(id|maxlen|port|ttl|group)$/ {
  report("lvs_sync_daemon names a VRRP instance, so it would never start: write 'lvs_sync_daemon " $2 " id NUMBER'")
}

$1 ~ /^(process_name|net_namespace|net_namespace_ipvs)$/ {
  report($1 " would hide keepalived or its table from the cluster: remove it")
}

$1 == "virtual_server" {
  service++
  if (mode == "services") print $2
}

$1 == "real_server" {
  server++
  service_of[server] = service
  family_of[server] = $2 ~ /:/ ? "ipv6" : "ipv4"
}

$1 ~ /^(lb_kind|lvs_method)$/ {
  if (depth > 1) server_method[server] = $2
  else service_method[service] = $2
}

{
  depth += gsub(/[{]/, "") - gsub(/[}]/, "")
}

END {
  if (!service) report("there is no virtual_server for this node")
  for (server in service_of) {
    method = server in server_method ? server_method[server] : service_method[service_of[server]]
    if (mode == "nat-families" && (method == "" || method == "NAT") && !printed[family_of[server]]++) print family_of[server]
  }
}

function report(problem) {
  if (mode == "problem" && !reported++) print problem
}
