# Prints an nginx configuration with all includes expanded. Usage: awk -v conf=FILE -f nginx-includes.awk
#
# Include patterns are expanded by the shell, so a pattern with other shell metacharacters causes exit code 1. Relative
# paths start at FILE's directory. An include of a missing file is left in place for nginx to report.

BEGIN {
  directory = conf
  sub(/\/[^\/]*$/, "", directory)
  copy(conf, 0)
}

function copy(file, depth,   line) {
  if (depth > 20) exit 1
  while ((getline line < file) > 0) print_line(line, depth)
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
    print before
    sub(/^[;{}]?[ \t]*include[ \t]+/, "", pattern)
    sub(/[ \t]*;$/, "", pattern)
    gsub(/["']/, "", pattern)
    include(pattern, depth)
  }
  print line
}

function include(pattern, depth,   list, file, found) {
  if (pattern !~ /^\//) pattern = directory "/" pattern
  if (pattern ~ /[^A-Za-z0-9_.\/*?\[\]@:+,=%~-]/) exit 1
  list = "for each in " pattern "; do [ -f \"$each\" ] && echo \"$each\"; done"
  while ((list | getline file) > 0) {
    found = 1
    copy(file, depth + 1)
  }
  close(list)
  if (!found && pattern !~ /[*?\[]/) print "include " pattern ";"
}
