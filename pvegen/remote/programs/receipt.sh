# Removes the run's temporary files and prints its receipt or plan, which stays on the node.
rm -f "/run/pvegen/desk/$id."*
[ -z "$file" ] || cat "$file"
