# --- Salted checksums bind a plan to what it must not show: the machine's identity and hidden values
#
# A change is a line "change STEP KIND OBJECT" with its details. In awk's input, a line "pending" separates two texts.
{!# For example, a plan shows "-password=(hidden)" and adds "before value CHECKSUM", so that apply notices if the hidden
    value has changed. #!}

# has_machine_id: returns whether the machine has an ID (machine-id(5)), without which a checksum would have no salt.
has_machine_id() {
    grep -q -s -x -E -e '[0-9a-f]{32}' /etc/machine-id
}

# print_salt: prints a text that only this machine knows. The firmware's UUID differs between clones with one machine
# ID. Its case depends on the kernel.
print_salt() {
    if has_answer salt; then
        printf '%s' "${known_salt%x}"
    else
        cat /etc/machine-id /sys/class/dmi/id/product_uuid 2>/dev/null | tr A-F a-f
    fi
}

# read_salt: keeps that text for the next calls of print_salt. The "x" protects its final newline.
read_salt() {
    known_salt=$(print_salt && printf x) && remember_answer salt
}

# print_salted_checksum TEXT: prints a checksum for which a reader of the plan cannot test guesses.
print_salted_checksum() {
    printf '%.32s\n' "$({ print_salt && printf 'pvegen plan\n%s' "$1"; } | sha256sum)"
}

# print_value_checksums <LINES: prints a detail of a change for each line. The plan is stale if a line differs later.
print_value_checksums() {
    while IFS= read -r checked_value; do
        printf 'before value %s\n' "$(print_salted_checksum "$checked_value")"
    done
}

# filter_changes CHANGES: prints the changes without their secrets, and with a checksum for each compared line that has
# lost a part. It must run in a subshell.
filter_changes() {
    shown_changes=$(printf '%s' "$1" | clean_plan_text | hide_machine_id)
    if [ -z "$shown_changes" ]; then return 1; fi
    if [ "$shown_changes$line_break" = "$1" ]; then
        printf '%s' "$1"
        return
    fi
    # awk first gets "NUMBER CHECKSUM-LINE", and appends each of those lines to the change with that number.
    {
        list_hidden_lines "$shown_changes" "$1" | while IFS= read -r hidden_line; do
            printf '%s ' "${hidden_line%% *}"
            printf '%s\n' "${hidden_line#* }" | print_value_checksums
        done
        printf '%s\n' pending "$shown_changes"
    } | awk '
        $0 == "pending" { is_change = 1; next }
        !is_change { checksums[$1] = checksums[$1] substr($0, length($1) + 2) "\n"; next }
        /^change / { printf "%s", checksums[number++] }
        { print }
        END { printf "%s", checksums[number] }'
}

# list_hidden_lines SHOWN FULL: prints "NUMBER LINE" for each line of these changes that needs a checksum, where NUMBER
# counts the changes. The checksums of a file cover its diff, and the values of an object cover its command.
list_hidden_lines() {
    printf '%s\n' "$1" pending "$2" | awk '
        $0 == "pending" { is_full = 1; number = 0; next }
        /^change / { number++; kind = $3 }
        !is_full { is_shown[number, $0]; next }
        (number, $0) in is_shown || kind == "file" || kind == "network" { next }
        /^([-+]|(change|call|disk|member) )/ || /^run / && kind != "object" { print number, $0 }'
}

# hide_machine_id <TEXT: hides the salt of the checksums, which a file or a command may contain.
hide_machine_id() {
    if has_machine_id; then sed "s/$(head -c 32 /etc/machine-id)/(hidden)/g"; else cat; fi
}
