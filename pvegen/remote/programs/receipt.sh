# Removes the run's temporary files and prints its receipt, which stays on the node.
rm -f "/run/pvegen/desk/$id."*
cat "$receipt"
