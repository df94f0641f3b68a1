# Summarizes the output of `birdc show protocols all`, with one line for each channel of a BGP or direct protocol:
#
#   TYPE NAME FAMILY up|down NEIGHBOR DETAIL...
#
# FAMILY is 4 or 6. NEIGHBOR is `-` for a direct protocol. DETAIL is the BGP state and the last error.

/^[^ ]/ { name = $1; type = $2; neighbor = "-"; detail = ""; family = "" }
/^  BGP state:/ { detail = $3 }
/^    Neighbor address:/ { neighbor = $3; sub(/%.*/, "", neighbor) }
/^    Last error:/ { sub(/^ *Last error: */, ""); detail = detail ", " $0 }
/^  Channel / { family = $2 ~ /^ipv[46]$/ ? substr($2, 4) : "" }
/^    State:/ && family != "" && (type == "Direct" || (type == "BGP" && neighbor != "-")) {
  print type, name, family, ($2 == "UP" ? "up" : "down"), neighbor, detail
}
