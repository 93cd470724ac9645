# --- Salted checksums bind a plan to what it must not show: the machine's identity and hidden values

# has_machine_id: returns whether the machine has an ID (machine-id(5)), without which a checksum would have no salt.
has_machine_id() {
    grep -q -s -x -E -e '[0-9a-f]{32}' /etc/machine-id
}

# print_salted_checksum TEXT: prints a checksum that only this machine can compute, so that a reader of the plan cannot
# test guesses for TEXT. The firmware's UUID differs between clones with one machine ID. Its case depends on the kernel.
print_salted_checksum() {
    {
        cat /etc/machine-id /sys/class/dmi/id/product_uuid 2>/dev/null | tr A-F a-f
        printf 'pvegen plan\n%s' "$1"
    } | sha256sum | cut -c -32
}

# print_value_checksums <LINES: prints a detail of a change for each line. The plan is stale if a line differs later.
print_value_checksums() {
    while IFS= read -r checked_value; do
        printf 'before value %s\n' "$(print_salted_checksum "$checked_value")"
    done
}

