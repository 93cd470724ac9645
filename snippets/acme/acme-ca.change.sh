# --- Changing the system's trust store

# update_ca_bundle BUNDLE COMMAND: runs the command, and fails unless the bundle then contains $ca_text.
update_ca_bundle() {
    run "$1" "$2" && has_ca_in_bundle "$1"
}
