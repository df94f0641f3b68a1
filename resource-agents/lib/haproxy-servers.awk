# Interprets the server_states parameter of the haproxy agent (see haproxy-servers.sh).
#
# The environment has STATES, the parameter, and RELEASED, its earlier values, which may still be in force. The first
# file is HAProxy's configuration. The variable `mode` selects the output:
#   render    the configuration, with the overrides added to the server lines
#   commands  the runtime commands that are still needed. The second file is the reply to `show servers state`

BEGIN {
  parse_states(ENVIRON["STATES"], state, weight)
  parse_states(ENVIRON["RELEASED"], old_state, old_weight)
  SECTIONS = "^(global|defaults|frontend|backend|listen|peers|ring|resolvers|userlist|mailers|program|cache|" \
    "http-errors|fcgi-app|log-forward|crt-store|traces|acme)$"
}

function parse_states(text, states, weights,    entries, count, i, pair) {
  count = split(text, entries, " ")
  for (i = 1; i <= count; i++) {
    if (entries[i] !~ "^[A-Za-z0-9_.:-]+/[A-Za-z0-9_.:-]+=(drain|maint|0|[1-9][0-9]*)$") continue
    split(entries[i], pair, "=")
    if (pair[2] ~ /^[a-z]/) states[pair[1]] = pair[2]
    else if (pair[2] + 0 <= 256) weights[pair[1]] = pair[2]
  }
}

# --- the configuration

mode == "render" || (mode == "commands" && NR == FNR) {
  text = without_comment($0)
  unquoted = text
  gsub(/["'\r]/, "", unquoted)
  word_count = split(unquoted, words, " ")
  output = $0
  if (words[1] ~ SECTIONS) begin_section()
  else if (words[1] == "default-server") defaults[section] = defaults[section] " " unquoted
  else if (backend != "" && words[1] == "server") read_server()
  else if (backend != "" && words[1] == "server-template") read_template()
  if (mode == "render") print output
  next
}

function without_comment(line,    i, c, quote) {
  if (!index(line, "#")) return line
  for (i = 1; i <= length(line); i++) {
    c = substr(line, i, 1)
    if (c == "\\" && quote != "'") i++
    else if (quote != "") { if (c == quote) quote = "" }
    else if (c == "\"" || c == "'") quote = c
    else if (c == "#") break
  }
  return substr(line, 1, i - 1)
}

# A proxy inherits from the defaults section that it names, or else from the last one.
function begin_section(    parent) {
  backend = words[1] == "backend" || words[1] == "listen" ? words[2] : ""
  parent = words[word_count - 1] == "from" ? named_defaults[words[word_count]] : backend != "" ? last_defaults : 0
  defaults[++section] = defaults[parent]
  if (words[1] == "defaults") last_defaults = named_defaults[words[2]] = section
}

function read_server(    added) {
  added = define_server(backend "/" words[2], 4)
  sub(/\r$/, "", text)
  if (added != "") output = text added
}

# A template is equivalent to one server line per number (Configuration Manual, "server-template").
function read_template(    range, first, last, rest, i, added, lines, is_overridden) {
  first = split(words[3], range, "-") == 2 ? range[1] + 0 : 1
  last = (2 in range ? range[2] : range[1]) + 0
  rest = text
  sub(/^[ \t]*[^ \t]+[ \t]+[^ \t]+[ \t]+[^ \t]+/, "", rest)
  sub(/\r$/, "", rest)
  for (i = first; i <= last; i++) {
    added = define_server(backend "/" words[2] i, 5)
    if (added != "") is_overridden = 1
    lines = lines (i > first ? "\n" : "") "  server " words[2] i rest added
  }
  if (is_overridden) output = lines
}

# Records the server's configured weight and state, and returns the options that override them: the last option wins.
# A configuration cannot declare a server as draining, but a weight of 0 has the same effect.
function define_server(name, first_option,    options, count, i) {
  configured_weight[name] = 1
  configured_state[name] = "ready"
  count = split(defaults[section], options, " ")
  for (i = first_option; i <= word_count; i++) options[++count] = words[i]
  for (i = 1; i <= count; i++) {
    if (options[i] == "weight" && options[i + 1] ~ /^[0-9]+$/) configured_weight[name] = options[i + 1] + 0
    if (options[i] == "disabled") configured_state[name] = "maint"
    if (options[i] == "enabled") configured_state[name] = "ready"
  }
  if (state[name] == "drain") return " weight 0"
  return (name in weight ? " weight " weight[name] : "") (state[name] == "maint" ? " disabled" : "")
}

# --- the reply (Management Guide, "show servers state")

!/^#/ && NF >= 14 && ($2 "/" $4) ~ "^[A-Za-z0-9_.:-]+/[A-Za-z0-9_.:-]+$" {
  print_commands($2 "/" $4, has_flag($7, 1) ? "maint" : has_flag($7, 8) ? "drain" : "ready", $8)
}

function has_flag(flags, flag) {
  return int(flags / flag) % 2
}

# Leaves alone whatever the cluster has never overridden. The weight must be right whenever the server is ready.
function print_commands(name, current_state, current_weight,    new_state, new_weight) {
  new_state = state[name]
  if (new_state == "" && name in old_state) new_state = name in configured_state ? configured_state[name] : "ready"
  if (new_state == "drain") new_weight = ""
  else if (name in weight) new_weight = weight[name]
  else if (name in configured_weight && (name in old_weight || name in old_state)) new_weight = configured_weight[name]
  if (new_state == current_state) new_state = ""
  if (new_state != "" && new_state != "ready") print "set server " name " state " new_state
  if (new_weight != "" && new_weight + 0 != current_weight + 0) print "set server " name " weight " new_weight
  if (new_state == "ready") print "set server " name " state ready"
}
