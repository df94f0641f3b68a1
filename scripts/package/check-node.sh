#!/bin/bash
# check-node.sh FILE: fails unless this Node.js executable can run on a machine that has only the C and C++ libraries.
# Distributions link theirs to many more, whose versions differ between releases.
set -euo pipefail

others=$(ldd "$1" | awk '$2 == "=>" { print $1 }' | grep -Ev '^(lib(c|m|dl|rt|pthread|atomic|gcc_s|stdc\+\+)\.so|/)' || true)
[ -n "$others" ] || exit 0
echo "this Node.js cannot be packaged: $1 needs ${others%%$'\n'*}, which the nodes may lack" >&2
echo "Unpack a release from nodejs.org, and run: QUORATE_NODE=DIRECTORY/bin/node npm run package" >&2
exit 1
