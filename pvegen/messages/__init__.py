"""The messages of the `pvegen` command: their catalogue, the diagnostics of a description, and the exit statuses."""
