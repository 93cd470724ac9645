# Prints a marker if a planned stop is in progress.
[ -z "$(list_stops)" ] || echo pvegen-stopped
