# Prints a keepalived configuration with all includes expanded, and without the lines for other nodes (`@NODE ...`).
# Usage: awk -v conf=FILE -v node=NODE -f keepalived-includes.awk
#
# Include patterns are expanded by the shell, so a pattern with other shell metacharacters causes exit code 1. Relative
# paths start at the directory of the including file (keepalived.conf(5)). With `-v list_patterns=1`, each include also
# gives a line `#pattern PATTERN`.

BEGIN {
  copy(conf, 0)
}

function copy(file, depth,   directory, line, status) {
  if (file in is_open) exit 1
  is_open[file] = 1
  directory = file
  sub(/\/[^\/]*$/, "", directory)
  while ((status = getline line < file) > 0) print_line(line, directory, depth)
  if (status < 0) exit 1
  close(file)
  delete is_open[file]
}

function print_line(line, directory, depth,   words, is_negated, position) {
  sub(/\r$/, "", line)
  split(line, words, " ")
  if (words[1] ~ /^@/) {
    is_negated = words[1] ~ /^@\^/
    if ((substr(words[1], 2 + is_negated) == node) == is_negated) return
    sub(/^[ \t]*[^ \t]+/, "", line)
  }
  while ((position = index(line, "${_PWD}")) > 0) line = substr(line, 1, position - 1) directory substr(line, position + 7)
  split(line, words, " ")
  if (words[1] ~ /^include[rmwba]?$/) include(words[2], directory, depth)
  else print line
}

function include(pattern, directory, depth,   list, file, files, count, i) {
  gsub(/"/, "", pattern)
  if (pattern !~ /^\//) pattern = directory "/" pattern
  if (depth > 20 || pattern ~ /[^A-Za-z0-9_.\/*?\[\]@:+,=%~-]/) exit 1
  if (list_patterns) print "#pattern " pattern
  list = "for each in " pattern "; do [ -f \"$each\" ] && echo \"$each\"; done"
  while ((list | getline file) > 0) files[++count] = file
  close(list)
  for (i = 1; i <= count; i++) copy(files[i], depth + 1)
}
