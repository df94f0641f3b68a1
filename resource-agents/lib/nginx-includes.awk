# Prints an nginx configuration with all includes expanded. Usage: awk -v conf=FILE -f nginx-includes.awk
#
# Include patterns are expanded by the shell, so a pattern with other shell metacharacters causes exit code 1. Relative
# paths start at FILE's directory. An include of a missing file is left in place for nginx to report.
#
# So that nginx can run from the result, paths relative to FILE become absolute, and the `pid` directive is dropped.
# With `-v list_patterns=1`, each include also gives a line `#pattern PATTERN`.

BEGIN {
  FILE_DIRECTIVE = "(^|[ \t;{])(([a-z]+_)?ssl_((client_|trusted_)?certificate(_key)?|crl|dhparam|password_file|" \
    "session_ticket_key|stapling_file)|auth_basic_user_file)[ \t]+[\"']?"
  directory = conf
  sub(/\/[^\/]*$/, "", directory)
  copy(conf, 0)
}

function copy(file, depth,   line, status) {
  if (depth > 20) exit 1
  while ((status = getline line < file) > 0) print_line(line, depth)
  if (status < 0) exit 1
  close(file)
}

function print_line(line, depth,   before, pattern) {
  while (line !~ /^[ \t]*#/ && match(line, /(^|[;{}])[ \t]*include[ \t]+[^;{}]+;/)) {
    before = substr(line, 1, RSTART)
    pattern = substr(line, RSTART, RLENGTH)
    line = substr(line, RSTART + RLENGTH)
    if (before !~ /[;{}]$/) before = ""
    if (index(before, "#")) {
      print before pattern line
      return
    }
    print relocate(before)
    sub(/^[;{}]?[ \t]*include[ \t]+/, "", pattern)
    sub(/[ \t]*;$/, "", pattern)
    gsub(/["']/, "", pattern)
    include(pattern, depth)
  }
  print relocate(line)
}

function relocate(line,   done) {
  sub(/^[ \t]*pid[ \t]+[^;]+;/, "", line)
  while (match(line, FILE_DIRECTIVE)) {
    done = done substr(line, 1, RSTART + RLENGTH - 1)
    line = substr(line, RSTART + RLENGTH)
    if (line !~ /^([\/$]|[a-z]+:)/) done = done directory "/"
  }
  return done line
}

function include(pattern, depth,   list, file, found) {
  if (pattern !~ /^\//) pattern = directory "/" pattern
  if (pattern ~ /[^A-Za-z0-9_.\/*?\[\]@:+,=%~-]/) exit 1
  if (list_patterns) print "#pattern " pattern
  list = "for each in " pattern "; do [ -f \"$each\" ] && echo \"$each\"; done"
  while ((list | getline file) > 0) {
    found = 1
    copy(file, depth + 1)
  }
  close(list)
  if (!found && pattern !~ /[*?\[]/) print "include " pattern ";"
}
