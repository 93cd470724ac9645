# --- State-changing functions for undoing the step "acme-ca"

# distrust_ca NAME PATH COMMAND: removes the file, and updates the trust store. The record stays until that succeeds.
distrust_ca() {
    record_node_removal "$2"
    restore_original "$2" && run "$1" "$3" && forget_path "$2"
}

