# --- Setting the credentials of a DNS plugin

# set_acme_credentials ID: stores $file_text as the plugin's credentials, and fails unless it has them afterwards.
set_acme_credentials() {
    run "$thing" with_file_text pvenode acme plugin set "$1" --data /dev/stdin
    has_acme_credentials "$1"
}

# with_file_text COMMAND...: runs the command with $file_text on its standard input.
with_file_text() {
    printf '%s\n' "$file_text" 2>/dev/null | "$@"
}
