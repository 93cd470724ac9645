# Prints the run's receipt or plan, which stays on the node, and removes its temporary files. A copy that start.sh has
# made for this run takes precedence.
[ -z "$file" ] || cat "/run/pvegen/desk/$id.${file##*.}" 2>/dev/null || cat "$file"
rm -f "/run/pvegen/desk/$id."*
