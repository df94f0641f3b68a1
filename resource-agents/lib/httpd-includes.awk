# Prints an Apache configuration with its includes expanded. Usage: awk -v conf=FILE -v root=DIR -f httpd-includes.awk
#
# Relative paths start at ServerRoot, which defaults to DIR. An include is left in place for Apache if it matches no
# file or contains a variable.
# With `-v list_patterns=1`, each include also gives a line `#pattern PATTERN`.

BEGIN {
  copy(conf, 0)
}

function copy(file, depth,   line, words, status) {
  if (depth > 20) exit 1
  while ((status = getline line < file) > 0) {
    split(line, words, " ")
    gsub(/["']/, "", words[2])
    if (tolower(words[1]) == "serverroot") root = words[2]
    if (tolower(words[1]) !~ /^include(optional)?$/ || 3 in words || !include(words[2], depth)) print line
  }
  if (status < 0) exit 1
  close(file)
}

# Returns whether any file matched. A directory stands for all files below it, in alphabetical order.
function include(pattern, depth,   list, file, found) {
  if (pattern !~ /^\//) pattern = root "/" pattern
  if (pattern !~ /^\// || pattern ~ /[^A-Za-z0-9_.\/*?\[\]@:+,=%~-]/) return 0
  if (list_patterns) print "#pattern " pattern
  list = "for each in " pattern "; do if [ -d \"$each\" ]; then find -L \"$each\" -type f | sort; " \
    "elif [ -f \"$each\" ]; then echo \"$each\"; fi; done # " depth
  while ((list | getline file) > 0) {
    found = 1
    copy(file, depth + 1)
  }
  close(list)
  return found
}
