# Prints the progress of a cluster change.
echo pvegen-change
sh "$file" 2>&1
