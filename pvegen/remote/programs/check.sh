# Prints the TAP stream of "check".
sh "$file" check </dev/null
