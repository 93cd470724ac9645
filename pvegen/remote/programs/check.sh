# Prints the TAP stream of "check".
require_own_uploads
sh "$file" check </dev/null
