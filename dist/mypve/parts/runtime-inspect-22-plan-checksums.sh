# --- Salted checksums bind a plan to what it must not show: the machine's identity and hidden values

# has_machine_id: returns whether the machine has an ID (machine-id(5)), without which a checksum would have no salt.
has_machine_id() {
    grep -q -s -x -E -e '[0-9a-f]{32}' /etc/machine-id
}

# print_salt: prints a text that only this machine knows. The firmware's UUID differs between clones with one machine
# ID. Its case depends on the kernel.
print_salt() {
    cat /etc/machine-id /sys/class/dmi/id/product_uuid 2>/dev/null | tr A-F a-f
}

# print_salted_checksum TEXT: prints a checksum for which a reader of the plan cannot test guesses.
print_salted_checksum() {
    { print_salt && printf 'pvegen plan\n%s' "$1"; } | sha256sum | cut -c -32
}

# print_value_checksums <LINES: prints a detail of a change for each line. The plan is stale if a line differs later.
print_value_checksums() {
    while IFS= read -r checked_value; do
        printf 'before value %s\n' "$(print_salted_checksum "$checked_value")"
    done
}

# filter_change <CHANGE: hides the secrets in a change, and adds a checksum for each compared line that has lost a part.
# The checksums of a file cover its diff, and the values of an object cover its command.
filter_change() {
    full_change=$(tr '\000' '?')
    shown_change=$(printf '%s\n' "$full_change" | clean_plan_text | hide_machine_id)
    if [ -z "$shown_change" ]; then return 1; fi
    printf '%s\n' "$shown_change"
    if [ "$shown_change" = "$full_change" ]; then return 0; fi
    printf '%s\n' "$shown_change" "$full_change" | awk '
        /^change / { part++; kind = $3 }
        part == 1 { is_shown[$0]; next }
        $0 in is_shown || kind == "file" || kind == "network" { next }
        /^([-+]|(change|call|disk|member) )/ || /^run / && kind != "object"' | print_value_checksums
}

# hide_machine_id <TEXT: hides the salt of the checksums, which a file or a command may contain.
hide_machine_id() {
    if has_machine_id; then sed "s/$(head -c 32 /etc/machine-id)/(hidden)/g"; else cat; fi
}

